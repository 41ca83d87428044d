package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Writes the blocks of a snapshot or a backup, and sends them to the disk a few at a time. Left to itself the system gathers gigabytes and
 * writes them at once, and each force of a journal on that disk waits behind them (docs/adr/0103). It promises no durability: the last blocks,
 * and the names of the files, are the caller's to force.
 *
 * <p>One thread at a time.
 */
final class WriteBehind {
    /** What a disk takes a millisecond or two for. */
    static final int MOST_UNFORCED_BYTES = 2 << 20;

    private final CheckpointFiles files;
    private final Set<Path> unforced = new LinkedHashSet<>();
    private long unforcedBytes;

    WriteBehind(CheckpointFiles files) {
        this.files = files;
    }

    /**
     * As {@link CheckpointFiles#writeAt}.
     *
     * @throws IOException if the bytes cannot be written, as on a full disk; that may be tried again
     * @throws FaultException IO_FAILURE if a force failed. That is final: the system tells of it once, so a later force would succeed without the bytes
     */
    void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        int length = bytes.remaining();
        files.writeAt(file, bytes, position);
        unforced.add(file);
        unforcedBytes += length;
        if (unforcedBytes >= MOST_UNFORCED_BYTES) {
            for (Path written : unforced) {
                force(written);
            }
            unforced.clear();
            unforcedBytes = 0;
        }
    }

    private void force(Path file) throws NoSuchFileException {
        try {
            files.force(file);
        } catch (NoSuchFileException removed) {
            // A newer checkpoint takes away a snapshot that is no longer needed; nothing is wrong with the disk.
            throw removed;
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot force " + file, ex);
        }
    }
}
