package io.grape.ingest.remote;

import io.grape.model.Vector;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import java.nio.ByteBuffer;

/** The column types of pgvector, in the big-endian binary form of their send functions. */
enum PgVectorType {
    /** A 16-bit dimension, 16 unused bits, and float32 components. */
    VECTOR,
    /** The same with float16 components. */
    HALFVEC,
    /** A 32-bit dimension, count and unused field, then the zero-based indices, then their float32 values. */
    SPARSEVEC;

    VectorSpec spec(int dimension, Metric metric) {
        return switch (this) {
            case VECTOR -> VectorSpec.dense(dimension, metric);
            case HALFVEC -> VectorSpec.dense(dimension, metric).datatype(Datatype.FLOAT16);
            case SPARSEVEC -> VectorSpec.sparse();
        };
    }

    Vector decode(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        if (this == SPARSEVEC) {
            int[] indices = new int[buffer.getInt(Integer.BYTES)];
            float[] values = new float[indices.length];
            buffer.position(3 * Integer.BYTES).asIntBuffer().get(indices);
            buffer.position(buffer.position() + indices.length * Integer.BYTES)
                    .asFloatBuffer()
                    .get(values);
            return Vector.sparse(indices, values);
        }
        float[] components = new float[buffer.getShort(0)];
        buffer.position(2 * Short.BYTES);
        if (this == VECTOR) {
            buffer.asFloatBuffer().get(components);
        } else {
            for (int i = 0; i < components.length; i++) {
                components[i] = Float.float16ToFloat(buffer.getShort());
            }
        }
        return Vector.dense(components);
    }
}
