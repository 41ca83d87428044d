package io.grape.raft.core.read;

import io.grape.platform.HotPath;

/**
 * A FIFO queue of pending ReadIndex requests (Raft paper, section 8; thesis, section 6.4). A read waits for the
 * leader's first commit in its term, and for a heartbeat round that confirms leadership after the read arrived. All
 * reads that arrive between two rounds share the next one.
 *
 * <p>The ring buffer starts small and grows up to its capacity, because most groups have few concurrent reads. Not
 * thread-safe.
 */
public final class ReadQueue {
    /** Placeholder index for a read that arrived before the leader's first commit in its term. */
    public static final long UNASSIGNED_INDEX = -1;

    /** The origin of a read that this replica will serve itself. */
    public static final int LOCAL = -1;

    private static final int INITIAL_CAPACITY = 16;

    private final int capacity;
    private long[] origins;
    private long[] tokens;
    private long[] indices;
    private long[] rounds;
    private int head;
    private int count;
    private long currentRound;

    /**
     * Creates an empty queue.
     *
     * @param capacity maximum number of pending reads
     */
    public ReadQueue(int capacity) {
        this.capacity = capacity;
        int initialCapacity = Math.min(capacity, INITIAL_CAPACITY);
        origins = new long[initialCapacity];
        tokens = new long[initialCapacity];
        indices = new long[initialCapacity];
        rounds = new long[initialCapacity];
    }

    /**
     * Adds a read to the next round.
     *
     * @param index commit index when the read arrived, or {@link #UNASSIGNED_INDEX}
     * @return false if the queue is full
     */
    @HotPath
    public boolean add(long token, long index) {
        return add(LOCAL, token, index);
    }

    /** Like {@link #add(long, long)}, for a request from the follower with the node id {@code origin}. */
    @HotPath
    public boolean add(int origin, long token, long index) {
        if (count == capacity) {
            return false;
        }
        if (count == tokens.length) {
            grow();
        }
        int slot = (head + count) % tokens.length;
        origins[slot] = origin;
        tokens[slot] = token;
        indices[slot] = index;
        rounds[slot] = currentRound + 1;
        count++;
        return true;
    }

    private void grow() {
        int newCapacity = Math.min(capacity, 2 * tokens.length);
        origins = copyInOrder(origins, newCapacity);
        tokens = copyInOrder(tokens, newCapacity);
        indices = copyInOrder(indices, newCapacity);
        rounds = copyInOrder(rounds, newCapacity);
        head = 0;
    }

    /** Copies a full ring buffer into a new array, oldest element first. */
    private long[] copyInOrder(long[] ring, int length) {
        long[] copy = new long[length];
        System.arraycopy(ring, head, copy, 0, ring.length - head);
        System.arraycopy(ring, 0, copy, ring.length - head, head);
        return copy;
    }

    /** Assigns the commit index to reads that were waiting for the first commit of the term. */
    public void assignReadIndex(long commitIndex) {
        for (int i = 0; i < count; i++) {
            int slot = (head + i) % tokens.length;
            if (indices[slot] == UNASSIGNED_INDEX) {
                indices[slot] = commitIndex;
            }
        }
    }

    /** Starts a new round if any read is waiting for one, and returns whether it did. */
    @HotPath
    public boolean maybeStartRound() {
        if (count == 0 || rounds[(head + count - 1) % tokens.length] <= currentRound) {
            return false;
        }
        currentRound++;
        return true;
    }

    /** Returns the id of the latest round, which is sent in every append and heartbeat. */
    public long currentRound() {
        return currentRound;
    }

    /** Returns whether the oldest read has its index and its round is confirmed. */
    @HotPath
    public boolean ready(long confirmedRound) {
        return count > 0 && indices[head] != UNASSIGNED_INDEX && rounds[head] <= confirmedRound;
    }

    /** Returns the number of pending reads. */
    public int count() {
        return count;
    }

    /** Returns the node that will serve the oldest read, or {@link #LOCAL}. */
    public int origin() {
        return (int) origins[head];
    }

    /** Returns the oldest read's token. */
    public long token() {
        return tokens[head];
    }

    /** Returns the oldest read's index. */
    public long index() {
        return indices[head];
    }

    /** Removes the oldest read. */
    @HotPath
    public void remove() {
        head = (head + 1) % tokens.length;
        count--;
    }

    /** Resets the round counter for a new term. The queue must be empty. */
    public void reset() {
        head = 0;
        count = 0;
        currentRound = 0;
    }
}
