package io.grape.raft.journal.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * CRC32C over a salt, the frame length and the record checksums of a frame, in order.
 *
 * <p>Each record checksum covers the record and its length, so the digest covers all record bytes without rereading
 * them. Not thread-safe; does not allocate after construction.
 */
final class FrameDigest {
    private static final int PIECE_BYTES = 4096;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES).order(LITTLE_ENDIAN);
    private int used;

    /** Starts a new digest from the segment's salt and the frame's declared length. */
    @HotPath
    void begin(int salt, int frameLength) {
        crc.reset();
        piece.putInt(0, salt);
        piece.putInt(Integer.BYTES, frameLength);
        used = 2 * Integer.BYTES;
    }

    /** Adds the checksum of the next record, starting with the batch header. */
    @HotPath
    void add(int recordCrc) {
        if (used == PIECE_BYTES) {
            take();
        }
        piece.putInt(used, recordCrc);
        used += Integer.BYTES;
    }

    /** Returns the digest of the checksums added since {@link #begin}. */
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
