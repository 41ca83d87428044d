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
    private static final int CHUNK_BYTES = 4096;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES).order(LITTLE_ENDIAN);
    private int bufferedBytes;

    /** Starts a new digest from the segment's salt and the frame's declared length. */
    @HotPath
    void reset(int salt, int frameLength) {
        crc.reset();
        chunk.putInt(0, salt);
        chunk.putInt(Integer.BYTES, frameLength);
        bufferedBytes = 2 * Integer.BYTES;
    }

    /** Adds the checksum of the next record, starting with the batch header. */
    @HotPath
    void add(int recordCrc) {
        if (bufferedBytes == CHUNK_BYTES) {
            flushChunk();
        }
        chunk.putInt(bufferedBytes, recordCrc);
        bufferedBytes += Integer.BYTES;
    }

    /** Returns the digest of the checksums added since {@link #reset}. */
    @HotPath
    int value() {
        flushChunk();
        return (int) crc.getValue();
    }

    @HotPath
    private void flushChunk() {
        chunk.limit(bufferedBytes).position(0);
        crc.update(chunk);
        chunk.clear();
        bufferedBytes = 0;
    }
}
