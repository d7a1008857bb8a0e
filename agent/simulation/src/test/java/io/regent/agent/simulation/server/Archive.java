package io.regent.agent.simulation.server;

import java.util.HashSet;
import java.util.Set;

/** What all servers share: identities of what they write, and the archive, where a server looks for a timeline nobody used. */
public final class Archive {

    private final boolean keepsHistories;
    private final Set<Integer> promotedTo = new HashSet<>();
    private long identities;
    private int newest = 1;

    /**
     * An empty archive.
     *
     * @param keepsHistories whether history files are archived; if not, two servers may choose the same timeline
     */
    public Archive(boolean keepsHistories) {
        this.keepsHistories = keepsHistories;
    }

    /** A number that was never given before. */
    public long nextIdentity() {
        return ++identities;
    }

    int timelineAfter(int timeline) {
        newest = Math.max(newest, timeline) + 1;
        promotedTo.add(newest);
        return keepsHistories ? newest : timeline + 1;
    }

    /** The highest timeline that has a history file. */
    public int newestTimeline() {
        return newest;
    }

    /** Archives the history file of a timeline that began in a restored copy; false when another timeline has that number. */
    boolean addRestored(int timeline) {
        newest = Math.max(newest, timeline);
        return promotedTo.add(timeline);
    }

    boolean hasHistory(int timeline) {
        return promotedTo.contains(timeline);
    }
}
