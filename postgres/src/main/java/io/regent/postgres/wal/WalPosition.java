package io.regent.postgres.wal;

import java.util.Comparator;

/** An LSN on a timeline. Positions are ordered by timeline first, then by LSN. */
public record WalPosition(Timeline timeline, Lsn lsn) implements Comparable<WalPosition> {

    private static final Comparator<WalPosition> ORDER =
            Comparator.comparing(WalPosition::timeline).thenComparing(WalPosition::lsn);

    @Override
    public int compareTo(WalPosition other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return lsn + " on timeline " + timeline;
    }
}
