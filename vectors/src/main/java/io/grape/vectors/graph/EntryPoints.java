package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * The nodes from which searches start: a uniform sample of the nodes, which each consolidation draws again.
 *
 * <p>Uses reservoir sampling (Vitter's algorithm R) with a hash of the node id as the random source, so replicas
 * choose the same sample. Inserters add entries under the graph's lock. Any thread may read, and sees only fully
 * inserted nodes.
 */
final class EntryPoints {
    static final int CAPACITY = 256;

    private static final int MIN_ENTRIES_TO_GROUP = 128;

    private final AtomicIntegerArray nodes = new AtomicIntegerArray(CAPACITY);
    private volatile int count;
    private long offered;
    private long regroupAt = MIN_ENTRIES_TO_GROUP;
    private volatile @Nullable EntryGroups groups;

    /** Offers a fully inserted node to the sample. */
    synchronized void offer(int node) {
        offered++;
        if (count < CAPACITY) {
            int index = count;
            nodes.setRelease(index, node);
            count = index + 1;
            return;
        }
        long draw = Long.remainderUnsigned(mix(node), offered);
        if (draw < CAPACITY) {
            nodes.setRelease((int) draw, node);
        }
    }

    /** Returns whether enough nodes have been offered since the last grouping to regroup. */
    synchronized boolean isGroupingDue() {
        return offered >= regroupAt;
    }

    /** Rebuilds the groups from the current entries. Called by an inserter thread holding a reader pin. */
    synchronized void regroup(NodeFiles files, RowVectors rows) {
        int size = count;
        regroupAt = Math.max(MIN_ENTRIES_TO_GROUP, offered + offered / 4);
        if (size >= MIN_ENTRIES_TO_GROUP) {
            int[] snapshot = new int[size];
            for (int i = 0; i < size; i++) {
                snapshot[i] = nodes.getAcquire(i);
            }
            groups = new EntryGroups(snapshot, new NodeDistances(files, rows));
        } else {
            groups = null;
        }
    }

    /** Returns the groups, or null if there are too few entries or they have not been grouped since opening. */
    @HotPath
    @Nullable
    EntryGroups groups() {
        return groups;
    }

    /** Empties a sample that no search uses. */
    synchronized void clear() {
        count = 0;
        offered = 0;
    }

    /** Takes over another sample, unless it is empty. */
    synchronized void replaceAll(EntryPoints sample) {
        int size = sample.count();
        if (size > 0) {
            for (int i = 0; i < size; i++) {
                nodes.setRelease(i, sample.node(i));
            }
            offered = sample.offered();
            count = size;
        }
    }

    /** Replaces entry {@code i}. */
    void replace(int i, int node) {
        nodes.setRelease(i, node);
    }

    /** Copies the entries whose node id is below {@code bound}, and returns their count. */
    @HotPath
    int copyBelow(int bound, int[] dest) {
        int copied = 0;
        int size = count;
        for (int i = 0; i < size; i++) {
            int node = nodes.getAcquire(i);
            dest[copied] = node;
            copied += node < bound ? 1 : 0;
        }
        return copied;
    }

    int count() {
        return count;
    }

    int node(int i) {
        return nodes.getAcquire(i);
    }

    synchronized long offered() {
        return offered;
    }

    /** Restores checkpointed entries, skipping node ids at or above {@code bound}. */
    synchronized void restore(int[] saved, int bound, long savedOffered) {
        int restored = 0;
        for (int node : saved) {
            if (node >= 0 && node < bound) {
                nodes.setRelease(restored++, node);
            }
        }
        offered = savedOffered;
        count = restored;
    }

    static long mix(long value) {
        long z = (value + 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
