package io.regent.agent.observation;

import io.regent.postgres.VolumeSpace;
import java.util.List;

/** The disks of the data directory and of the log. */
public interface DataDisk {

    /** Has each of them take a byte; hangs as long as they do. An error is an answer, too. */
    void write();

    /** The space for data, WAL and each tablespace; a volume that cannot be measured is left out. */
    List<VolumeSpace> volumes();
}
