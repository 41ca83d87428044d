package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.segment.Segment;
import io.grape.vectors.segment.SegmentLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Hashes the id, version and vector bytes of a row. The store's state hash is the sum of the hashes of its live rows,
 * so it is order-independent and a deleted row can be subtracted. The finalizer is from SplitMix64 (Steele, Lea and
 * Flood, OOPSLA 2014).
 */
final class RowHash {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private RowHash() {}

    /**
     * Hashes a stored row, reading its zero-padded vector eight bytes at a time. The stride is a multiple of 64
     * bytes.
     */
    @HotPath
    static long of(Segment segment, int row) {
        long hash = mix(segment.idHigh(row) + GOLDEN_GAMMA);
        hash = mix(hash ^ segment.idLow(row));
        hash = mix(hash ^ segment.version(row));
        MemorySegment memory = segment.memory();
        long position = segment.vectorOffset(row);
        long end = position + segment.layout().strideBytes();
        for (; position < end; position += Long.BYTES) {
            hash = step(hash, memory.get(LONG, position));
        }
        return mix(hash);
    }

    /**
     * Computes the same hash from the source buffer, which avoids reading a newly written row back from the mapped
     * file.
     */
    @HotPath
    static long of(long idHigh, long idLow, long version, DirectBuffer vector, int offset, SegmentLayout layout) {
        long hash = mix(idHigh + GOLDEN_GAMMA);
        hash = mix(hash ^ idLow);
        hash = mix(hash ^ version);
        int end = offset + layout.dimension() * Float.BYTES;
        int position = offset;
        for (; position + Long.BYTES <= end; position += Long.BYTES) {
            hash = step(hash, vector.getLong(position, ByteOrder.LITTLE_ENDIAN));
        }
        int padding = layout.strideBytes() - (position - offset);
        if (position < end) {
            hash = step(hash, vector.getInt(position, ByteOrder.LITTLE_ENDIAN) & 0xFFFF_FFFFL);
            padding -= Long.BYTES;
        }
        for (; padding > 0; padding -= Long.BYTES) {
            hash = step(hash, 0);
        }
        return mix(hash);
    }

    private static long step(long hash, long word) {
        return Long.rotateLeft(hash ^ word * GOLDEN_GAMMA, 29) * 0xBF58476D1CE4E5B9L + GOLDEN_GAMMA;
    }

    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
