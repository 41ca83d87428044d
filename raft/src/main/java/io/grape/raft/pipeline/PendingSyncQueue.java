package io.grape.raft.pipeline;

import io.grape.platform.HotPath;

/**
 * FIFO queue of journal writes that await a sync. Each element, called a mark, holds a write's end position and
 * what the write makes durable for one group: its current term, and the (term, index) of its last entry.
 *
 * <p>Marks are numbered consecutively: {@link #addedCount()} identifies the newest and {@link #removedCount()} the
 * last durable one. A message can therefore wait for a write whose position is not yet known, by referring to the
 * number of its first mark. All marks of one write share its position and become durable together.
 *
 * <p>Confined to the pipeline thread.
 */
final class PendingSyncQueue {
    /** The group id of a mark for a write for which no group waits. */
    static final int NO_GROUP = -1;

    private long[] positions;
    private int[] groupIds;
    private long[] currentTerms;
    private long[] terms;
    private long[] indices;
    private int mask;
    private long head;
    private long tail;

    /** @param capacity maximum number of marks; a power of two */
    PendingSyncQueue(int capacity) {
        positions = new long[capacity];
        groupIds = new int[capacity];
        currentTerms = new long[capacity];
        terms = new long[capacity];
        indices = new long[capacity];
        mask = capacity - 1;
    }

    /** Raises the capacity, if it is below the given power of two. */
    void ensureCapacity(int capacity) {
        if (capacity <= positions.length) {
            return;
        }
        PendingSyncQueue larger = new PendingSyncQueue(capacity);
        larger.tail = head;
        for (long mark = head; mark < tail; mark++) {
            int i = (int) mark & mask;
            larger.add(positions[i], groupIds[i], currentTerms[i], terms[i], indices[i]);
        }
        positions = larger.positions;
        groupIds = larger.groupIds;
        currentTerms = larger.currentTerms;
        terms = larger.terms;
        indices = larger.indices;
        mask = larger.mask;
    }

    /** Returns whether {@code count} more marks fit. */
    @HotPath
    boolean hasCapacityFor(int count) {
        return tail - head + count <= positions.length;
    }

    @HotPath
    void add(long position, int groupId, long currentTerm, long term, long index) {
        int ringIndex = (int) tail & mask;
        positions[ringIndex] = position;
        groupIds[ringIndex] = groupId;
        currentTerms[ringIndex] = currentTerm;
        terms[ringIndex] = term;
        indices[ringIndex] = index;
        tail++;
    }

    /** Returns whether the oldest mark is at or before the durable position. */
    @HotPath
    boolean isHeadDurable(long durablePosition) {
        return head < tail && positions[(int) head & mask] <= durablePosition;
    }

    /** Returns the group id of the oldest mark, or {@link #NO_GROUP}. */
    @HotPath
    int groupId() {
        return groupIds[(int) head & mask];
    }

    @HotPath
    long currentTerm() {
        return currentTerms[(int) head & mask];
    }

    @HotPath
    long term() {
        return terms[(int) head & mask];
    }

    @HotPath
    long index() {
        return indices[(int) head & mask];
    }

    /** Returns the number of marks ever added. */
    long addedCount() {
        return tail;
    }

    /** Returns the number of marks that became durable. */
    long removedCount() {
        return head;
    }

    /** Removes the oldest mark. */
    @HotPath
    void remove() {
        head++;
    }
}
