package io.grape.store.checkpoint;

import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system as checkpoints need it. Tests bring their own, to fail and to forget where real disks do. Any thread.
 */
interface CheckpointFiles {
    /** Returns the files of a directory whose names end so, sorted by name; none if there is no such directory. */
    List<Path> list(Path directory, String suffix) throws IOException;

    /**
     * Returns a file's bytes.
     *
     * @throws io.grape.vectors.model.VectorsException CORRUPT_FILE, naming file and offset, if the disk does not give them; IO_FAILED
     *     if it is something else, and nothing is known of the file
     */
    byte[] read(Path file) throws IOException;

    /** Makes a file, or replaces its bytes. */
    void write(Path file, byte[] bytes) throws IOException;

    /** Makes a directory and its parents; the names of new ones are durable. An existing one is fine. */
    void makeDirectories(Path directory) throws IOException;

    /** Writes all that remains of {@code bytes} at a position of a file, which is made if it is missing. */
    void writeAt(Path file, ByteBuffer bytes, long position) throws IOException;

    /**
     * Makes durable what a store's files hold now, and their names.
     *
     * @throws io.grape.vectors.model.VectorsException IO_FAILED: final, as nobody knows what the disk holds then
     */
    void forceStore(StoreImage image);

    /** Makes a file's bytes durable. */
    void force(Path file) throws IOException;

    /** Gives a file another name, in place of any file that has it. */
    void rename(Path from, Path to) throws IOException;

    /** Makes the names in a directory durable. */
    void forceDirectory(Path directory) throws IOException;

    /** Removes a file, or a directory with all that is in it. */
    void delete(Path path) throws IOException;
}
