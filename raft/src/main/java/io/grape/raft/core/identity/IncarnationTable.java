package io.grape.raft.core.identity;

import io.grape.platform.HotPath;
import java.util.Arrays;

/**
 * Maps each node id to its storage id, latest incarnation and state.
 *
 * <p>Groups are small, so lookups use a linear scan. Allocates only when a node is added. Not thread-safe.
 */
public final class IncarnationTable {
    /** Returned by {@link #find} for an unknown node. */
    public static final int NULL_SLOT = -1;

    /** State of a peer whose latest incarnation is recorded. */
    public static final int KNOWN = 0;

    /** State of the local node once it has bootstrapped and may vote. */
    public static final int BOOTSTRAPPED = 1;

    /** State of a node that lost acknowledged entries. Its messages are ignored. */
    public static final int EXCLUDED = 2;

    /** Passed to {@link #put} to remove a node's record. */
    public static final int REMOVED = 3;

    private int[] nodeIds = {};
    private long[] storageIds = {};
    private long[] incarnations = {};
    private int[] states = {};
    private int count;

    /** Creates an empty table. */
    public IncarnationTable() {}

    /** Adds or updates a node's record, or removes it if the state is {@link #REMOVED}. */
    public void put(int nodeId, long storageId, long incarnation, int state) {
        int slot = find(nodeId);
        if (state == REMOVED) {
            remove(slot);
            return;
        }
        if (slot == NULL_SLOT) {
            slot = add(nodeId);
        }
        storageIds[slot] = storageId;
        incarnations[slot] = incarnation;
        states[slot] = state;
    }

    private int add(int nodeId) {
        if (count == nodeIds.length) {
            int capacity = Math.max(4, count * 2);
            nodeIds = Arrays.copyOf(nodeIds, capacity);
            storageIds = Arrays.copyOf(storageIds, capacity);
            incarnations = Arrays.copyOf(incarnations, capacity);
            states = Arrays.copyOf(states, capacity);
        }
        nodeIds[count] = nodeId;
        return count++;
    }

    private void remove(int slot) {
        if (slot != NULL_SLOT) {
            int moved = count - slot - 1;
            System.arraycopy(nodeIds, slot + 1, nodeIds, slot, moved);
            System.arraycopy(storageIds, slot + 1, storageIds, slot, moved);
            System.arraycopy(incarnations, slot + 1, incarnations, slot, moved);
            System.arraycopy(states, slot + 1, states, slot, moved);
            count--;
        }
    }

    /** Replaces the contents with those of another table. */
    public void copyFrom(IncarnationTable other) {
        count = 0;
        for (int slot = 0; slot < other.count; slot++) {
            put(other.nodeIds[slot], other.storageIds[slot], other.incarnations[slot], other.states[slot]);
        }
    }

    /** Returns the slot of a node, or {@link #NULL_SLOT}. */
    @HotPath
    public int find(int nodeId) {
        for (int slot = 0; slot < count; slot++) {
            if (nodeIds[slot] == nodeId) {
                return slot;
            }
        }
        return NULL_SLOT;
    }

    /** Returns the number of nodes. */
    @HotPath
    public int count() {
        return count;
    }

    /** Returns the node id in a slot. */
    @HotPath
    public int nodeId(int slot) {
        return nodeIds[slot];
    }

    /** Returns the storage id in a slot, or 0 if the node has not reported one. */
    @HotPath
    public long storageId(int slot) {
        return storageIds[slot];
    }

    /** Returns the latest incarnation in a slot. */
    @HotPath
    public long incarnation(int slot) {
        return incarnations[slot];
    }

    /** Returns {@link #KNOWN}, {@link #BOOTSTRAPPED} or {@link #EXCLUDED}. */
    @HotPath
    public int state(int slot) {
        return states[slot];
    }
}
