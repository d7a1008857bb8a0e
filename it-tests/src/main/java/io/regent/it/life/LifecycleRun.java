package io.regent.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntPredicate;

/** One lifecycle test: a cluster from {@code regent init} on, with its client, subscriber and monitoring. Tasks act on these. */
final class LifecycleRun {

    static final int OLD_VERSION = 15;
    static final int NEW_VERSION = 17;

    private static final int TASKS_PER_POWER_CUT = 3;
    private static final long FIXED_SEED = 1;

    record Origin(boolean adopted, int version) {}

    final Lab lab;
    final Random random;
    final Application application;
    final Subscriber subscriber;
    final Monitoring monitoring;
    final Checks checks = new Checks(this);

    private final Optional<Integer> ttl;
    private final boolean adopted;
    private final int firstVersion;
    private Cluster cluster = new Cluster("main", List.of());

    /** Creates a random lifecycle test. The seed chooses between a new and an adopted server, and a PostgreSQL version that allows these tasks. */
    static LifecycleRun withRandomOrigin(Lab lab, long seed, Optional<Integer> ttl, List<Task> tasks) {
        // Random's first values hardly differ between consecutive seeds.
        var random = new Random(new Random(seed).nextLong());
        boolean adopted = random.nextBoolean();
        int version =
                random.nextBoolean() || tasks.stream().anyMatch(Task::needsOldVersion) ? OLD_VERSION : NEW_VERSION;
        return new LifecycleRun(lab, random, ttl, new Origin(adopted, version));
    }

    /** Creates a lifecycle test with a fixed seed, so that its tasks choose the same hosts and variants in every run. */
    static LifecycleRun fixed(Lab lab, Origin origin, Optional<Integer> ttl) {
        return new LifecycleRun(lab, new Random(FIXED_SEED), ttl, origin);
    }

    private LifecycleRun(Lab lab, Random random, Optional<Integer> ttl, Origin origin) {
        this.lab = lab;
        this.random = random;
        this.ttl = ttl;
        adopted = origin.adopted();
        firstVersion = origin.version();
        application = lab.workspace().closeAtEnd(new Application(lab.shared().resolve("ca.crt")));
        subscriber = new Subscriber(lab);
        monitoring = new Monitoring(lab.workspace(), lab.shared());
    }

    /** Performs exactly these tasks. */
    void performTasks(List<Task> tasks) throws Exception {
        begin();
        for (Task task : tasks) {
            perform(task);
        }
    }

    /**
     * Performs tasks, with power cuts between some of them.
     *
     * @param only the tasks in their order; if empty, they are chosen at random
     * @param shouldContinue is asked before each task, with the number of tasks done
     */
    void runRandomTasks(List<Task> only, IntPredicate shouldContinue) throws Exception {
        begin();
        for (int done = 0; shouldContinue.test(done); done++) {
            Task task = only.isEmpty() ? randomTask() : only.get(done % only.size());
            perform(task);
            if (random.nextInt(TASKS_PER_POWER_CUT) == 0 && !task.cutsPower()) {
                perform(Task.POWER_CUT);
            }
        }
    }

    /** Creates a cluster of three members, and starts the client. */
    void createCluster() {
        lab.transcript().heading("%s, PostgreSQL %d".formatted(adopted ? "adoption" : "init", firstVersion));
        List<Host> hosts = lab.newHosts(lab.newSite(), 3);
        Host first = hosts.getFirst();
        cluster.hosts().add(first);
        application.useServers(cluster.hosts());
        String printed = adopted ? adopt(first) : create(first);
        cluster.join(hosts.subList(1, 3), printed);
        if (adopted) {
            restartAfterAdoption(first);
        }
    }

    /** Begins with a cluster that Regent has not created. */
    void beginWith(Cluster existing) {
        cluster = existing;
        application.useServers(cluster.hosts());
    }

    /** Whether the cluster gets the short lease of Regent's defaults. */
    boolean hasDefaultTtl() {
        return ttl.isEmpty();
    }

