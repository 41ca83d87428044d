package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.VectorValidator;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/** Converts stored vectors to the zero-padded float32 rows that the {@link Kernels} read. Not thread-safe. */
final class VectorDecoder {
    static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfShort SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final Column column;
    private final MemorySegment row;
    private final float[] floats;
    private final short[] halves;
    private final byte[] bytes;

    VectorDecoder(Column column, Arena arena) {
        this.column = column;
        this.row = arena.allocate(Kernels.strideBytes(column.dimension()), Kernels.ROW_ALIGNMENT_BYTES);
        this.floats = new float[column.datatype() == Datatype.FLOAT32 ? 0 : column.dimension()];
        this.halves = new short[column.datatype() == Datatype.FLOAT16 ? column.dimension() : 0];
        this.bytes = new byte[column.datatype() == Datatype.UINT8 ? column.dimension() : 0];
    }

    /** Returns the address of the decoded vector, which is valid until the next call. */
    @HotPath
    long decode(MemorySegment source, long offset) {
        if (column.datatype() == Datatype.FLOAT32) {
            MemorySegment.copy(source, offset, row, 0, column.vectorBytes());
            return row.address();
        }
        // The JIT can vectorize loops over arrays.
        if (column.datatype() == Datatype.FLOAT16) {
            MemorySegment.copy(source, SHORT, offset, halves, 0, halves.length);
            for (int i = 0; i < halves.length; i++) {
                floats[i] = Float.float16ToFloat(halves[i]);
            }
        } else {
            MemorySegment.copy(source, ValueLayout.JAVA_BYTE, offset, bytes, 0, bytes.length);
            for (int i = 0; i < bytes.length; i++) {
                floats[i] = Byte.toUnsignedInt(bytes[i]);
            }
        }
        MemorySegment.copy(floats, 0, row, FLOAT, 0, floats.length);
        return row.address();
    }

    /** Scales the last decoded vector, which must not have been float32, to unit length unless it is zero. */
    void normalize() {
        float scale = VectorValidator.unitScale(Kernels.dot(row.address(), row.address(), (int) row.byteSize()));
        for (int i = 0; i < floats.length; i++) {
            floats[i] *= scale;
        }
        MemorySegment.copy(floats, 0, row, FLOAT, 0, floats.length);
    }
}
