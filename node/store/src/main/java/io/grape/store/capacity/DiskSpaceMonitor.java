package io.grape.store.capacity;

import io.grape.platform.HotPath;
import io.grape.platform.file.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Polls the free space on the volume that holds the stores. The journal cannot detect a full disk, because it
 * recycles segments instead of allocating new ones.
 *
 * <p>Run the agent on a thread that may block on file I/O. The accessors are thread-safe.
 */
public final class DiskSpaceMonitor implements Agent, DiskSpace {
    /** Always reports enough space. */
    public static final DiskSpaceMonitor UNLIMITED =
            new DiskSpaceMonitor(() -> Long.MAX_VALUE, () -> Long.MAX_VALUE, 0, () -> 0);

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Inodes that are kept for checkpoints, compaction and restart. */
    private static final long RESERVED_INODES = 256;

    private final LongSupplier freeSpaceProbe;
    private final LongSupplier freeInodesProbe;
    private final long reservedBytes;
    private final NanoClock clock;
    private final AtomicLong refusedCompactionBytes = new AtomicLong();
    private final AtomicLong wantedBytes = new AtomicLong();
    private volatile long historyBytes;
    private volatile Runnable historyReclaimer = () -> {};
    private volatile long lastPollNs;
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile long freeInodes = Long.MAX_VALUE;

    /**
     * Creates a monitor that assumes unlimited space until the first {@link #refresh}.
     *
     * @param freeSpaceProbe returns the volume's free bytes
     * @param freeInodesProbe returns the number of files that the volume can still hold
     * @param reservedBytes free space below which writes that add data are rejected
     */
    public DiskSpaceMonitor(
            LongSupplier freeSpaceProbe, LongSupplier freeInodesProbe, long reservedBytes, NanoClock clock) {
        this.freeSpaceProbe = freeSpaceProbe;
        this.freeInodesProbe = freeInodesProbe;
        this.reservedBytes = reservedBytes;
        this.clock = clock;
    }

    /** Reads the current free space. Thread-safe, but may block. */
    public void refresh() {
        lastPollNs = clock.nanoTime();
        freeBytes = freeSpaceProbe.getAsLong();
        freeInodes = freeInodesProbe.getAsLong();
    }

    @Override
    public int doWork() {
        if (clock.nanoTime() - lastPollNs >= POLL_INTERVAL_NS) {
            refresh();
        }
        return 0;
    }

    /**
     * Returns whether writes that need the bytes may be accepted. They may use half of the reserve, so that the threshold
     * is the same for small and large requests. The other half is for checkpoints, deletes and restart.
     */
    @HotPath
    public boolean fits(long bytes) {
        return freeBytes >= requiredBytes(bytes) && freeInodes >= RESERVED_INODES;
    }

    @HotPath
    private long requiredBytes(long bytes) {
        return Math.max(reservedBytes, reservedBytes / 2 + bytes);
    }

    /** Unless the bytes {@linkplain #fits fit}, asks history to make room for them, and returns whether it has any to give. */
    public boolean reclaim(long bytes) {
        boolean canHelp = historyBytes > 0 && !fits(bytes);
        if (canHelp) {
            requestFreeBytes(freeInodes < RESERVED_INODES ? Long.MAX_VALUE : requiredBytes(bytes));
        }
        return canHelp;
    }

    private void requestFreeBytes(long bytes) {
        if (wantedBytes.getAndAccumulate(bytes, Math::max) == 0) {
            historyReclaimer.run();
        }
    }

    /** Sets what makes history shrink in the background until {@link #takeWantedBytes} are free. */
    public void setHistoryReclaimer(Runnable reclaimer) {
        historyReclaimer = reclaimer;
    }

    /** Returns the most free space that was asked for since the previous call, or 0. */
    public long takeWantedBytes() {
        return wantedBytes.getAndSet(0);
    }

    /** Sets the space that history could give up. */
    public void setHistoryBytes(long bytes) {
        historyBytes = bytes;
    }

    /** Returns the space that history could give up. */
    public long historyBytes() {
        return historyBytes;
    }

    /** Returns whether a change of the used space by the bytes would reach the reserve even without history, or few inodes are left. */
    public boolean isNearReserve(long bytes) {
        return freeBytes < reservedBytes + bytes - historyBytes || freeInodes < 2 * RESERVED_INODES;
    }

    /** Returns whether the small files of an empty collection may be created. They may use half of the reserve. */
    public boolean fitsEmptyStore() {
        return freeBytes >= reservedBytes / 2 && freeInodes >= RESERVED_INODES;
    }

    /** Returns whether a compaction may write the bytes. It also runs below the threshold, because it frees space. */
    public boolean fitsCompaction(long bytes) {
        boolean fits = bytes <= 0 || freeBytes >= reservedBytes / 2 + bytes;
        if (!fits) {
            refusedCompactionBytes.set(bytes);
            if (freeBytes + historyBytes >= reservedBytes / 2 + bytes) {
                requestFreeBytes(reservedBytes / 2 + bytes);
            }
        }
        return fits;
    }

    /** Returns the size of the last compaction that did not fit since the previous call, or 0. */
    public long takeRefusedCompactionBytes() {
        return refusedCompactionBytes.getAndSet(0);
    }

    /** Completes an error message whose subject needs bytes that do not {@linkplain #fits fit}. */
    public String describeShortage(long bytes) {
        if (freeInodes < RESERVED_INODES) {
            return "needs " + RESERVED_INODES + " free inodes, but " + describe()
                    + "; delete some files or drop a collection";
        }
        return "needs " + requiredBytes(bytes) + " bytes of free disk space, but " + describe()
                + "; free some space or drop a collection";
    }

    /** States the free space and the threshold. */
    public String describe() {
        long inodes = freeInodes;
        if (inodes < RESERVED_INODES) {
            return "the node's volume has only " + inodes + " free inodes (see df -i)";
        }
        long free = freeBytes;
        return "the node has " + free + " bytes free (" + (free >> 20) + " MiB) and journal.min-free-mib is "
                + (reservedBytes >> 20);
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
    public long reservedBytes() {
        return reservedBytes;
    }

    @Override
    public String roleName() {
        return "disk-space";
    }
}
