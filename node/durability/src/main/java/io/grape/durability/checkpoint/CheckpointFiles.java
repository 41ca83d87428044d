package io.grape.durability.checkpoint;

import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system operations used by checkpoints, abstracted so that tests can inject faults. Implementations must be
 * thread-safe.
 */
public interface CheckpointFiles {
    /**
     * Returns the files with the given suffix, sorted by name. Returns an empty list if the directory does not exist.
     */
    List<Path> list(Path directory, String suffix) throws IOException;

    /**
     * Reads an entire file.
     *
     * @throws io.grape.vectors.model.VectorsException with {@code CORRUPT_FILE} on a media error, or
     *     {@code IO_FAILED} on other failures
     */
    byte[] read(Path file) throws IOException;

    /** Creates or overwrites a file. */
    void write(Path file, byte[] bytes) throws IOException;

    /** Durably creates a directory and its parents, unless they exist. */
    void createDirectories(Path directory) throws IOException;

    /** Writes the remaining bytes at a file position, creating the file if necessary. */
    void writeAt(Path file, ByteBuffer bytes, long position) throws IOException;

    /**
     * Syncs a store's files and their directory entries.
     *
     * @throws io.grape.vectors.model.VectorsException with {@code IO_FAILED}, which is fatal because the disk
     *     contents are then unknown
     */
    void syncStore(StoreImage image);

    /** Syncs a file's contents. */
    void sync(Path file) throws IOException;

    /** Atomically renames a file, replacing any existing target. */
    void rename(Path from, Path to) throws IOException;

    /** Syncs a directory's entries. */
    void syncDirectory(Path directory) throws IOException;

    /** Deletes a file or directory recursively. */
    void delete(Path path) throws IOException;
}
