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
 * Polls the free space on the volume that holds the stores. The journal cannot detect a full disk, because it
 * recycles segments instead of allocating new ones.
 *
 * <p>Run the agent on a thread that may block on file I/O. The accessors are thread-safe.
 */
public final class DiskRoom implements Agent, DiskSpace {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier volume;
    private final long keptBytes;
    private final NanoClock clock;
    private long lookedNs;
    private volatile long freeBytes = Long.MAX_VALUE;

    /**
     * Creates a monitor that assumes unlimited space until the first {@link #look}.
     *
     * @param volume returns the volume's free bytes
     * @param keptBytes space reserved for checkpoints, deletes and restart, which points and indexes may not use
     */
    public DiskRoom(LongSupplier volume, long keptBytes, NanoClock clock) {
        this.volume = volume;
        this.keptBytes = keptBytes;
        this.clock = clock;
    }

    /** Returns a monitor that always reports enough space. */
    static DiskRoom unlimited() {
        return new DiskRoom(() -> Long.MAX_VALUE, 0, () -> 0);
    }

    /** Reads the current free space. Call before the agent starts or on its thread. */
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

    /** Returns whether the additional bytes fit without using the reserve. */
    @HotPath
    public boolean fits(long bytes) {
        return freeBytes - keptBytes >= bytes;
    }

    /** Returns the free space at the last poll. */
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
        return "disk-space";
    }
}
