package io.regent.it.bench;

import io.regent.FreePorts;
import io.regent.dcs.StoreProcess;
import io.regent.dcs.zookeeper.ZooKeeperProcess;
import io.regent.it.harness.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The stores that a cluster is measured on, each for one cluster alone: one server, or the agents themselves. */
enum BenchStore {
    ETCD3("true") {
        @Override
        Running start(Closing closing) throws IOException {
            return etcd(closing, "etcd3");
        }
    },
    ETCD("import etcd") {
        @Override
        Running start(Closing closing) throws IOException {
            return etcd(closing, "etcd", "--enable-v2=true");
        }
    },
    CONSUL("import consul") {
        @Override
        Running start(Closing closing) throws IOException {
            int port = FreePorts.next();
            var tap = closing.closing(new StoreTap(port));
            String program = StoreProcess.program("consul").orElseThrow().toString();
            closing.closing(new StoreProcess("consul"))
                    .start(
                            List.of(
                                    program,
                                    "agent",
                                    "-dev",
                                    "-hcl=session_ttl_min = \"1s\"",
                                    "-bind=127.0.0.1",
                                    "-http-port=" + port,
                                    "-server-port=" + FreePorts.next(),
                                    "-serf-lan-port=" + FreePorts.next(),
                                    "-serf-wan-port=-1",
                                    "-dns-port=-1",
                                    "-grpc-port=-1"),
                            port);
            return Running.behind(tap, "consul: {host: '%s'}");
        }
    },
    ZOOKEEPER("import kazoo") {
        @Override
        Running start(Closing closing) throws IOException {
            String address = closing.closing(ZooKeeperProcess.alone()).address();
            return Running.behind(
                    closing.closing(new StoreTap(Integer.parseInt(address.substring(address.indexOf(':') + 1)))),
                    "zookeeper: {hosts: ['%s']}");
        }
    },
    /** The agents' own store: what they say to each other. */
    RAFT("") {
        @Override
        Running start(Closing closing) throws IOException {
            var ports = new ArrayList<Integer>();
            var taps = new ArrayList<StoreTap>();
            for (int member = 0; member < IdleBench.MEMBERS; member++) {
                ports.add(FreePorts.next());
                taps.add(closing.closing(new StoreTap(ports.getLast())));
            }
            String all = taps.stream().map(StoreTap::address).collect(Collectors.joining(", "));
            return new Running(taps, name -> {
                int member = Integer.parseInt(name.substring(name.lastIndexOf('-') + 1)) - 1;
                return """
                        raft:
                          self_addr: %s
                          bind_addr: 127.0.0.1:%d
                          partner_addrs: [%s]
                          data_dir: store-%s
                          password: store-secret""".formatted(taps.get(member).address(), ports.get(member), all, name);
            });
        }

        // it has a store of this name, which speaks another language
        @Override
        boolean isKnownToPatroni() {
            return false;
        }
    };

    /**
     * A store, and the ways to it on which everything is counted.
     *
     * @param section from the name of a member to what its configuration says of the store
     */
    record Running(List<StoreTap> taps, UnaryOperator<String> section) {

        /** One that all members reach in the same way; its address is filled into the section. */
        static Running behind(StoreTap tap, String section) {
            return new Running(List.of(tap), _ -> section.formatted(tap.address()));
        }

        long requests() {
            return taps.stream().mapToLong(StoreTap::requests).sum();
        }

        long bytes() {
            return taps.stream().mapToLong(StoreTap::bytes).sum();
        }
    }

    /** Whoever closes it all in the end. */
    interface Closing {
        <T extends AutoCloseable> T closing(T resource);
    }

    private final String libraryOfPatroni;

    BenchStore(String libraryOfPatroni) {
        this.libraryOfPatroni = libraryOfPatroni;
    }

    private static Running etcd(Closing closing, String section, String... options) throws IOException {
        int port = FreePorts.next();
        var tap = closing.closing(new StoreTap(port));
        closing.closing(LoneEtcd.start(port, tap.address(), options));
        return Running.behind(tap, section + ": {hosts: '%s'}");
    }

    /** Starts the server, if there is one, and returns the way to it. */
    abstract Running start(Closing closing) throws IOException;

    /** Whether Debian's Patroni can use it here. */
    boolean isKnownToPatroni() {
        return this == ETCD3
                || Shell.run("/usr/bin/python3", "-c", libraryOfPatroni).code() == 0;
    }

    /** As the section of the configuration is called. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
