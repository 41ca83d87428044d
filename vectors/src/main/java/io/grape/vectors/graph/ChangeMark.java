package io.grape.vectors.graph;

import io.grape.platform.file.DurableFile;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An empty marker file indicating that neighbor lists may have changed since the last checkpoint. It is made durable
 * before the first change.
 *
 * <p>Lists are updated in place, so after a crash they can be newer than the checkpoint, and after a power failure
 * they can be a mix of old and new pages. If the marker is absent, the lists match the checkpoint. Thread-safe.
 */
final class ChangeMark {
    static final String NAME = "graph.changed";

    private final Path directory;
    private final Path file;
    private boolean set;
    private boolean changed;
    private int atWork;

    ChangeMark(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    /** Returns whether a previous process left the marker. If so, it remains until the next checkpoint. */
    synchronized boolean restore() {
        set = Files.exists(file);
        return set;
    }

    /**
     * Marks the graph dirty before an update. Must be paired with {@link #end}.
     *
     * @throws VectorsException with {@code DISK_FULL} or {@code IO_FAILED}, in which case the caller must neither
     *     modify a list nor call {@link #end}
     */
    synchronized void begin() {
        if (!set) {
            make();
            set = true;
        }
        changed = true;
        atWork++;
    }

    /** Ends an update started by {@link #begin}. */
    synchronized void end() {
        atWork--;
    }

    private void make() {
        try {
            Files.newByteChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
        } catch (IOException e) {
            throw new VectorsException(Reason.DISK_FULL, "cannot create " + file + "; the disk may be full", e);
        }
        try {
            DurableFile.forceDirectory(directory);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot sync directory " + directory, e);
        }
    }

    /** Records the start of a checkpoint. Updates still in progress keep the graph dirty. */
    synchronized void cut() {
        changed = atWork > 0;
    }

    /**
     * Deletes the marker if no list has changed since the now durable checkpoint started. The deletion need not be
     * synced.
     *
     * @throws VectorsException with {@code IO_FAILED} if the file cannot be deleted
     */
    synchronized void reached() {
        if (set && !changed) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw new VectorsException(Reason.IO_FAILED, "cannot delete " + file, e);
            }
            set = false;
        }
    }

    /** Returns whether the marker file exists. */
    synchronized boolean isSet() {
        return set;
    }
}
