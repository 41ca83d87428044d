package io.grape.cluster.monitor;

import io.grape.platform.HotPath;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long a request that arrives at a random time would wait for this node's process or disk. It ignores queues,
 * which are longer on a leader, so that the result can be compared between nodes with different roles and loads.
 *
 * <p>The mean wait is the time average of the age of the current stall. A stall of length {@code t} contributes
 * {@code t²/2}, as in the mean residual time of a renewal process (Kleinrock, "Queueing Systems", volume 1, section 5.2).
 *
 * <p>Confined to the ingress thread. Does not allocate.
 */
public final class WaitSampler {
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The ingress thread of a node with peers parks for at most 100 ms, so a longer gap is a pause. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(130);

    private final List<SyncProgress> journals;
    private long intervalStartNs;
    private long lastSampleNs;
    private double pauseArea;
    private double syncArea;
    private boolean isDiskWorse;

    /** Tracks how long one journal has been waiting for its current sync. */
    public static final class SyncProgress {
        private final LongSupplier writtenPosition;
        private final LongSupplier durablePosition;
        private long lastDurable;
        private boolean wasWaiting;
        private long ageNs;

        /** Both suppliers must be thread-safe. */
        public SyncProgress(LongSupplier writtenPosition, LongSupplier durablePosition) {
            this.writtenPosition = writtenPosition;
            this.durablePosition = durablePosition;
        }

        @HotPath
        private long advance(long elapsedNs) {
            long durable = durablePosition.getAsLong();
            ageNs = wasWaiting && durable == lastDurable ? ageNs + elapsedNs : 0;
            lastDurable = durable;
            wasWaiting = durable < writtenPosition.getAsLong();
            return ageNs;
        }
    }

    /** Creates a sampler, whose first interval starts now. */
    public WaitSampler(List<SyncProgress> journals, long nowNs) {
        this.journals = List.copyOf(journals);
        this.intervalStartNs = nowNs;
        this.lastSampleNs = nowNs;
    }

    /** Call in every duty cycle. */
    @HotPath
    void sample(long nowNs) {
        long elapsedNs = nowNs - lastSampleNs;
        if (elapsedNs < SAMPLE_INTERVAL_NS) {
            return;
        }
        lastSampleNs = nowNs;
        if (elapsedNs > PAUSE_NS) {
            pauseArea += (double) elapsedNs * elapsedNs / 2;
            return;
        }
        long longestAgeNs = 0;
        for (int i = 0; i < journals.size(); i++) {
            longestAgeNs = Math.max(longestAgeNs, journals.get(i).advance(elapsedNs));
        }
        syncArea += (double) longestAgeNs * elapsedNs;
    }

    /** Returns the mean wait since the previous call, and starts the next interval. */
    long endInterval(long nowNs) {
        sample(nowNs);
        long meanNs = (long) ((pauseArea + syncArea) / Math.max(1, nowNs - intervalStartNs));
        isDiskWorse = syncArea > pauseArea;
        intervalStartNs = nowNs;
        pauseArea = 0;
        syncArea = 0;
        return meanNs;
    }

    /** Returns whether syncs caused more of the last interval's wait than pauses. */
    boolean isDiskWorse() {
        return isDiskWorse;
    }
}
