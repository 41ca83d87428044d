package io.grape.transport.driver;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;

/**
 * A file lock that marks a driver's directory as in use. Unlike a process id it is valid across namespaces, and unlike a
 * heartbeat it lasts while the process is paused. Thread-safe.
 *
 * <p>Closing any descriptor of a file releases the process's {@code fcntl} locks on it, so the owning process must never
 * open the lock file again. A guard file is therefore tested first, whose lock the JVM tracks by itself.
 */
final class DriverLock implements AutoCloseable {
    private static final String FILE = "driver.lock";
    private static final String GUARD = "driver.lock.guard";

    /** The state of a directory's lock. */
    enum State {
        HELD,
        /** The driver's process has exited. */
        RELEASED,
        /** The driver is starting, or Grape did not launch it, or the directory is being deleted. */
        ABSENT
    }

    private final FileChannel guard;
    private final FileChannel file;

    private DriverLock(FileChannel guard, FileChannel file) {
        this.guard = guard;
        this.file = file;
    }

    /** Locks the directory of a driver that has been launched. Aeron would delete a lock that was taken earlier. */
    static DriverLock acquire(Path directory) throws IOException {
        FileChannel guard = createLocked(directory, GUARD);
        try {
            return new DriverLock(guard, createLocked(directory, FILE));
        } catch (IOException e) {
            guard.close();
            throw e;
        }
    }

    /** The file receives its name last, so that no process finds it unlocked. */
    private static FileChannel createLocked(Path directory, String name) throws IOException {
        Path temporary = directory.resolve(name + ".tmp");
        FileChannel channel = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            channel.lock();
            Files.move(temporary, directory.resolve(name));
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Tests a directory without modifying it. Synchronized, because one test would look like an owner to another. */
    static synchronized State stateOf(Path directory) throws IOException {
        try {
            boolean isHeld = isLocked(directory.resolve(GUARD)) || isLocked(directory.resolve(FILE));
            return isHeld ? State.HELD : State.RELEASED;
        } catch (NoSuchFileException e) {
            return State.ABSENT;
        }
    }

    private static boolean isLocked(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(file, guard);
    }
}
