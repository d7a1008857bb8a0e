package io.regent.agent.view;

import io.regent.postgres.ReplayProgress;
import io.regent.postgres.wal.Lsn;
import java.util.Optional;

/**
 * When WAL last arrived at a streaming standby, which proves that its upstream was running then. Times are nanoseconds of the monotonic clock.
 *
 * @param received the received LSN at the last check
 * @param checkedAt when the HA cycle of that check began
 * @param notBefore the newest WAL arrived after this time; empty when none has arrived since the stream was first seen
 */
public record WalArrival(Lsn received, long checkedAt, Optional<Long> notBefore) {

    /** The value for this HA cycle; empty unless the server is a streaming standby. */
    public static Optional<WalArrival> of(View view) {
        return view.replay()
                .filter(ReplayProgress::streaming)
                .map(ReplayProgress::received)
                .map(received -> new WalArrival(
                        received,
                        view.now(),
                        view.memory().replication().walArrival().flatMap(last -> last.notBeforeIfReceived(received))));
    }

    private Optional<Long> notBeforeIfReceived(Lsn newLsn) {
        return newLsn.isAfter(received) ? Optional.of(checkedAt) : notBefore;
    }
}
