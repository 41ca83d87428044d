package io.grape.ingest.gvec;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Encoding of the rows in a vector file. All values are little-endian. Thread-safe. */
public enum VectorEncoding {
    /** Four bytes per dimension, IEEE 754 binary32. Lossless. */
    FLOAT32(0) {
        @Override
        int rowLengthBytes(int dimension) {
            return dimension * Float.BYTES;
        }

        @Override
        void encode(float[] row, ByteBuffer target) {
            for (float component : row) {
                target.putFloat(component);
            }
        }

        @Override
        void decode(MemorySegment file, long offset, float[] row) {
            for (int i = 0; i < row.length; i++) {
                row[i] = file.get(FLOAT, offset + (long) i * Float.BYTES);
            }
        }
    },
    /**
     * A float32 scale followed by two bytes per dimension: {@code value = scale * int16}. The scale maps the row's
     * largest magnitude to 32767, so the error is at most half a step, or 1.5e-5 of that magnitude.
     */
    INT16_SCALED(1) {
        @Override
        int rowLengthBytes(int dimension) {
            return Float.BYTES + dimension * Short.BYTES;
        }

        @Override
        void encode(float[] row, ByteBuffer target) {
            float maxMagnitude = 0;
            for (float component : row) {
                maxMagnitude = Math.max(maxMagnitude, Math.abs(component));
            }
            float scale = maxMagnitude / Short.MAX_VALUE;
            target.putFloat(scale);
            for (float component : row) {
                target.putShort(scale == 0 ? 0 : quantize(component, scale));
            }
        }

        private short quantize(float component, float scale) {
            long step = Math.round((double) component / scale);
            return (short) Math.clamp(step, -Short.MAX_VALUE, Short.MAX_VALUE);
        }

        @Override
        void decode(MemorySegment file, long offset, float[] row) {
            float scale = file.get(FLOAT, offset);
            for (int i = 0; i < row.length; i++) {
                row[i] = scale * file.get(SHORT, offset + Float.BYTES + (long) i * Short.BYTES);
            }
        }
    },
    /** One unsigned byte per dimension, for pixel data. Accepts only integers from 0 to 255. */
    UINT8(2) {
        @Override
        int rowLengthBytes(int dimension) {
            return dimension;
        }

        @Override
        void encode(float[] row, ByteBuffer target) {
            for (float component : row) {
                int value = (int) component;
                if (value != component || value < 0 || value > 255) {
                    throw new IllegalArgumentException("UINT8 requires integers from 0 to 255, got " + component);
                }
                target.put((byte) value);
            }
        }

        @Override
        void decode(MemorySegment file, long offset, float[] row) {
            for (int i = 0; i < row.length; i++) {
                row[i] = file.get(ValueLayout.JAVA_BYTE, offset + i) & 0xFF;
            }
        }
    };

    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfShort SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final int code;

    VectorEncoding(int code) {
        this.code = code;
    }

    /** Returns the code stored in the file header. */
    int code() {
        return code;
    }

    /** Returns the encoding with the given code, or null if the code is unknown. */
    static @Nullable VectorEncoding ofCode(int code) {
        for (VectorEncoding encoding : values()) {
            if (encoding.code == code) {
                return encoding;
            }
        }
        return null;
    }

    /** Returns the encoded size of a row in bytes. */
    abstract int rowLengthBytes(int dimension);

    /** Appends a row to {@code target}, which must be little-endian and have enough space remaining. */
    abstract void encode(float[] row, ByteBuffer target);

    /** Decodes the row at {@code offset} into {@code row}, whose length must equal the dimension. */
    abstract void decode(MemorySegment file, long offset, float[] row);
}
