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
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Computes exact distances from one query vector. Smaller is nearer: the negated dot product or cosine, the squared
 * Euclidean distance or the Manhattan distance. All methods give bit-identical results. Not thread-safe.
 */
final class QueryDistance {
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final Column column;
    private final Metric metric;
    private final int floatStride;
    private final MemorySegment query;
    private final MemorySegment decodedRow;
    private final float[] decoded;
    private final short[] halves;
    private final byte[] bytes;

    QueryDistance(Column column, Arena arena) {
        this.column = column;
        this.metric = column.metric();
        this.floatStride = Kernels.strideBytes(column.dimension());
        this.query = arena.allocate(floatStride, Kernels.ROW_ALIGNMENT_BYTES);
        this.decodedRow = arena.allocate(floatStride, Kernels.ROW_ALIGNMENT_BYTES);
        this.decoded = new float[column.datatype() == Datatype.FLOAT32 ? 0 : column.dimension()];
        this.halves = new short[column.datatype() == Datatype.FLOAT16 ? column.dimension() : 0];
        this.bytes = new byte[column.datatype() == Datatype.UINT8 ? column.dimension() : 0];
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
        MemorySegment.copy(values, 0, query, FLOAT, 0, values.length);
    }

    /** Returns the distance to a decoded vector. */
    @HotPath
    float to(float[] vector) {
        MemorySegment.copy(vector, 0, decodedRow, FLOAT, 0, vector.length);
        float distance = toFloats(decodedRow.address());
        if (metric == Metric.COSINE && !column.isNormalized() && distance != 0) {
            return distance / (float) Math.sqrt(Kernels.dot(decodedRow.address(), decodedRow.address(), floatStride));
        }
        return distance;
    }

    /** Returns the distance to the stored vector at an address. */
    @HotPath
    float to(long address) {
        return column.datatype() == Datatype.FLOAT32 ? toFloats(address) : to(decode(address));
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

    /** Widens a vector through arrays, in loops that the JIT can vectorize. */
    @HotPath
    private float[] decode(long address) {
        if (column.datatype() == Datatype.FLOAT16) {
            MemorySegment.copy(AddressSpace.ALL, SHORT, address, halves, 0, halves.length);
            for (int i = 0; i < halves.length; i++) {
                decoded[i] = Float.float16ToFloat(halves[i]);
            }
        } else {
            MemorySegment.copy(AddressSpace.ALL, ValueLayout.JAVA_BYTE, address, bytes, 0, bytes.length);
            for (int i = 0; i < bytes.length; i++) {
                decoded[i] = Byte.toUnsignedInt(bytes[i]);
            }
        }
        return decoded;
    }
}
