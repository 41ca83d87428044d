package io.grape.vectors;

import io.grape.platform.AddressSpace;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.agrona.BitUtil;

/**
 * Compares one stored vector with many query vectors, so that it is read once. A similarity equals the negated {@link
 * QueryDistance}. Returned arrays start with one similarity per query, and are reused. Not thread-safe.
 */
final class QueryMatrix {
    private final Column column;
    private final int count;
    private final int strideBytes;
    private final MemorySegment queries;
    private final VectorDecoder decoder;
    private final float[] similarities;

    /** Validates the query vectors and copies them to the arena. */
    QueryMatrix(Column column, float[][] vectors, Arena arena) {
        this.column = column;
        this.count = vectors.length;
        this.strideBytes = Kernels.strideBytes(column.dimension());
        this.similarities = new float[BitUtil.align(count, Kernels.ROWS_PER_ITERATION)];
        this.queries = arena.allocate((long) similarities.length * strideBytes, Kernels.ROW_ALIGNMENT_BYTES);
        this.decoder = new VectorDecoder(column, arena);
        for (int i = 0; i < count; i++) {
            float[] query = vectors[i].clone();
            QueryDistance.prepare(column, query);
            MemorySegment.copy(query, 0, queries, VectorDecoder.FLOAT, (long) i * strideBytes, query.length);
        }
    }

    /** Returns the similarities to the padded vector of a dense column at an address. */
    float[] toDense(long address) {
        return toFloats(column.datatype() == Datatype.FLOAT32 ? address : decoder.decode(AddressSpace.ALL, address));
    }

    /** Returns the similarities to a vector without padding. */
    float[] toValue(MemorySegment vector) {
        return toFloats(decoder.decode(vector, 0));
    }

    private float[] toFloats(long vector) {
        if (column.metric() == Metric.MANHATTAN) {
            for (int i = 0; i < count; i++) {
                similarities[i] =
                        -Kernels.manhattanDistance(queries.address() + (long) i * strideBytes, vector, strideBytes);
            }
        } else if (column.metric() == Metric.EUCLIDEAN) {
            Kernels.squaredDistances(vector, queries.address(), strideBytes, similarities.length, similarities);
            for (int i = 0; i < count; i++) {
                similarities[i] = -similarities[i];
            }
        } else {
            Kernels.dots(vector, queries.address(), strideBytes, similarities.length, similarities);
            if (column.metric() == Metric.COSINE && !column.isNormalized()) {
                float norm = (float) Math.sqrt(Kernels.dot(vector, vector, strideBytes));
                for (int i = 0; norm > 0 && i < count; i++) {
                    similarities[i] /= norm;
                }
            }
        }
        return similarities;
    }
}
