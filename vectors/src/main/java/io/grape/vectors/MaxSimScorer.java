package io.grape.vectors;

import io.grape.platform.AddressSpace;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowScorer;
import io.grape.vectors.search.StoreView;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.agrona.BitUtil;

/**
 * Sums the best similarity of each query vector to a row's vectors (Khattab and Zaharia, SIGIR 2020). Float32 vectors
 * are scored where they are stored. Not thread-safe.
 */
public final class MaxSimScorer implements RowScorer {
    private final StoreView view;
    private final Column column;
    private final int operation;
    private final int queryCount;
    /** In the layout of {@link Kernels#maxSim}. */
    private final MemorySegment queries;

    private final VectorDecoder decoder;
    private final MemorySegment decoded;
    private final float[] best;
    private final Row scratch = new Row();

    private MaxSimScorer(StoreView view, Column column, float[][] query, Arena arena) {
        int lanes = Kernels.vectorBytes() / Float.BYTES;
        long floatBytes = (long) column.dimension() * Float.BYTES;
        this.view = view;
        this.column = column;
        this.operation = switch (column.metric()) {
            case DOT, COSINE -> Kernels.DOT;
            case EUCLIDEAN -> Kernels.SQUARED;
            case MANHATTAN -> Kernels.MANHATTAN;
        };
        this.queryCount = query.length;
        this.best = new float[BitUtil.align(queryCount, lanes)];
        this.queries = arena.allocate(best.length * floatBytes, Kernels.ROW_ALIGNMENT_BYTES);
        this.decoder = new VectorDecoder(column, arena);
        this.decoded = arena.allocate(Kernels.ROWS_PER_ITERATION * floatBytes, Kernels.ROW_ALIGNMENT_BYTES);
        for (int q = 0; q < queryCount; q++) {
            float[] vector = query[q].clone();
            QueryDistance.prepare(column, vector);
            long blockStart = (long) (q / lanes) * vector.length;
            for (int i = 0; i < vector.length; i++) {
                queries.setAtIndex(VectorDecoder.FLOAT, (blockStart + i) * lanes + q % lanes, vector[i]);
            }
        }
    }

    /** Returns a scorer as described by {@link StoreView#scorer}, whose buffers are freed with the arena. */
    public static RowScorer of(StoreView view, Column column, float[][] query, Arena arena) {
        if (column.kind() == Column.Kind.MULTI) {
            return new MaxSimScorer(view, column, query, arena);
        }
        // The MaxSim kernel rounds differently from a dense search.
        QueryMatrix matrix = new QueryMatrix(column, query, arena);
        Row stored = new Row();
        return row -> {
            MemorySegment vector = view.value(row, column.id(), stored);
            return vector.byteSize() == 0 ? Float.NaN : matrix.toValue(vector)[0];
        };
    }

    @Override
    public float similarity(int row) {
        MemorySegment vectors = view.value(row, column.id(), scratch);
        int total = (int) vectors.byteSize() / column.vectorBytes();
        if (total == 0) {
            return Float.NaN;
        }
        boolean isReadInPlace = column.datatype() == Datatype.FLOAT32 && vectors.isNative();
        Arrays.fill(best, Float.NEGATIVE_INFINITY);
        for (int first = 0; first < total; first += Kernels.ROWS_PER_ITERATION) {
            int count = Math.min(Kernels.ROWS_PER_ITERATION, total - first);
            long offset = (long) first * column.vectorBytes();
            long address = isReadInPlace ? vectors.address() + offset : decode(vectors, offset, count);
            Kernels.maxSim(operation, queries.address(), address, column.dimension(), count, best);
        }
        double sum = 0;
        for (int q = 0; q < queryCount; q++) {
            sum += best[q];
        }
        return Math.clamp((float) sum, -Float.MAX_VALUE, Float.MAX_VALUE);
    }

    private long decode(MemorySegment vectors, long offset, int count) {
        long floatBytes = (long) column.dimension() * Float.BYTES;
        for (int i = 0; i < count; i++) {
            long vector = decoder.decode(vectors, offset + (long) i * column.vectorBytes());
            if (column.metric() == Metric.COSINE && !column.isNormalized()) {
                decoder.normalize();
            }
            MemorySegment.copy(AddressSpace.ALL, vector, decoded, i * floatBytes, floatBytes);
        }
        return decoded.address();
    }
}
