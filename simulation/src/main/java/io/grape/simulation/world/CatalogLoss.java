package io.grape.simulation.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Delays the catalog of data groups, by discarding the entries that would update it. Their leader proposes them again.
 * The decision is made when an entry is first applied, and is reused for all replicas and replays.
 */
public final class CatalogLoss {
    private final Map<EntryId, Boolean> decisions = new HashMap<>();
    private final Set<Integer> groupIds = new HashSet<>();

    private record EntryId(int groupId, long index) {}

    /** Starts or stops discarding the catalog entries of a group. */
    public void set(int groupId, boolean isLosing) {
        if (isLosing) {
            groupIds.add(groupId);
        } else {
            groupIds.remove(groupId);
        }
    }

    /** Returns whether a catalog entry is discarded. */
    public boolean isLost(int groupId, long index) {
        return decisions.computeIfAbsent(new EntryId(groupId, index), _ -> groupIds.contains(groupId));
    }

    /** Stops discarding entries in every group. */
    public void stop() {
        groupIds.clear();
    }
}
