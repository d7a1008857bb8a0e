package io.regent.dcs;

import io.regent.dcs.StoreDescription.Objection;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A kind of store, see {@link Stores}. */
public interface DcsBackend {

    /** What this kind of store says of itself. */
    StoreDescription description();

    /** The name of the section in the configuration file that chooses this backend, for example {@code etcd3}. */
    default String section() {
        return description().section();
    }

    /**
     * What does not fit together in a section, although each setting is allowed by itself.
     *
     * @param settings as {@link #open} reads them; one that is not allowed counts as not given
     */
    default List<Objection> objections(Map<String, Object> settings) {
        return List.of();
    }

    /** The same for what only a member of the cluster has to say, and no tool that looks at it. */
    default List<Objection> objectionsToMember(Map<String, Object> settings) {
        return List.of();
    }

    /**
     * Builds a store; connects lazily, so that an unreachable store is no error here.
     *
     * @param settings the section, as read from the file and the environment
     * @param path the cluster to look after
     * @throws InvalidDcsSettings when a setting is missing or cannot be used
     */
    DcsStore open(Map<String, Object> settings, ClusterPath path);

    /**
     * Starts what of the store runs inside the agent; nothing for a store that has servers of its own.
     *
     * @param settings the section, as {@link #open} reads it
     * @throws InvalidDcsSettings when a setting is missing or cannot be used
     */
    default StoreMember member(Map<String, Object> settings, StoreHost host) {
        return () -> {};
    }

    /**
     * Loads the classes and keys that a first request needs, so that the caller can tell a slow DCS from its own start.
     *
     * @throws InvalidDcsSettings when a setting is missing or cannot be used
     */
    default void prepare(Map<String, Object> settings) {}

    /**
     * Reads a cluster for a program that soon ends; a backend that has a way to do so which starts faster than its store takes
     * it. As trustworthy as {@link ClusterStore#read}, but each call stands for itself.
     *
     * @param atMost the longest time that it may take, about
     * @throws InvalidDcsSettings when a setting is missing or cannot be used
     */
    default ReadAnswer look(Map<String, Object> settings, ClusterPath path, Duration atMost) {
        try (DcsStore store = open(settings, path)) {
            store.deadline(atMost);
            return store.read();
        }
    }

    /**
     * Looks for the clusters that stand beside one, which need not exist.
     *
     * @param atMost the longest time that it may take, about
     * @throws InvalidDcsSettings when a setting is missing or cannot be used
     */
    default ScopesAnswer scopes(Map<String, Object> settings, ClusterPath own, Duration atMost) {
        return ScopesAnswer.byPrefix(own, namespace -> look(settings, namespace, atMost));
    }

    /**
     * Removes what has held the keys of a cluster, when they are deleted. Most stores have keys and nothing else.
     *
     * @param atMost the longest time that it may take, about
     * @return {@link WriteAnswer.Done}, or {@link WriteAnswer.Unreachable} when something may be left
     * @throws InvalidDcsSettings when a setting is missing or cannot be used
     */
    default WriteAnswer clearAway(Map<String, Object> settings, ClusterPath path, Duration atMost) {
        return new WriteAnswer.Done(0);
    }
}
