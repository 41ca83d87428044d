package io.grape.store.checkpoint;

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
final class FullDisk implements CheckpointFiles {
    private final CheckpointFiles platform = new PlatformCheckpointFiles();
    private long room;
    private long refused;
    private final Map<Path, Long> unforced = new HashMap<>();
    private long mostUnforcedBytes;
    private volatile boolean refusesForces;

    /** @param writes number of writes that succeed */
    FullDisk(long writes) {
        room = writes;
    }

    /** Sets the number of further writes that succeed. */
    synchronized void room(long writes) {
        room = writes;
    }

    synchronized long refused() {
        return refused;
    }

    /** Makes syncs fail, as on a file system with delayed allocation. */
    void refuseForces() {
        refusesForces = true;
    }

    /** Returns the peak size of the blocks written but not yet synced. */
    synchronized long mostUnforcedBytes() {
        return mostUnforcedBytes;
    }

    private synchronized void countWritten(Path file, long bytes) {
        unforced.merge(file, bytes, Long::sum);
        mostUnforcedBytes =
                Math.max(mostUnforcedBytes, unforced.values().stream().reduce(0L, Long::sum));
    }

    private synchronized boolean takesRoom() {
        boolean is = room > 0;
        room = Math.max(0, room - 1);
        refused += is ? 0 : 1;
        return is;
    }

    private static IOException full() {
        return new IOException("No space left on device");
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
        if (!takesRoom()) {
            platform.write(file, Arrays.copyOf(bytes, bytes.length / 2));
            throw full();
        }
        platform.write(file, bytes);
    }

    @Override
    public void makeDirectories(Path directory) throws IOException {
        platform.makeDirectories(directory);
    }

    @Override
    public void writeAt(Path file, ByteBuffer bytes, long position) throws IOException {
        if (!takesRoom()) {
            platform.writeAt(file, bytes.duplicate().limit(bytes.position() + bytes.remaining() / 2), position);
            throw full();
        }
        countWritten(file, bytes.remaining());
        platform.writeAt(file, bytes, position);
    }

    @Override
    public void forceStore(StoreImage image) {
        platform.forceStore(image);
    }

    @Override
    public synchronized void force(Path file) throws IOException {
        if (refusesForces) {
            throw full();
        }
        unforced.remove(file);
        platform.force(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        platform.rename(from, to);
    }

    @Override
    public void forceDirectory(Path of) throws IOException {
        platform.forceDirectory(of);
    }

    @Override
    public void delete(Path path) throws IOException {
        platform.delete(path);
    }
}
