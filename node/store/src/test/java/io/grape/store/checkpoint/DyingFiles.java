package io.grape.store.checkpoint;

import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A file system that simulates a crash after a given number of modifying or syncing operations. */
final class DyingFiles implements CheckpointFiles {
    private final CheckpointFiles platform = new PlatformCheckpointFiles();
    private final Thread test = Thread.currentThread();
    private int left;

    /** @param operations number of operations that succeed; only those on the test thread count */
    DyingFiles(int operations) {
        left = operations;
    }

    private void step() {
        if (Thread.currentThread() == test && left-- == 0) {
            throw new Died(CheckpointStep.CAPTURED);
        }
    }

    @Override
    public List<Path> list(Path directory, String suffix) throws IOException {
        return platform.list(directory, suffix);
    }

    @Override
    public byte[] read(Path file) throws IOException {
        return platform.read(file);
    }

    @Override
    public void write(Path file, byte[] bytes) throws IOException {
        step();
        platform.write(file, bytes);
    }

    @Override
    public void makeDirectories(Path directory) throws IOException {
        step();
        platform.makeDirectories(directory);
    }

    @Override
    public void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        step();
        platform.writeAt(file, bytes, position);
    }

    @Override
    public void forceStore(StoreImage image) {
        step();
        platform.forceStore(image);
    }

    @Override
    public void force(Path file) throws IOException {
        step();
        platform.force(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        step();
        platform.rename(from, to);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        step();
        platform.forceDirectory(directory);
    }

    @Override
    public void delete(Path path) throws IOException {
        step();
        platform.delete(path);
    }
}
