package io.grape.vectors.graph;

import io.grape.vectors.kernel.CodeTiles;
import java.lang.foreign.Arena;

/**
 * Divides one part of a {@link Batch} into leaves, and finds the nearest earlier rows of the batch's rows in each leaf.
 *
 * <p>It works in short steps, which different threads may run one after the other. The caller must hold a reader pin.
 */
final class PartSearch {
    /** Number of leaves that a member joins. */
    static final int FANOUT = 3;

    /** Mean number of targets in a leaf. */
    static final int LEAF_TARGETS = 320;

    /** Limit on the members of a part that are in the batch, and on the others. Rows that are left out have fewer hints. */
    static final int MAX_MEMBERS = 1 << 17;

    private static final int MAX_LEAF_MEMBERS = 4 * CodeTiles.MAX_TARGETS;

    private final Batch batch;
    private final NodeTiles tiles;
    private final Centroids centroids;
    private final Partition leaves;
    private final int[] members;
    private final int[] sample = new int[Partition.MAX_GROUPS * Centroids.SAMPLES];
    private final int[] leaf = new int[MAX_LEAF_MEMBERS];
    private final int[] targets = new int[CodeTiles.MAX_TARGETS];
    private final int[] queries = new int[MAX_LEAF_MEMBERS];
    private final int[] limits = new int[MAX_LEAF_MEMBERS];

    /** For each query, which of its row's leaves this is. */
    private final int[] leafRanks = new int[MAX_LEAF_MEMBERS];

    private int memberCount;
    private int nextChunk;
    private int nextLeaf;

    PartSearch(Batch batch, NodeFiles nodes, Arena arena) {
        this.batch = batch;
        this.tiles = new NodeTiles(nodes, arena);
        this.centroids = new Centroids(nodes.layout(), arena);
        this.members = new int[capacity(batch.end())];
        this.leaves = new Partition(members.length, FANOUT, arena);
    }

    private static int capacity(int rows) {
        return Math.min(rows, 2 * MAX_MEMBERS);
    }

    /** Returns the approximate memory of an instance for a batch that ends at a row. */
    static long bytes(NodeLayout layout, int end) {
        int windowBytes = NodeTiles.windowBytes(layout);
        return CodeTiles.nativeBytes(2 * windowBytes)
                + (long) Partition.MAX_GROUPS * (windowBytes + 4 * Centroids.SAMPLES * Integer.BYTES)
                + Partition.bytes(capacity(end), FANOUT)
                + (long) capacity(end) * Integer.BYTES;
    }

    /** Returns tiles that the batch may use while no part is in progress. */
    NodeTiles tiles() {
        return tiles;
    }

    boolean isIdle() {
        return nextLeaf == centroids.count();
    }

    /** Collects the members of a part, and chooses the centroids of its leaves. */
    void begin(int part) {
        memberCount = batch.collect(part, members);
        int targetCount = 0;
        for (int i = 0; i < memberCount; i++) {
            targetCount += batch.isTarget(members[i]) ? 1 : 0;
        }
        int leafCount = Math.clamp(FANOUT * targetCount / LEAF_TARGETS, 1, Partition.MAX_GROUPS);
        int sampleSize = Math.min(memberCount, leafCount * Centroids.SAMPLES);
        for (int i = 0; i < sampleSize; i++) {
            sample[i] = Partition.itemOf(members[Batch.sampled(i, sampleSize, memberCount)]);
        }
        tiles.useWindow(part);
        centroids.train(tiles, sample, sampleSize);
        tiles.setTargets(centroids);
        nextChunk = 0;
        nextLeaf = 0;
    }

    /** Assigns a chunk of members to leaves, or searches one leaf. Returns the number of rows for which it found hints. */
    int step() {
        if (nextChunk < Partition.chunkCount(memberCount)) {
            tiles.assign(leaves, nextChunk++, memberCount, item -> Partition.itemOf(members[item]));
            return 0;
        }
        return search(leaves.collect(nextLeaf++, 0, memberCount, MAX_LEAF_MEMBERS, leaf, 0));
    }

    private int search(int size) {
        int available = 0;
        for (int i = 0; i < size; i++) {
            available += batch.isTarget(members[Partition.itemOf(leaf[i])]) ? 1 : 0;
        }
        int stride = Math.ceilDiv(available, CodeTiles.MAX_TARGETS);
        int targetCount = 0;
        int queryCount = 0;
        for (int i = 0; i < size; i++) {
            int member = members[Partition.itemOf(leaf[i])];
            if (targetCount > 0 && batch.needsHints(Partition.itemOf(member))) {
                leafRanks[queryCount] = Partition.rankOf(member) * FANOUT + Partition.rankOf(leaf[i]);
                limits[queryCount] = targetCount;
                queries[queryCount++] = Partition.itemOf(member);
            }
            if (batch.isTarget(member) && --available % stride == 0) {
                targets[targetCount++] = Partition.itemOf(member);
            }
        }
        tiles.setTargets(targets, queryCount == 0 ? 0 : limits[queryCount - 1]);
        // A block costs as much as its last query, so the incomplete one comes first.
        for (int end = queryCount; end > 0; end -= CodeTiles.QUERIES) {
            int first = Math.max(0, end - CodeTiles.QUERIES);
            tiles.findNearest(queries, first, end - first, Batch.HINTS_PER_LEAF, query -> limits[query]);
            for (int query = first; query < end; query++) {
                for (int rank = 0; rank < Batch.HINTS_PER_LEAF; rank++) {
                    int target = tiles.nearest(query - first, rank);
                    batch.setHint(queries[query], leafRanks[query], rank, target < 0 ? -1 : targets[target]);
                }
            }
        }
        return queryCount;
    }
}
