package io.grape.durability.replica;

import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates a disk that fills up after a given number of writes. Later writes store half their data and then fail.
 * Also tracks unsynced bytes.
 */
public final class FullDisk implements CheckpointFiles {
    private final CheckpointFiles delegate = new PlatformCheckpointFiles();
    private long remainingWrites;
    private long rejectedWrites;
    private final Map<Path, Long> unsynced = new HashMap<>();
    private long maxUnsyncedBytes;
    private volatile boolean syncsFail;

    /** @param writes number of writes that succeed */
    public FullDisk(long writes) {
        remainingWrites = writes;
    }

    /** Sets the number of further writes that succeed. */
    synchronized void allowWrites(long writes) {
        remainingWrites = writes;
    }

    synchronized long rejectedWrites() {
        return rejectedWrites;
    }

    /** Makes syncs fail, as on a file system with delayed allocation. */
    public void failSyncs() {
        syncsFail = true;
    }

    /** Returns the peak size of the blocks written but not yet synced. */
    public synchronized long maxUnsyncedBytes() {
        return maxUnsyncedBytes;
    }

    private synchronized void countWritten(Path file, long bytes) {
        unsynced.merge(file, bytes, Long::sum);
        maxUnsyncedBytes = Math.max(maxUnsyncedBytes, unsynced.values().stream().reduce(0L, Long::sum));
    }

    private synchronized boolean tryConsumeWrite() {
        boolean allowed = remainingWrites > 0;
        remainingWrites = Math.max(0, remainingWrites - 1);
        rejectedWrites += allowed ? 0 : 1;
        return allowed;
    }

    private static IOException diskFull() {
        return new IOException("No space left on device");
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
        if (!tryConsumeWrite()) {
            delegate.write(file, Arrays.copyOf(bytes, bytes.length / 2));
            throw diskFull();
        }
        delegate.write(file, bytes);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        delegate.createDirectories(directory);
    }

    @Override
    public void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        if (!tryConsumeWrite()) {
            delegate.writeAt(file, bytes.duplicate().limit(bytes.position() + bytes.remaining() / 2), position);
            throw diskFull();
        }
        countWritten(file, bytes.remaining());
        delegate.writeAt(file, bytes, position);
    }

    @Override
    public void syncStore(StoreImage image) {
        delegate.syncStore(image);
    }

    @Override
    public synchronized void sync(Path file) throws IOException {
        if (syncsFail) {
            throw diskFull();
        }
        unsynced.remove(file);
        delegate.sync(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        delegate.rename(from, to);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        delegate.syncDirectory(directory);
    }

    @Override
    public void delete(Path path) throws IOException {
        delegate.delete(path);
    }
}
