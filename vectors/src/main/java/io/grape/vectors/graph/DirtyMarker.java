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
final class DirtyMarker {
    static final String FILE_NAME = "graph.changed";

    private final Path directory;
    private final Path file;
    private boolean present;
    private boolean modifiedSinceCheckpoint;
    private int activeWriters;

    DirtyMarker(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(FILE_NAME);
    }

    /** Returns whether a previous process left the marker. If so, it remains until the next checkpoint. */
    synchronized boolean restore() {
        present = Files.exists(file);
        return present;
    }

    /**
     * Marks the graph dirty before an update. Must be paired with {@link #endUpdate}.
     *
     * @throws VectorsException with {@code DISK_FULL} or {@code IO_FAILED}, in which case the caller must neither
     *     modify a list nor call {@link #endUpdate}
     */
    synchronized void beginUpdate() {
        if (!present) {
            createFile();
            present = true;
        }
        modifiedSinceCheckpoint = true;
        activeWriters++;
    }

    /** Ends an update started by {@link #beginUpdate}. */
    synchronized void endUpdate() {
        activeWriters--;
    }

    private void createFile() {
        try {
            Files.newByteChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
        } catch (IOException e) {
            throw new VectorsException(Reason.DISK_FULL, "cannot create " + file + "; the disk may be full", e);
        }
        try {
            DurableFile.syncDirectory(directory);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot sync directory " + directory, e);
        }
    }

    /** Records the start of a checkpoint. Updates still in progress keep the graph dirty. */
    synchronized void onCheckpointStart() {
        modifiedSinceCheckpoint = activeWriters > 0;
    }

    /**
     * Deletes the marker if no list has changed since the now durable checkpoint started. The deletion need not be
     * synced.
     *
     * @throws VectorsException with {@code IO_FAILED} if the file cannot be deleted
     */
    synchronized void onCheckpointComplete() {
        if (present && !modifiedSinceCheckpoint) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw new VectorsException(Reason.IO_FAILED, "cannot delete " + file, e);
            }
            present = false;
        }
    }

    /** Returns whether the marker file exists. */
    synchronized boolean isDirty() {
        return present;
    }
}
