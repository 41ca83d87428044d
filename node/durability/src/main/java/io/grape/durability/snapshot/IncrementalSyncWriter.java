package io.grape.durability.snapshot;

import io.grape.common.FaultException;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Writes snapshot or checkpoint blocks and syncs them in small increments. Otherwise the kernel would accumulate
 * gigabytes of dirty pages, and their writeback would stall journal syncs on the same disk.
 *
 * <p>For durability, the caller must still sync the final blocks and the directory entries. Not thread-safe.
 */
final class IncrementalSyncWriter {
    /** Small enough to sync in one or two milliseconds. */
    static final int MAX_UNSYNCED_BYTES = 2 << 20;

    private final CheckpointFiles files;
    private final Set<Path> unsyncedFiles = new LinkedHashSet<>();
    private long unsyncedBytes;

    IncrementalSyncWriter(CheckpointFiles files) {
        this.files = files;
    }

    /**
     * Writes like {@link CheckpointFiles#writeAt}, and syncs if enough data is pending.
     *
     * @throws IOException if the write fails, for example on a full disk; it may be retried
     * @throws FaultException with {@code IO_FAILURE} if a sync fails. This is fatal, because the kernel reports the
     *     error only once and a later sync would succeed despite the lost data
     */
    void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        int length = bytes.remaining();
        files.writeAt(file, bytes, position);
        unsyncedFiles.add(file);
        unsyncedBytes += length;
        if (unsyncedBytes >= MAX_UNSYNCED_BYTES) {
            for (Path written : unsyncedFiles) {
                sync(written);
            }
            unsyncedFiles.clear();
            unsyncedBytes = 0;
        }
    }

    private void sync(Path file) throws NoSuchFileException {
        try {
            files.sync(file);
        } catch (NoSuchFileException removed) {
            // Not a disk failure: a newer checkpoint deleted the obsolete snapshot.
            throw removed;
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot sync " + file, ex);
        }
    }
}
