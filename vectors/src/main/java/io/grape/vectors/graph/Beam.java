package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * The nearest candidates of a search, in order of distance. Not thread-safe.
 *
 * <p>The number of copies of one vector is limited, because they would otherwise displace every candidate that leads
 * elsewhere. Ties favor the newest node, which among many copies leads to neighbor lists with free slots.
 */
final class Beam {
    private static final int EXPANDED = 1;

    private final RowSpace space;
    /** Each key packs the distance, the node and the expanded flag. */
    private long[] keys = {};

    private int capacity;
    private int maxCopies;
    private int count;
    /** All positions before this one are expanded. */
    private int cursor;

    private float nearestDroppedCopy;
    private long nearestOverflowKey;

    Beam(RowSpace space) {
        this.space = space;
    }

    /** Empties the beam. Allocates only if the capacity is larger than ever before. */
    void reset(int newCapacity, int newMaxCopies) {
        capacity = newCapacity;
        maxCopies = newMaxCopies;
        count = 0;
        cursor = 0;
        nearestDroppedCopy = Float.POSITIVE_INFINITY;
        nearestOverflowKey = Long.MAX_VALUE;
        if (keys.length < capacity) {
            keys = new long[capacity];
        }
    }

    /** Inserts a node if it is competitive. */
    @HotPath
    void offer(int node, float distance) {
        long key = (long) sortableFloatBits(Float.floatToRawIntBits(distance)) << 32
                | (long) (Integer.MAX_VALUE - node) << 1;
        if (count == capacity && key >= keys[count - 1]) {
            nearestOverflowKey = Math.min(nearestOverflowKey, key);
            return;
        }
        int position = positionOf(key);
        int dropped = Math.min(count, capacity - 1);
        if ((position < count && distance(position) == distance)
                || (position > 0 && distance(position - 1) == distance)) {
            int last = positionOf(key | 0xFFFF_FFFFL) - 1;
            int first = last + 1 - maxCopies;
            if (first >= 0
                    && distance(first) == distance
                    && space.distance(node, node(last)) == 0
                    && space.distance(node, node(first)) == 0) {
                nearestDroppedCopy = Math.min(nearestDroppedCopy, distance);
                dropped = last;
            }
        }
        if (position <= dropped) {
            if (dropped == count - 1) {
                nearestOverflowKey = keys[dropped];
            }
            System.arraycopy(keys, position, keys, position + 1, dropped - position);
            keys[position] = key;
            count = Math.max(count, dropped + 1);
            cursor = Math.min(cursor, position);
        }
    }

    /** Branchless binary search: a data-dependent branch would be mispredicted half the time. */
    @HotPath
    private int positionOf(long key) {
        int low = 0;
        for (int length = count; length > 0; ) {
            int step = (length + 1) >>> 1;
            low += keys[low + step - 1] <= key ? step : 0;
            length -= step;
        }
        return low;
    }

    /** Returns the position of the nearest unexpanded node, or {@link #count} if there is none. */
    @HotPath
    int firstUnexpanded() {
        int position = cursor;
        while (position < count && isExpanded(position)) {
            position++;
        }
        cursor = position;
        return position;
    }

    @HotPath
    boolean isExpanded(int position) {
        return (keys[position] & EXPANDED) != 0;
    }

    @HotPath
    void markExpanded(int position) {
        keys[position] |= EXPANDED;
    }

    /** Returns the distance that a node must beat to enter the beam. */
    @HotPath
    float threshold() {
        return count == capacity ? distance(count - 1) : Float.POSITIVE_INFINITY;
    }

    /** Returns whether a position is the last of at least {@code length} equal distances, and may be one of many copies. */
    @HotPath
    boolean endsRunOfCopies(int position, int length) {
        int first = position + 1 - length;
        return first >= 0
                && distance(first) == distance(position)
                && (position + 1 == count || distance(position + 1) != distance(position))
                && (distance(position) >= nearestDroppedCopy || space.distance(node(first), node(position)) == 0);
    }

    /** Returns whether a node that did not fit is as near as the last one. */
    @HotPath
    boolean endsWithinTie() {
        return count > 0 && nearestOverflowKey >> 32 == keys[count - 1] >> 32;
    }

    /** Returns the smallest distance at which a copy was dropped, or infinity. */
    @HotPath
    float nearestDroppedCopy() {
        return nearestDroppedCopy;
    }

    @HotPath
    int count() {
        return count;
    }

    @HotPath
    int node(int position) {
        return Integer.MAX_VALUE - ((int) keys[position] >>> 1);
    }

    @HotPath
    float distance(int position) {
        return Float.intBitsToFloat(sortableFloatBits((int) (keys[position] >>> 32)));
    }

    /** Converts float bits to an int with the same sort order. The conversion is its own inverse. */
    @HotPath
    private static int sortableFloatBits(int bits) {
        return bits ^ (bits >> (Integer.SIZE - 1) >>> 1);
    }
}
