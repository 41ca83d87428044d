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

    /** A gap between samples is a pause if it exceeds the thread's park by this much. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(40);

    /** A request needs the process twice, to ask the peers and to receive their answers. Above this, it meets two pauses. */
    private static final double MOSTLY_STOPPED = 0.7;

    private final LongSupplier parkNs;
    private final List<SyncProgress> journals;
    private long intervalStartNs;
    private long lastSampleNs;
    private long pausedNs;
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

    /** Creates a sampler, whose first interval starts now. {@code parkNs} gives the timeout of the thread's latest park. */
    public WaitSampler(List<SyncProgress> journals, LongSupplier parkNs, long nowNs) {
        this.parkNs = parkNs;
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
        if (elapsedNs > parkNs.getAsLong() + PAUSE_NS) {
            pausedNs += elapsedNs;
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
        long intervalNs = Math.max(1, nowNs - intervalStartNs);
        int pausesPerRequest = pausedNs > MOSTLY_STOPPED * intervalNs ? 2 : 1;
        long meanNs = (long) ((pausesPerRequest * pauseArea + syncArea) / intervalNs);
        isDiskWorse = syncArea > pauseArea;
        intervalStartNs = nowNs;
        pausedNs = 0;
        pauseArea = 0;
        syncArea = 0;
        return meanNs;
    }

    /** Returns whether syncs caused more of the last interval's wait than pauses. */
    boolean isDiskWorse() {
        return isDiskWorse;
    }
}
