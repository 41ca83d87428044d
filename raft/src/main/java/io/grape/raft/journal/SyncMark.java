package io.grape.raft.journal;

import io.grape.platform.file.IoErrors;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A position up to which a journal was once durable. It is kept outside the segments, which cannot show that their last
 * frame is corrupt rather than torn, or that their last file is missing.
 *
 * <pre>
 * File "synced" v1, little-endian
 * offset  size  field
 *      0     8  magic "GRAPESY1"
 *      8     8  position
 *     16     4  journal salt
 *     20     4  CRC32C of the preceding bytes
 * </pre>
 *
 * <p>The file is overwritten after each sync, and is never synced itself: every earlier value is still true, and an
 * invalid file is ignored.
 *
 * @param position journal position before which every byte has been synced
 * @param journalSalt the journal's checksum salt, with which a segment can be read without its header
 */
public record SyncMark(long position, int journalSalt) {
    static final String FILE = "synced";

    private static final Logger LOG = LoggerFactory.getLogger(SyncMark.class);
    private static final long MAGIC = 0x3159534550415247L;
    private static final int POSITION_OFFSET = 8;
    private static final int SALT_OFFSET = 16;
    private static final int CRC_OFFSET = 20;
    private static final int BYTES = 24;

    /** Returns the mark in a journal directory, unless it is missing or invalid. */
    public static Optional<SyncMark> read(Path directory) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(FILE))).order(ByteOrder.LITTLE_ENDIAN);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
        boolean isValid = bytes.capacity() >= BYTES
                && bytes.getLong(0) == MAGIC
                && bytes.getInt(CRC_OFFSET) == checksum(new CRC32C(), bytes);
        return isValid
                ? Optional.of(new SyncMark(bytes.getLong(POSITION_OFFSET), bytes.getInt(SALT_OFFSET)))
                : Optional.empty();
    }

    private static int checksum(CRC32C crc, ByteBuffer bytes) {
        crc.reset();
        crc.update(bytes.array(), bytes.arrayOffset(), CRC_OFFSET);
        return (int) crc.getValue();
    }

    /** Overwrites the mark without allocating. Confined to the thread that syncs the journal. */
    static final class Writer implements AutoCloseable {
        private final ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        private final CRC32C crc = new CRC32C();
        private final Path path;

        /** Unlike a channel, it stays open when the sync thread is interrupted. */
        private @Nullable RandomAccessFile file;

        private boolean isFailing;

        Writer(Path directory, int journalSalt) {
            path = directory.resolve(FILE);
            bytes.putLong(0, MAGIC).putInt(SALT_OFFSET, journalSalt);
        }

        /** Records a position. After a failure, such as a full disk, the next call tries again. */
        void write(long position) {
            bytes.putLong(POSITION_OFFSET, position).putInt(CRC_OFFSET, checksum(crc, bytes));
            try {
                if (file == null) {
                    file = new RandomAccessFile(path.toFile(), "rw");
                }
                file.seek(0);
                file.write(bytes.array());
                isFailing = false;
            } catch (IOException e) {
                if (!isFailing) {
                    LOG.warn("Cannot record the synced position: file={} reason={}", path, IoErrors.reason(e));
                }
                isFailing = true;
            }
        }

        @Override
        public void close() throws IOException {
            if (file != null) {
                file.close();
            }
        }
    }
}
