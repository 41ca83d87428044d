package io.grape.platform.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system operations used by the journal. Tests and the simulator supply implementations that inject faults.
 *
 * <p>Implementations must be thread-safe.
 */
public interface FileOps {
    /** Durably creates a directory and any missing parents. Does nothing if the directory exists. */
    void createDirectories(Path directory) throws IOException;

    /** Returns the files in a directory whose names end with {@code suffix}, sorted by name. */
    List<Path> list(Path directory, String suffix) throws IOException;

    /** Creates and opens an empty file. The file must not already exist. */
    JournalFile create(Path path) throws IOException;

    /** Opens an existing file for reading, and for writing unless {@code readOnly}. */
    JournalFile open(Path path, boolean readOnly) throws IOException;

    /** Removes a file. */
    void delete(Path path) throws IOException;

    /** Makes a directory's entries durable. */
    void syncDirectory(Path directory) throws IOException;

    /** Returns the free space available to this process on the directory's volume. */
    long usableBytes(Path directory) throws IOException;
}
