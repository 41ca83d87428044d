package io.grape.vectors.graph;

import io.grape.platform.file.DurableFile;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Says on disk that lists may have changed since the last checkpoint: an empty file, which is durable before the first of them does.
 *
 * <p>Lists are changed in place, so after a death they are as they were then, or, where the machine died, older in places; the checkpoint
 * tells nothing of that. Where the file is missing they are what the checkpoint saw. Any thread.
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

    /** Whether an earlier process left it; it stays then until a checkpoint. */
    synchronized boolean restore() {
        set = Files.exists(file);
        return set;
    }

    /**
     * Somebody is about to change lists, and will call {@link #end}.
     *
     * @throws VectorsException DISK_FULL, IO_FAILED; no list may be changed then, nor {@link #end} called
     */
    synchronized void begin() {
        if (!set) {
            make();
            set = true;
        }
        changed = true;
        atWork++;
    }

    /** Ends what {@link #begin} began. */
    synchronized void end() {
        atWork--;
    }

    private void make() {
        try {
            Files.newByteChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
        } catch (IOException e) {
            throw new VectorsException(Reason.DISK_FULL, "cannot create " + file + ": disk full?", e);
        }
        try {
            DurableFile.forceDirectory(directory);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot force " + directory, e);
        }
    }

    /** A checkpoint begins, of the lists as they are. */
    synchronized void cut() {
        changed = atWork > 0;
    }

    /**
     * The checkpoint is durable: if no list has changed since it began, there is nothing to say. That the file is gone need not be durable.
     *
     * @throws VectorsException IO_FAILED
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

    /** Whether it is on disk. */
    synchronized boolean isSet() {
        return set;
    }
}
