package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.vectors.kernel.CodeTiles;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * Applies {@link CodeTiles} to nodes. Not thread-safe; the caller must hold a reader pin.
 *
 * <p>Of a long code, it reads one <em>window</em>. The dimensions are randomly rotated, so any few hundred of them keep squared distances to
 * within about 8 % (Johnson and Lindenstrauss), and different windows err independently.
 */
final class NodeTiles {
    private final NodeFiles nodes;
    private final NodeLayout layout;
    private final int windowBytes;
    private final CodeTiles tiles;
    private final long[] addresses = new long[CodeTiles.QUERIES];
    private final int[] block = new int[CodeTiles.QUERIES];
    private final int[] items = new int[CodeTiles.QUERIES];
    private final int[] groups = new int[Partition.CHUNK_ITEMS * Partition.MAX_FANOUT];
    private final int[] positions = new int[Partition.MAX_GROUPS];
    private int levelsOffset;
    private int centroidCount;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    NodeTiles(NodeFiles nodes, Arena arena) {
        this.nodes = nodes;
        this.layout = nodes.layout();
        this.windowBytes = windowBytes(layout);
        this.tiles = new CodeTiles(2 * windowBytes, arena);
        useWindow(0);
    }

    static int windowBytes(NodeLayout layout) {
        return layout.paddedDimension() / 2 / Math.ceilDiv(layout.paddedDimension(), CodeTiles.MAX_DIMENSION);
    }

    /** Selects a window by any non-negative number. The targets must be set afterwards. */
    void useWindow(int number) {
        int windows = layout.paddedDimension() / 2 / windowBytes;
        levelsOffset = layout.quantizedOffset() + number % windows * windowBytes;
    }

    /** Returns the address of the current window of a node's levels. */
    long levels(int node) {
        return nodes.codeAddress(nodes.baseAddressesAcquire(), node) + levelsOffset;
    }

    float factor(int node) {
        return AddressSpace.ALL.get(NodeFiles.FLOAT, levels(node) - levelsOffset + layout.factorOffset());
    }

    void setTargets(int[] targets, int count) {
        tiles.clearTargets();
        for (int first = 0; first < count; first += CodeTiles.QUERIES) {
            int end = Math.min(count, first + CodeTiles.QUERIES);
            prefetch(targets, first, end - first);
            for (int i = first; i < end; i++) {
                tiles.addTarget(levels(targets[i]), factor(targets[i]));
            }
        }
        tiles.finishTargets();
    }

    void setTargets(Centroids centroids) {
        tiles.clearTargets();
        centroidCount = centroids.count();
        for (int i = 0; i < centroidCount; i++) {
            tiles.addTarget(centroids.levels(i), centroids.factor(i));
        }
        tiles.finishTargets();
    }

    /**
     * Finds the {@code k} nearest targets of up to {@link CodeTiles#QUERIES} nodes.
     *
     * @param limits gives for a position in {@code queries} the number of leading targets to consider
     */
    void findNearest(int[] queries, int from, int count, int k, IntUnaryOperator limits) {
        prefetch(queries, from, count);
        for (int i = 0; i < count; i++) {
            int node = queries[from + i];
            tiles.setQuery(i, levels(node), factor(node), limits.applyAsInt(from + i));
        }
        tiles.findNearest(count, k);
    }

    /** See {@link CodeTiles#nearest}. */
    int nearest(int query, int rank) {
        return tiles.nearest(query, rank);
    }

    /**
     * Assigns a chunk of items to their nearest centroids, which must be the targets.
     *
     * @param nodeOfItem gives -1 for an item that is to be left out
     */
    void assign(Partition partition, int chunk, int itemCount, IntUnaryOperator nodeOfItem) {
        Arrays.fill(groups, -1);
        int first = chunk * Partition.CHUNK_ITEMS;
        int end = Math.min(itemCount, first + Partition.CHUNK_ITEMS);
        for (int item = first; item < end; ) {
            int count = 0;
            for (; item < end && count < CodeTiles.QUERIES; item++) {
                block[count] = nodeOfItem.applyAsInt(item);
                items[count] = item - first;
                count += block[count] >= 0 ? 1 : 0;
            }
            findNearest(block, 0, count, partition.fanout(), _ -> centroidCount);
            for (int i = 0; i < count; i++) {
                for (int rank = 0; rank < partition.fanout(); rank++) {
                    groups[items[i] * Partition.MAX_FANOUT + rank] = nearest(i, rank);
                }
            }
        }
        partition.write(chunk, groups, positions);
    }

    private void prefetch(int[] batch, int from, int count) {
        long[] bases = nodes.baseAddressesAcquire();
        for (int i = 0; i < count; i++) {
            addresses[i] = nodes.codeAddress(bases, batch[from + i]);
        }
        prefetchSink = AddressSpace.prefetch(addresses, count, layout.factorOffset(), layout.factorOffset() + 1)
                + AddressSpace.prefetch(
                        addresses, count, levelsOffset & -NodeLayout.CACHE_LINE_BYTES, levelsOffset + windowBytes);
    }
}
