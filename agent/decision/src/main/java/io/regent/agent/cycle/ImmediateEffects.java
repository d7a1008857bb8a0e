package io.regent.agent.cycle;

import io.regent.agent.view.View;

/** What follows from an observation without a decision. {@link HaCycle#run} says when and why. */
public interface ImmediateEffects {

    /**
     * Applies the dynamic configuration, informs the failsafe voter, and forgets a leader lease that the DCS no longer
     * shows.
     */
    void adopt(Observer.DcsReading reading);

    /** Disarms the fence in pause, and when the view proves that PostgreSQL cannot accept writes. */
    void relaxFence(View view);

    /** Sets the parameters that logical slots need, so that PostgreSQL never starts or reloads without them. */
    void configureSlots(View view);

    /** Keeps the command of this cycle away from a data directory that an aborted restore has yet to put back. */
    default void guardData(View view) {}
}
