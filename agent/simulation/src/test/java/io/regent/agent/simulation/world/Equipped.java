package io.regent.agent.simulation.world;

/** As in production, with base backups, WAL archiving and a PgBouncer beside each member. */
public interface Equipped extends Wiring {

    @Override
    default boolean backups() {
        return true;
    }

    @Override
    default boolean poolers() {
        return true;
    }
}
