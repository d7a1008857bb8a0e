package io.regent.agent.fence;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the kernel from taking pages away from the agent while the cluster asks for a short lease. A host that is short of memory has a busy
 * disk, too, and to get a page back from there may take longer than the lease.
 *
 * <p>Only pages that are used are locked, so the agent takes no more than before. Its children do not inherit it (mlockall(2)).
 */
public final class ResidentMemory {

    private static final Logger LOG = LoggerFactory.getLogger(ResidentMemory.class);

    private static final int MCL_CURRENT = 1;
    private static final int MCL_FUTURE = 2;
    private static final int MCL_ONFAULT = 4;
    private static final int RLIMIT_MEMLOCK = 8;
    private static final int CAP_IPC_LOCK = 14;
    private static final String CAPABILITIES = "CapEff:";
    private static final long RLIM_INFINITY = -1;

    private boolean wanted;

    /** Says whether it is wanted from now on; costs nothing unless that is new. */
    public void keep(boolean resident) {
        if (resident == wanted) {
            return;
        }
        wanted = resident;
        try {
            if (resident) {
                lock();
            } else {
                Calls.munlockall();
            }
        } catch (LastErrorException e) {
            LOG.warn("Whether the agent stays in memory is up to the kernel: {}", e.getMessage());
        }
    }

    /** Under any limit the JVM would fail at the moment at which it needs more than that. */
    private static void lock() {
        var limits = new long[2];
        Calls.getrlimit(RLIMIT_MEMLOCK, limits);
        if (limits[0] == RLIM_INFINITY || isBeyondLimits()) {
            Calls.mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT);
            LOG.info("The agent is locked into memory");
        } else {
            LOG.warn(
                    "The agent may be paged out, and lose its short lease for that: it may lock {} bytes, and needs no limit"
                            + " (LimitMEMLOCK=infinity, ulimit -l unlimited)",
                    limits[0]);
        }
    }

    private static boolean isBeyondLimits() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith(CAPABILITIES))
                    .map(line ->
                            new BigInteger(line.substring(CAPABILITIES.length()).strip(), 16))
                    .anyMatch(capabilities -> capabilities.testBit(CAP_IPC_LOCK));
        } catch (IOException e) {
            return false;
        }
    }

    /** Bound only where it is needed. */
    private static final class Calls {

        static {
            Native.register("c");
        }

        static native int getrlimit(int resource, long[] limits) throws LastErrorException;

        static native int mlockall(int flags) throws LastErrorException;

        static native int munlockall() throws LastErrorException;
    }
}
