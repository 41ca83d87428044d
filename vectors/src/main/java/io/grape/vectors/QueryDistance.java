package io.grape.vectors;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorValidator;
import io.grape.vectors.segment.DenseVectors;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Computes exact distances from one query vector. Smaller is nearer: the negated dot product or cosine, the squared
 * Euclidean distance or the Manhattan distance. All methods give bit-identical results. Not thread-safe.
 */
final class QueryDistance {
    private final Column column;
    private final Metric metric;
    private final int floatStride;
    private final MemorySegment query;
    private final VectorDecoder decoder;

    QueryDistance(Column column, Arena arena) {
        this.column = column;
        this.metric = column.metric();
        this.floatStride = Kernels.strideBytes(column.dimension());
        this.query = arena.allocate(floatStride, Kernels.ROW_ALIGNMENT_BYTES);
        this.decoder = new VectorDecoder(column, arena);
    }

    /** Validates a query and, for cosine, normalizes it in place. */
    @HotPath
    static void prepare(Column column, float[] values) {
        VectorValidator.requireDimension(column, values);
        double squaredNorm = 0;
        for (float value : values) {
            squaredNorm += (double) value * value;
        }
        VectorValidator.requireFinite(squaredNorm);
        float scale = column.metric() == Metric.COSINE ? VectorValidator.unitScale(squaredNorm) : 1;
        for (int i = 0; i < values.length; i++) {
            values[i] *= scale;
        }
    }

    /** Sets a {@linkplain #prepare prepared} query. */
    @HotPath
    void setQuery(float[] values) {
        MemorySegment.copy(values, 0, query, VectorDecoder.FLOAT, 0, values.length);
    }

    @HotPath
    private float toDecoded(long address) {
        long decoded = decoder.decode(AddressSpace.ALL, address);
        float distance = toFloats(decoded);
        if (metric == Metric.COSINE && !column.isNormalized() && distance != 0) {
            return distance / (float) Math.sqrt(Kernels.dot(decoded, decoded, floatStride));
        }
        return distance;
    }

    /** Returns the distance to the stored vector at an address. */
    @HotPath
    float to(long address) {
        return column.datatype() == Datatype.FLOAT32 ? toFloats(address) : toDecoded(address);
    }

    /** Computes the distances to adjacent stored vectors. */
    @HotPath
    void toAll(long address, int count, float[] distances) {
        int done = 0;
        if (column.datatype() == Datatype.FLOAT32 && metric != Metric.MANHATTAN) {
            done = count & -Kernels.ROWS_PER_ITERATION;
            if (metric == Metric.EUCLIDEAN) {
                Kernels.squaredDistances(query.address(), address, floatStride, done, distances);
            } else {
                Kernels.dots(query.address(), address, floatStride, done, distances);
                for (int i = 0; i < done; i++) {
                    distances[i] = -distances[i];
                }
            }
        }
        long stride = DenseVectors.strideBytes(column);
        for (int i = done; i < count; i++) {
            distances[i] = to(address + i * stride);
        }
    }

    @HotPath
    private float toFloats(long address) {
        return switch (metric) {
            case DOT, COSINE -> -Kernels.dot(query.address(), address, floatStride);
            case EUCLIDEAN -> Kernels.squaredDistance(query.address(), address, floatStride);
            case MANHATTAN -> Kernels.manhattanDistance(query.address(), address, floatStride);
        };
    }
}
