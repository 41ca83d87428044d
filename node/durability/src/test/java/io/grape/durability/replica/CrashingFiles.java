package io.grape.durability.replica;

import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A file system that simulates a crash after a given number of modifying or syncing operations. */
final class CrashingFiles implements CheckpointFiles {
    private final CheckpointFiles delegate = new PlatformCheckpointFiles();
    private final Thread testThread = Thread.currentThread();
    private int remainingOperations;

    /** @param operations number of operations that succeed; only those on the test thread count */
    CrashingFiles(int operations) {
        remainingOperations = operations;
    }

    private void maybeCrash() {
        if (Thread.currentThread() == testThread && remainingOperations-- == 0) {
            throw new SimulatedCrashException(CheckpointStep.CAPTURED);
        }
    }

    @Override
    public List<Path> list(Path directory, String suffix) throws IOException {
        return delegate.list(directory, suffix);
    }

    @Override
    public byte[] read(Path file) throws IOException {
        return delegate.read(file);
    }

    @Override
    public void write(Path file, byte[] bytes) throws IOException {
        maybeCrash();
        delegate.write(file, bytes);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        maybeCrash();
        delegate.createDirectories(directory);
    }

    @Override
    public void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        maybeCrash();
        delegate.writeAt(file, bytes, position);
    }

    @Override
    public void syncStore(StoreImage image) {
        maybeCrash();
        delegate.syncStore(image);
    }

    @Override
    public void sync(Path file) throws IOException {
        maybeCrash();
        delegate.sync(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        maybeCrash();
        delegate.rename(from, to);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        maybeCrash();
        delegate.syncDirectory(directory);
    }

    @Override
    public void delete(Path path) throws IOException {
        maybeCrash();
        delegate.delete(path);
    }
}
