package io.grape.store.history;

import io.grape.platform.CpuAffinity;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.config.NodeLimits;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the history of all replicas on a node within its time and space, and has the one thread that changes their archives.
 *
 * <p>History takes at most its share of the volume, and at most half of the space that it alone keeps from being free for writes. It therefore
 * shrinks to nothing as the disk fills. The collection with the most history loses its oldest part first, so that a busy one does not
 * displace that of the others. Thread-safe.
 */
public final class HistoryKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryKeeper.class);

    /** History is removed in about this many parts. */
    private static final int SEGMENTS = 8;

    private static final long MIN_SEGMENT_BYTES = 256 << 10;

    private final long retentionSeconds;
    private final long shareBytes;
    private final DiskSpaceMonitor disk;
    private final EpochClock localClock;
    private final ScheduledExecutorService thread;
    private final Set<ReplicaHistory> replicas = ConcurrentHashMap.newKeySet();
    private volatile long limitBytes;

    /** @param localClock the node's own wall clock, which removes nothing */
    public HistoryKeeper(
            long retentionSeconds, long shareBytes, DiskSpaceMonitor disk, EpochClock localClock, String threadName) {
        this.retentionSeconds = retentionSeconds;
        this.shareBytes = shareBytes;
        this.limitBytes = shareBytes;
        this.disk = disk;
        this.localClock = localClock;
        this.thread = Executors.newSingleThreadScheduledExecutor(CpuAffinity.unboundThreads(threadName));
    }

    /**
     * Starts removing history.
     *
     * @param reachedClock a time that has certainly passed, or 0 while none is known
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The task logs its failures.
    public void start(EpochClock reachedClock) {
        Runnable check = () -> logFailure(() -> {
            for (ReplicaHistory replica : replicas) {
                replica.expire(reachedClock.time() / 1000 - retentionSeconds);
            }
            makeRoom();
        });
        thread.scheduleWithFixedDelay(check, 0, 1, TimeUnit.SECONDS);
        disk.setHistoryReclaimer(() -> submit(this::makeRoom));
    }

    /** A step that changes files. */
    interface Step {
        void run() throws IOException;
    }

    /** Runs a step after those submitted earlier, unless the node is stopping. */
    void submit(Step step) {
        try {
            thread.execute(() -> logFailure(step));
        } catch (RejectedExecutionException stopping) {
            LOG.debug("History task skipped at shutdown");
        }
    }

    private static void logFailure(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException failure) {
            LOG.warn("Cannot remove old history, will retry", failure);
        }
    }

    /** Removes history until it is within its limit. Keeper thread only. */
    void makeRoom() throws IOException {
        long wantedBytes = disk.takeWantedBytes();
        long heldBytes = heldBytes();
        if (heldBytes > 0) {
            disk.refresh();
        }
        long freeBytes = Math.min(disk.freeBytes(), NodeLimits.UNLIMITED_BYTES) + heldBytes;
        limitBytes = Math.min(shareBytes, (freeBytes - disk.reservedBytes()) / 2);
        long allowedBytes = Math.max(0, Math.min(limitBytes, freeBytes - wantedBytes));
        if (heldBytes > allowedBytes) {
            while (heldBytes() > allowedBytes) {
                dropOldestPart();
            }
            disk.refresh();
            LOG.info("Oldest history removed for space: bytes={} limitBytes={}", heldBytes - heldBytes(), allowedBytes);
        }
        disk.setHistoryBytes(heldBytes());
    }

    private long heldBytes() {
        return replicas.stream().mapToLong(ReplicaHistory::removableBytes).sum();
    }

    private void dropOldestPart() throws IOException {
        Optional<CollectionArchive> largest = replicas.stream()
                .flatMap(replica -> replica.archives().stream())
                .filter(archive -> !archive.segments().isEmpty())
                .max(Comparator.comparingLong(CollectionArchive::bytes));
        if (largest.isPresent()) {
            largest.get().dropOldest(1);
        } else {
            Collections.max(replicas, Comparator.comparingLong(ReplicaHistory::removableBytes))
                    .dropOldestMarks();
        }
    }

    Set<ReplicaHistory> replicas() {
        return replicas;
    }

    boolean hasRoom() {
        return limitBytes >= MIN_SEGMENT_BYTES;
    }

    long retentionSeconds() {
        return retentionSeconds;
    }

    long segmentSeconds() {
        return Math.ceilDiv(retentionSeconds, SEGMENTS);
    }

    long segmentBytes() {
        return Math.max(MIN_SEGMENT_BYTES, limitBytes / SEGMENTS);
    }

    DiskSpaceMonitor disk() {
        return disk;
    }

    EpochClock localClock() {
        return localClock;
    }

    /** Stops the thread. Close the replicas first. */
    @Override
    public void close() {
        thread.close();
    }
}
