package io.regent.it.life;

import java.sql.SQLException;

/** Hosts lose power, and return with what they had. */
final class Outages {

    private Outages() {}

    static void cutPrimary(Life life) throws SQLException {
        Host primary = life.cluster().primary();
        losePower(life, primary::cutPower);
        life.checks.ledger();
        life.checks.doctorReports("member-missing", "dcs-voter-missing");
        primary.boot();
    }

    /** For less than ttl, or until doctor misses it. */
    static void cutStandby(Life life) {
        Host standby = life.oneOf(life.cluster().standbys());
        standby.cutPower();
        life.checks.ledger();
        if (life.chance.nextBoolean()) {
            life.checks.doctorReports("member-missing", "dcs-voter-missing");
        }
        standby.boot();
    }

    static void rebootAll(Life life) throws SQLException {
        losePower(life, () -> life.cluster().hosts().forEach(Host::cutPower));
        life.cluster().hosts().parallelStream().forEach(Host::boot);
    }

    /** Before PostgreSQL 17 a failover is not exact for a consumer that is ahead of the standbys (docs/logical-replication.md), so it falls behind first. */
    private static void losePower(Life life, Runnable cut) throws SQLException {
        if (life.cluster().version() >= 17) {
            cut.run();
            return;
        }
        life.subscriber.disable();
        life.application.awaitCommits();
        cut.run();
        life.subscriber.enable();
    }
}
