package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.model.Metric;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Scores nodes against a query, by estimate or at full precision. Scores are {@link RowSpace} distances or negated
 * inner products. Not thread-safe; the caller must hold a reader pin.
 */
final class NodeScorer implements AutoCloseable {
    /** A vector of up to this many dimensions fits in a cache line, so its code is no cheaper to score. */
    private static final int MAX_UNQUANTIZED_DIMENSION = 16;

    private static final int MAX_PREFETCH_BYTES = 512;

    private final RowVectors rows;
    private final RowSpace space;
    private final boolean innerProduct;
    private final boolean prefersCodes;
    private final Arena arena = Arena.ofShared();
    private final QuantizedScorer codes;
    private final SignScorer signs;
    private final MemorySegment query;
    private final float[] vector;
    private final long[] addresses = new long[NodeLayout.MAX_DEGREE];

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    NodeScorer(NodeFiles nodes, RowVectors rows, boolean innerProduct) {
        this.rows = rows;
        this.space = new RowSpace(rows);
        this.innerProduct = innerProduct;
        this.prefersCodes = prefersCodes(rows, nodes.layout());
        this.codes = new QuantizedScorer(nodes, arena, innerProduct);
        this.query = arena.allocate(space.floatBytes(), NodeLayout.CACHE_LINE_BYTES);
        this.vector = new float[nodes.layout().paddedDimension()];
        this.signs = new SignScorer(vector, codes, arena, innerProduct);
    }

    /** Returns the query buffer. Fill it with the zero-padded vector, then call {@link #prepare}. */
    float[] vector() {
        return vector;
    }

    /** Sets {@link #vector} as the query, and transforms it in place. */
    @HotPath
    void prepare(QuantizationTransform transform) {
        MemorySegment.copy(vector, 0, query, NodeFiles.FLOAT, 0, vector.length);
        transform.apply(vector);
        codes.prepare(vector);
        signs.prepare();
    }

    boolean isInnerProduct() {
        return innerProduct;
    }

    /** Returns whether codes can estimate this metric, and are cheaper to score than vectors. */
    boolean prefersCodes() {
        return prefersCodes;
    }

    static boolean prefersCodes(RowVectors rows, NodeLayout layout) {
        return rows.metric() != Metric.MANHATTAN && layout.dimension() > MAX_UNQUANTIZED_DIMENSION;
    }

    /** Returns an arena that is closed with this scorer. */
    Arena arena() {
        return arena;
    }

    QuantizedScorer codes() {
        return codes;
    }

    SignScorer signs() {
        return signs;
    }

    RowSpace space() {
        return space;
    }

    /** Starts loading the vectors of up to {@link NodeLayout#MAX_DEGREE} nodes, so that their cache misses overlap. */
    @HotPath
    void prefetch(int[] nodes, int count) {
        for (int i = 0; i < count; i++) {
            addresses[i] = rows.address(nodes[i]);
        }
        prefetchSink = AddressSpace.prefetch(addresses, count, 0, Math.min(MAX_PREFETCH_BYTES, rows.strideBytes()));
    }

    /** Scores up to {@link NodeLayout#MAX_DEGREE} nodes at full precision. */
    @HotPath
    void scoreExactly(int[] nodes, int count, float[] scores) {
        prefetch(nodes, count);
        for (int i = 0; i < count; i++) {
            scores[i] = innerProduct
                    ? -space.dot(query.address(), addresses[i])
                    : space.distanceFrom(query.address(), 1, addresses[i], space.scale(nodes[i]));
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
