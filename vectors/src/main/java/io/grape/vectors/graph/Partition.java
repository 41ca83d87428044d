package io.grape.vectors.graph;

import io.grape.vectors.kernel.CodeTiles;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * Assigns each of a range of items to several groups, in two bytes per assignment. Different threads may write different chunks.
 *
 * <p>Each chunk of items has the end of each group, followed by its assignments in order of group. A <em>member</em> is an item
 * together with the rank that the group has among those of the item.
 */
final class Partition {
    static final int CHUNK_ITEMS = 1 << 10;
    static final int MAX_GROUPS = CodeTiles.MAX_TARGETS;
    static final int MAX_FANOUT = 8;

    private static final ValueLayout.OfChar CHAR = ValueLayout.JAVA_CHAR;

    private final int fanout;
    private final MemorySegment chunks;

    /** Creates a partition of up to {@code capacity} items, each of which is in up to {@code fanout} groups. */
    Partition(int capacity, int fanout, Arena arena) {
        this.fanout = fanout;
        this.chunks = arena.allocate(bytes(capacity, fanout), Character.BYTES);
    }

    static long bytes(int capacity, int fanout) {
        return (long) chunkCount(capacity) * (MAX_GROUPS + CHUNK_ITEMS * fanout) * Character.BYTES;
    }

    static int chunkCount(int items) {
        return Math.ceilDiv(items, CHUNK_ITEMS);
    }

    static int itemOf(int member) {
        return member / MAX_FANOUT;
    }

    static int rankOf(int member) {
        return member % MAX_FANOUT;
    }

    int fanout() {
        return fanout;
    }

    /**
     * Stores the assignments of one chunk.
     *
     * @param groups for each possible member of the chunk, its group or -1
     * @param positions scratch space for {@link #MAX_GROUPS} values
     */
    void write(int chunk, int[] groups, int[] positions) {
        Arrays.fill(positions, 0);
        for (int group : groups) {
            if (group >= 0) {
                positions[group]++;
            }
        }
        long start = start(chunk);
        for (int group = 0, end = 0; group < MAX_GROUPS; group++) {
            int size = positions[group];
            positions[group] = end;
            end += size;
            chunks.setAtIndex(CHAR, start + group, (char) end);
        }
        for (int member = 0; member < groups.length; member++) {
            if (groups[member] >= 0) {
                chunks.setAtIndex(CHAR, start + MAX_GROUPS + positions[groups[member]]++, (char) member);
            }
        }
    }

    /**
     * Appends the members of a group in ascending order. Duplicates can put all items in one group, so a group beyond the limit is sampled.
     *
     * @param firstItem the number to give to item 0
     * @param items the number of items that were written
     * @return the new length of {@code members}
     */
    int collect(int group, int firstItem, int items, int limit, int[] members, int length) {
        int size = 0;
        for (int chunk = 0; chunk < chunkCount(items); chunk++) {
            size += end(chunk, group) - end(chunk, group - 1);
        }
        int count = length;
        int credit = 0;
        for (int chunk = 0; chunk < chunkCount(items); chunk++) {
            int firstMember = (firstItem + chunk * CHUNK_ITEMS) * MAX_FANOUT;
            for (int i = end(chunk, group - 1), end = end(chunk, group); i < end; i++) {
                credit += Math.min(size, limit);
                if (credit >= size) {
                    credit -= size;
                    members[count++] = firstMember + chunks.getAtIndex(CHAR, start(chunk) + MAX_GROUPS + i);
                }
            }
        }
        return count;
    }

    private int end(int chunk, int group) {
        return group < 0 ? 0 : chunks.getAtIndex(CHAR, start(chunk) + group);
    }

    private long start(int chunk) {
        return (long) chunk * (MAX_GROUPS + CHUNK_ITEMS * fanout);
    }
}
