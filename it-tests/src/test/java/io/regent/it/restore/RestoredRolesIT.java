package io.regent.it.restore;

import static io.regent.it.restore.RestoredCluster.askCopy;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.FullRun;
import io.regent.it.backup.PgBackRest;
import io.regent.it.backup.Repository;
import io.regent.it.harness.Clusters;
import io.regent.it.harness.Node;
import io.regent.it.harness.Sql;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The roles of the agents in data from before these roles existed, as before an adoption. */
@FullRun.Only
class RestoredRolesIT {

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    void missing_roles_are_created_and_other_passwords_are_replaced() throws Exception {
        var cluster = clusters.prepared(2);
        var repository = new PgBackRest(clusters.workspace(), cluster, Repository.WATCH_ONLY);
        var client = new RestoredCluster(clusters.workspace(), cluster);
        cluster.startAgents();
        cluster.awaitStreaming();
        repository.open();
        client.commit("CREATE TABLE orders AS SELECT 1 AS n");
        repository.backUp();
        client.commit("ALTER ROLE replicator PASSWORD 'of the past'; REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");
        client.ask("SELECT pg_create_restore_point('before')");
        String adoption = client.commit("""
                ALTER ROLE replicator PASSWORD 'replication-secret'; GRANT CONNECT ON DATABASE postgres TO PUBLIC;
                CREATE ROLE regent SUPERUSER LOGIN PASSWORD '%s'; INSERT INTO orders VALUES (2)""".formatted(Sql.PASSWORD));
        client.commit("DROP TABLE orders");
        repository.archiveNow();
        cluster.nodes().forEach(Node::stop);
        client.edit("superuser: {username: postgres", "superuser: {username: regent");
        cluster.startAgents();

        String later = client.restore("--to", "xid:" + adoption, "--beside").orFail();
        assertThat(askCopy(later, "SELECT sum(n) FROM orders")).isEqualTo("3");
        String earlier = client.restore("--to", "name:before", "--beside").orFail();
        assertThat(askCopy(earlier, "SELECT current_user, sum(n) FROM orders")).isEqualTo("regent|1");
        client.restore("--confirm").orFail();

        client.commit("INSERT INTO orders VALUES (10)");
        client.awaitAll("SELECT sum(n) FROM orders", "11");
        assertThat(client.ask("SELECT has_database_privilege('replicator', 'postgres', 'CONNECT')"))
                .isEqualTo("t");
    }
}
