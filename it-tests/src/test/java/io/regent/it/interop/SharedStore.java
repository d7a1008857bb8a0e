package io.regent.it.interop;

import io.regent.dcs.adapter.etcd.EtcdServer;
import io.regent.dcs.consul.ConsulAgent;
import io.regent.dcs.zookeeper.ZooKeeperProcess;
import io.regent.it.harness.Shell;
import io.regent.postgres.Prerequisite;

/** The DCSs besides etcd v3 that members of both products can share. */
enum SharedStore {
    ETCD("etcd") {
        @Override
        Server start() {
            var etcd = EtcdServer.start("--enable-v2=true");
            return new Server("etcd:\n  hosts: " + etcd.address(), etcd::close);
        }
    },
    CONSUL("consul") {
        @Override
        void requireInstalled() {
            super.requireInstalled();
            Prerequisite.require(ConsulAgent.isInstalled(), "Consul", "run .ci/stores");
        }

        @Override
        Server start() {
            var consul = ConsulAgent.start("5s");
            return new Server("consul:\n  host: " + consul.address(), consul::close);
        }
    },
    ZOOKEEPER("kazoo") {
        @Override
        Server start() {
            var zookeeper = ZooKeeperProcess.alone();
            return new Server("zookeeper:\n  hosts: ['%s']".formatted(zookeeper.address()), zookeeper::close);
        }
    };

    /** What Patroni speaks to it with. */
    private final String pythonModule;

    SharedStore(String pythonModule) {
        this.pythonModule = pythonModule;
    }

    /**
     * A store that runs.
     *
     * @param section of the configuration that says where it is
     */
    record Server(String section, Runnable stop) implements AutoCloseable {

        @Override
        public void close() {
            stop.run();
        }
    }

    /** Fails unless this machine has what both products need for it. */
    void requireInstalled() {
        Prerequisite.require(
                Shell.run("/usr/bin/python3", "-c", "import " + pythonModule).code() == 0,
                "the Python module " + pythonModule,
                "apt install python3-" + pythonModule);
    }

    abstract Server start();
}
