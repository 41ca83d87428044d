package io.grape.shards.migration;

import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Incrementally computes an order-independent digest as rows are added and removed.
 *
 * <p>Each half of a row's hash chains the SplitMix64 finalizer (Steele, Lea and Flood, 2014) over the row's 8-byte
 * words and field lengths, with its own seed and constant. The hash detects loss and corruption but is not
 * cryptographic.
 *
 * <p>Not thread-safe. Only {@link #digest} allocates.
 */
public final class RowDigest {
    private static final long HIGH_SEED = 0x6A09_E667_F3BC_C908L;
    private static final long LOW_SEED = 0xBB67_AE85_84CA_A73BL;
    private static final long HIGH_STEP = 0x9E37_79B9_7F4A_7C15L;
    private static final long LOW_STEP = 0xD1B5_4A32_D192_ED03L;

    private long rows;
    private long high;
    private long low;
    private long rowHigh;
    private long rowLow;

    /** Starts a row. Call {@link #update} and {@link #add} next. */
    @HotPath
    public RowDigest beginRow(int collectionId, long idHigh, long idLow, long version) {
        rowHigh = HIGH_SEED;
        rowLow = LOW_SEED;
        mixWord(collectionId);
        mixWord(idHigh);
        mixWord(idLow);
        mixWord(version);
        return this;
    }

    /** Hashes one field of the current row. Pass the vector first, then the payload. */
    @HotPath
    public RowDigest update(DirectBuffer buffer, int offset, int length) {
        int position = offset;
        int end = offset + length;
        for (; position <= end - Long.BYTES; position += Long.BYTES) {
            mixWord(buffer.getLong(position, ByteOrder.LITTLE_ENDIAN));
        }
        long trailingBytes = 0;
        for (int shift = 0; position < end; position++, shift += Byte.SIZE) {
            trailingBytes |= (buffer.getByte(position) & 0xFFL) << shift;
        }
        mixWord(trailingBytes);
        mixWord(length);
        return this;
    }

    /** Hashes one numeric field of the current row. */
    @HotPath
    public RowDigest update(long value) {
        mixWord(value);
        return this;
    }

    /** Adds the current row to the digest. */
    @HotPath
    public void add() {
        rows++;
        high += rowHigh;
        low += rowLow;
    }

    /** Returns the digest of the accumulated rows. */
    public ContentDigest digest() {
        return new ContentDigest(rows, high, low);
    }

    @HotPath
    private void mixWord(long value) {
        rowHigh = mix((rowHigh ^ value) + HIGH_STEP);
        rowLow = mix((rowLow + Long.rotateLeft(value, 29)) * LOW_STEP + 1);
    }

    @HotPath
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return z ^ (z >>> 31);
    }
}
