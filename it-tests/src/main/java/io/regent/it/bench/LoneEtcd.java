package io.regent.it.bench;

import io.regent.FreePorts;
import io.regent.dcs.StoreProcess;
import java.util.ArrayList;
import java.util.List;

/** An etcd of one member on loopback, for a benchmark. */
final class LoneEtcd {

    private LoneEtcd() {}

    /**
     * Starts it and waits until it accepts connections.
     *
     * @param port where it listens
     * @param advertised the address that it tells its clients, which ask for it and go there
     * @param options more for its command line
     */
    static StoreProcess start(int port, String advertised, String... options) {
        var etcd = new StoreProcess("etcd");
        String peer = "http://127.0.0.1:" + FreePorts.next();
        var command = new ArrayList<>(List.of(
                "etcd",
                "--name=etcd",
                "--data-dir=" + etcd.folder().resolve("data"),
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--advertise-client-urls=http://" + advertised,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=etcd=" + peer));
        command.addAll(List.of(options));
        etcd.start(command, port);
        return etcd;
    }
}
