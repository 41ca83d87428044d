package io.grape.raft.journal.record;

import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies single records in a mapping that several threads share. It computes the checksum of
 * {@link io.grape.platform.SaltedCrc} from a private copy, because that class moves the position of its source.
 *
 * <p>Not thread-safe. Does not allocate after construction.
 */
public final class RecordVerifier {
    private static final int CHUNK_BYTES = 2048;

    private final CRC32C crc = new CRC32C();
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private final UnsafeBuffer seed = new UnsafeBuffer(chunk);

    /** Returns whether the record at an offset has the expected length, in bytes without padding, and a valid checksum. */
    @HotPath
    public boolean isIntact(DirectBuffer segment, int record, int length, int salt) {
        crc.reset();
        for (int done = 0; done < length; done += CHUNK_BYTES) {
            int bytes = Math.min(CHUNK_BYTES, length - done);
            segment.getBytes(record + done, chunk, 0, bytes);
            if (done == 0) {
                // The checksum covers the salt and the length in place of the first two fields.
                seed.putInt(0, salt, ByteOrder.LITTLE_ENDIAN);
                seed.putInt(Integer.BYTES, length, ByteOrder.LITTLE_ENDIAN);
            }
            crc.update(chunk, 0, bytes);
        }
        return RecordDescriptor.length(segment, record) == length
                && RecordDescriptor.crc(segment, record) == (int) crc.getValue();
    }
}
