package io.grape.client.session;

import org.agrona.collections.Int2ObjectHashMap;

/** Caches the last known leader of each group. Used only by the polling thread, except for {@link #metadataNodeId}. */
final class Leaders {
    /** The id of the group that stores the collection catalog and the shard table. */
    static final int METADATA = 0;

    private final LeaderTracker metadata = new LeaderTracker();
    private final Int2ObjectHashMap<LeaderTracker> others = new Int2ObjectHashMap<>();

    /** Returns a group's tracker, creating it on first use. */
    LeaderTracker of(int groupId) {
        if (groupId == METADATA) {
            return metadata;
        }
        LeaderTracker tracker = others.get(groupId);
        return tracker == null ? add(groupId) : tracker;
    }

    private LeaderTracker add(int groupId) {
        LeaderTracker tracker = new LeaderTracker();
        others.put(groupId, tracker);
        return tracker;
    }

    /** Returns the metadata group's leader, or -1. Thread-safe. */
    int metadataNodeId() {
        return metadata.nodeId();
    }

    /** Clears an unreachable node as the leader of all groups, and returns whether it led any. */
    boolean forget(int nodeId) {
        boolean forgot = forget(metadata, nodeId);
        for (LeaderTracker tracker : others.values()) {
            forgot |= forget(tracker, nodeId);
        }
        return forgot;
    }

    private static boolean forget(LeaderTracker tracker, int nodeId) {
        if (tracker.nodeId() != nodeId) {
            return false;
        }
        tracker.forget();
        return true;
    }
}
