package io.regent.it.demo;

import io.regent.it.harness.AgentsStore;
import io.regent.it.harness.ProcessCluster;
import io.regent.it.harness.Product;
import io.regent.it.harness.SettingsOfCluster;
import io.regent.it.harness.Workspace;
import java.util.Collections;
import java.util.List;

/** Where the cluster of the demonstration is recorded. */
enum DemoStore {
    EMBEDDED("and nothing else", "They use the embedded DCS (Raft).") {
        @Override
        ProcessCluster prepare(Workspace workspace) {
            var store = new AgentsStore(workspace, MEMBERS.size());
            return ProcessCluster.prepare(workspace, store::section, SettingsOfCluster.QUICK, MEMBERS);
        }

        @Override
        String toLookAtIt(ProcessCluster processCluster, String ctl) {
            return ctl + " raft status";
        }
    },
    ETCD("one etcd", "They use etcd as the DCS.") {
        @Override
        ProcessCluster prepare(Workspace workspace) {
            return ProcessCluster.prepare(workspace, SettingsOfCluster.QUICK, MEMBERS);
        }

        @Override
        String toLookAtIt(ProcessCluster processCluster, String ctl) {
            return "ETCDCTL_API=3 etcdctl --endpoints %s get --prefix /service"
                    .formatted(processCluster.etcd().endpoint());
        }
    };

    private static final List<Product> MEMBERS = Collections.nCopies(3, Product.REGENT);

    private final String title;
    private final String explanation;

    DemoStore(String title, String explanation) {
        this.title = title;
        this.explanation = explanation;
    }

    /** What the first step names beside the agents and the servers. */
    String title() {
        return title;
    }

    /** One sentence on who keeps what the agents agree on. */
    String explanation() {
        return explanation;
    }

    /** What to type to see the store itself. */
    abstract String toLookAtIt(ProcessCluster processCluster, String ctl);

    /** Members that are not started yet. */
    abstract ProcessCluster prepare(Workspace workspace);
}
