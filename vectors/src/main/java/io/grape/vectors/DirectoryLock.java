package io.grape.vectors;

import io.grape.platform.file.LockFile;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An exclusive lock on a store directory. Prevents a second store, in this or another process, from opening it. */
final class DirectoryLock implements AutoCloseable {
    private final Path directory;
    private final LockFile file;

    private DirectoryLock(Path directory, LockFile file) {
        this.directory = directory;
        this.file = file;
    }

    static DirectoryLock acquire(Path directory) {
        try {
            Files.createDirectories(directory);
            LockFile file = LockFile.tryAcquire(directory, "lock");
            if (file != null) {
                return new DirectoryLock(directory, file);
            }
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot lock " + directory, e);
        }
        throw new VectorsException(Reason.STORE_LOCKED, "directory " + directory + " is in use by another store");
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot unlock " + directory, e);
        }
    }
}
