package io.grape.raft.journal.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * CRC32C over a salt, a length and the checksums of a frame's records, in their order.
 *
 * <p>Each checksum covers its record, its length included, so the digest covers every byte of the records without reading one of
 * them again. Not thread-safe; allocates nothing after construction.
 */
final class FrameDigest {
    private static final int PIECE_BYTES = 4096;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES).order(LITTLE_ENDIAN);
    private int used;

    /** Begins a frame: generation of its segment, and the length that it claims for itself. */
    @HotPath
    void begin(int salt, int frameLength) {
        crc.reset();
        piece.putInt(0, salt);
        piece.putInt(Integer.BYTES, frameLength);
        used = 2 * Integer.BYTES;
    }

    /** Adds the checksum of the next record; the first is that of the batch's header. */
    @HotPath
    void add(int recordCrc) {
        if (used == PIECE_BYTES) {
            take();
        }
        piece.putInt(used, recordCrc);
        used += Integer.BYTES;
    }

    /** Returns the digest of what was added since {@link #begin}. */
    @HotPath
    int value() {
        take();
        return (int) crc.getValue();
    }

    @HotPath
    private void take() {
        piece.limit(used).position(0);
        crc.update(piece);
        piece.clear();
        used = 0;
    }
}
