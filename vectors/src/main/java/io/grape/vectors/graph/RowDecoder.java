package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/** Presents float16 and uint8 rows as float32, through a direct-mapped cache. Not thread-safe. */
final class RowDecoder {
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final int elementBytes;
    private final int strideBytes;
    private final byte[] bytes;
    private final short[] halves;
    private final float[] values;
    private final long[] cachedAddresses;
    private final MemorySegment cache;

    /** Creates a decoder that caches as many rows as fit in {@code cacheBytes}, and at least one. */
    RowDecoder(RowVectors rows, int cacheBytes) {
        elementBytes = rows.elementBytes();
        strideBytes = rows.strideBytes();
        int length = elementBytes == Float.BYTES ? 0 : strideBytes / elementBytes;
        bytes = new byte[length];
        halves = new short[length];
        values = new float[length];
        cachedAddresses = new long[length == 0 ? 0 : Math.max(1, cacheBytes / (length * Float.BYTES))];
        cache = Arena.ofAuto()
                .allocate((long) cachedAddresses.length * length * Float.BYTES, NodeLayout.CACHE_LINE_BYTES);
    }

    /** Returns the address of the float32 form of the row at an address. It is valid until the next call. */
    @HotPath
    long decode(long address) {
        return elementBytes == Float.BYTES ? address : widen(address);
    }

    @HotPath
    private long widen(long address) {
        int slot = (int) (address / strideBytes % cachedAddresses.length);
        long offset = (long) slot * values.length * Float.BYTES;
        if (cachedAddresses[slot] != address) {
            if (elementBytes == Short.BYTES) {
                MemorySegment.copy(AddressSpace.ALL, SHORT, address, halves, 0, halves.length);
                for (int i = 0; i < values.length; i++) {
                    values[i] = Float.float16ToFloat(halves[i]);
                }
            } else {
                MemorySegment.copy(AddressSpace.ALL, ValueLayout.JAVA_BYTE, address, bytes, 0, bytes.length);
                for (int i = 0; i < values.length; i++) {
                    values[i] = Byte.toUnsignedInt(bytes[i]);
                }
            }
            MemorySegment.copy(values, 0, cache, NodeFiles.FLOAT, offset, values.length);
            cachedAddresses[slot] = address;
        }
        return cache.address() + offset;
    }
}
