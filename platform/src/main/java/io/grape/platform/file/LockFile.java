package io.grape.platform.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file lock that is exclusive both across processes and within this one. It is released if the process exits.
 * Thread-safe.
 *
 * <p>With POSIX {@code fcntl} locks, closing any descriptor of a file releases all of the process's locks on it. A
 * second attempt in the same process therefore must not open the file at all. To prevent that, a guard file is locked
 * first: the JVM still tracks the guard's lock even after the operating system has released it.
 */
public final class LockFile implements Closeable {
    /** Appended to the name of a lock to name its guard file. */
    public static final String GUARD_SUFFIX = ".guard";

    private final FileChannel guard;
    private final FileChannel file;

    private LockFile(FileChannel guard, FileChannel file) {
        this.guard = guard;
        this.file = file;
    }

    /**
     * Tries to acquire the lock, creating the file if necessary.
     *
     * @return the lock, or null if it is already held
     */
    public static @Nullable LockFile tryAcquire(Path directory, String name) throws IOException {
        FileChannel guard = tryLock(directory.resolve(name + GUARD_SUFFIX));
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
        return file == null ? null : new LockFile(guard, file);
    }

    /** Opens and locks a file. Returns null if it is already locked. */
    private static @Nullable FileChannel tryLock(Path path) throws IOException {
        FileChannel channel = FileChannel.open(
                path, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), DurableFile.PRIVATE_FILE);
        boolean isLocked = false;
        try {
            isLocked = channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            isLocked = false;
        } finally {
            if (!isLocked) {
                channel.close();
            }
        }
        return isLocked ? channel : null;
    }

    /** Releases the lock and then its guard. */
    @Override
    public void close() throws IOException {
        try (guard) {
            file.close();
        }
    }
}