    private void begin() throws Exception {
        createCluster();
        subscriber.start(cluster);
        Poolers.install(cluster.hosts());
        Poolers.enable(this);
        monitoring.watch(cluster);
        // Before PostgreSQL 16, a standby restarts to copy the slot, and backup setup needs every server.
        checks.slotOnEveryMember();
        String started = cluster.primary().query("SELECT pg_postmaster_start_time()");
        Backups.setUp(this, !adopted);
        assertThat(cluster.primary().query("SELECT pg_postmaster_start_time()"))
                .as("backup setup restarts nothing")
                .isEqualTo(started);
        checks.all();
    }

    private String create(Host first) {
        String printed = init(first, "--bin-dir /usr/lib/postgresql/%d/bin".formatted(firstVersion));
        distributeCaBundle();
        application.install(first);
        application.start();
        return printed;
    }

    private String adopt(Host first) {
        first.runRecorded("pg_dropcluster --stop %d main", NEW_VERSION);
        first.runRecorded("pg_createcluster %d main -p 5432 -o 'listen_addresses=*'", firstVersion);
        first.runRecorded(
                "echo host all all 10.0.0.0/8 scram-sha-256 >>/etc/postgresql/%d/main/pg_hba.conf", firstVersion);
        first.runRecorded("systemctl start postgresql@%d-main", firstVersion);
        application.install(first);
        application.verifyServers(false);
        application.start();
        String printed = init(first, "");
        distributeCaBundle();
        application.verifyServers(true);
        return printed;
    }

    /** The only restart that an adoption and its backups need, as in docs/adoption.md. The subscriber's {@code wal_level} is part of it. */
    private void restartAfterAdoption(Host first) {
        first.runRecorded("regentctl rollout run main -p wal_level=logical -p logging_collector=on --force");
        assertThat(cluster.primary()).isEqualTo(first);
    }

    private void perform(Task task) throws Exception {
        if (!task.isPossibleIn(this)) {
            throw new AssertionError("%s needs PostgreSQL %d; name it before upgrade".formatted(task, OLD_VERSION));
        }
        lab.transcript().heading(task.toString());
        task.perform(this);
        checks.all();
    }

    private Task randomTask() {
        return randomElement(Arrays.stream(Task.values())
                .filter(task -> task.isPossibleIn(this))
                .toList());
    }

    Cluster cluster() {
        return cluster;
    }

    <T> T randomElement(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Runs {@code regent init} with this test's ttl. */
    String init(Host host, String options) {
        return host.runRecorded(
                "regent init --yes %s%s",
                ttl.map(seconds -> "--ttl " + seconds + " ").orElse(""), options);
    }

    /** Runs a regentctl command on a random running member. */
    String regentctl(String format, Object... arguments) {
        return randomElement(cluster.running()).runRecorded("regentctl " + format, arguments);
    }

    /** Gives the subscriber and Prometheus the cluster's current addresses. */
    void updateClients() throws IOException, SQLException {
        subscriber.follow(cluster);
        monitoring.watch(cluster);
    }

    /** Continues the test with another cluster, and points all clients at it. */
    void moveTo(Cluster successor) throws IOException, SQLException {
        cluster = successor;
        application.useServers(cluster.hosts());
        distributeCaBundle();
        updateClients();
    }

    /** Resynchronizes the subscriber after a task that has lost its slot, and resolves doctor's finding {@code slot-gap}. */
    void resolveSlotGap() throws SQLException {
        subscriber.resynchronize(cluster);
        checks.doctorReports("slot-gap");
        regentctl("resolve-slot %s %s --force", cluster.name(), Subscriber.SLOT);
    }

    /** Gives the clients the cluster's current CA certificates. */
    void distributeCaBundle() {
        regentctl("ca bundle >%1$s/ca.new && mv %1$s/ca.new %1$s/ca.crt", Lab.SHARED);
    }
}
