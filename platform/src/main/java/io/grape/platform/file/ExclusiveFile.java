package io.grape.platform.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A file that one owner at a time holds, of all in this process and in others; the death of the process gives it back. Any thread.
 *
 * <p>Whoever closes a file gives up all locks that its process holds on it, through whatever channel (POSIX, fcntl). A second
 * attempt in the same process must therefore not open the file at all. What keeps it away is a second file, the guard, which is
 * asked first: the JVM knows that this process holds it, even when the system has forgotten.
 */
public final class ExclusiveFile implements Closeable {
    private final FileChannel guard;
    private final FileChannel file;

    private ExclusiveFile(FileChannel guard, FileChannel file) {
        this.guard = guard;
        this.file = file;
    }

    /** Returns the name of the guard of a file of that name. */
    public static String guardOf(String name) {
        return name + ".guard";
    }

    /**
     * Makes the file if it is not there, and takes it.
     *
     * @return null if another owner has it
     */
    public static @Nullable ExclusiveFile tryTake(Path directory, String name) throws IOException {
        FileChannel guard = tryLock(directory.resolve(guardOf(name)));
        if (guard == null) {
            return null;
        }
        FileChannel file = null;
        try {
            file = tryLock(directory.resolve(name));
        } finally {
            if (file == null) {
                guard.close();
            }
        }
        return file == null ? null : new ExclusiveFile(guard, file);
    }

    /** Returns the open file with a lock on it, or null. */
    private static @Nullable FileChannel tryLock(Path path) throws IOException {
        FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean isLocked = false;
        try {
            isLocked = channel.tryLock() != null;
        } catch (OverlappingFileLockException ofThisProcess) {
            isLocked = false;
        } finally {
            if (!isLocked) {
                channel.close();
            }
        }
        return isLocked ? channel : null;
    }

    /** Gives it back, the guard last. */
    @Override
    public void close() throws IOException {
        try (guard) {
            file.close();
        }
    }
}
