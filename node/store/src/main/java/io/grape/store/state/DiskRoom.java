package io.grape.store.state;

import io.grape.platform.HotPath;
import io.grape.platform.file.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * What the volume of the stores has left, as of a moment ago. The journal cannot say: it uses its segments again, and never asks for room while
 * the stores beside it take the last (docs/adr/0097).
 *
 * <p>Threads: one that may wait for the file system runs the agent; any may ask.
 */
public final class DiskRoom implements Agent, DiskSpace {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier volume;
    private final long keptBytes;
    private final NanoClock clock;
    private long lookedNs;
    private volatile long freeBytes = Long.MAX_VALUE;

    /**
     * Takes the volume for empty until the first {@link #look}.
     *
     * @param volume    asks for its free bytes
     * @param keptBytes stay free of points and graphs: for checkpoints, deletes and the next start
     */
    public DiskRoom(LongSupplier volume, long keptBytes, NanoClock clock) {
        this.volume = volume;
        this.keptBytes = keptBytes;
        this.clock = clock;
    }

    /** Returns one that refuses nothing. */
    static DiskRoom unlimited() {
        return new DiskRoom(() -> Long.MAX_VALUE, 0, () -> 0);
    }

    /** Asks the volume. Before the agent runs, or on its thread. */
    public void look() {
        lookedNs = clock.nanoTime();
        freeBytes = volume.getAsLong();
    }

    @Override
    public int doWork() {
        if (clock.nanoTime() - lookedNs >= LOOK_NS) {
            look();
        }
        return 0;
    }

    /** Returns whether so many bytes more leave what is kept. */
    @HotPath
    public boolean fits(long bytes) {
        return freeBytes - keptBytes >= bytes;
    }

    /** Returns what was free at the last look. */
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }

    @Override
    public long keptBytes() {
        return keptBytes;
    }

    @Override
    public String roleName() {
        return "disk-room";
    }
}
