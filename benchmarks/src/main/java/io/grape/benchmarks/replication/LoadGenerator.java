package io.grape.benchmarks.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.IdleStrategy;

/**
 * Sends entries to a replicated log and records their commit latency.
 *
 * <p>In an open loop, latency is measured from each entry's scheduled send time, which avoids coordinated omission.
 * In a closed loop, a fixed number of entries is in flight and latency is measured from the first offer.
 *
 * <p>One thread sends. Completions must arrive on a single thread, which may be the sender.
 */
final class LoadGenerator implements LogClient.CommitListener {
    /** Exceeds the number of entries that can be outstanding. */
    private static final int SLOTS = 1 << 20;

    private static final long MAX_LATENCY_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    private final IdleStrategy idle;
    private final long drainTimeoutNs;
    private final AtomicLongArray startTimesNs = new AtomicLongArray(SLOTS);
    private final Histogram latencyNs = new Histogram(MAX_LATENCY_NS, 3);
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile long firstTrialId;
    private volatile long lastCommitNs;
    private volatile String lastError = "";
    private long nextCorrelationId;

    /**
     * Statistics of one trial.
     *
     * @param latencyNs latencies of the committed entries
     * @param perSecond committed entries per second, from the start of the trial to the last commit
     * @param failed number of entries that were rejected, timed out or never sent
     * @param lastError most recent error message
     */
    record TrialStats(Histogram latencyNs, double perSecond, long failed, String lastError) {}

    LoadGenerator(IdleStrategy idle) {
        this(idle, DRAIN_TIMEOUT_NS);
    }

    /**
     * Creates a generator with a custom timeout.
     *
     * @param drainTimeoutNs maximum wait for outstanding responses at the end of a trial, and maximum delay in
     *     sending an entry
     */
    LoadGenerator(IdleStrategy idle, long drainTimeoutNs) {
        this.idle = idle;
        this.drainTimeoutNs = drainTimeoutNs;
    }

    @Override
    public void onCommit(long correlationId) {
        long nowNs = System.nanoTime();
        // Ignore late responses from earlier trials. They already counted as failures and would permanently widen the
        // window.
        if (correlationId >= firstTrialId) {
            latencyNs.recordValue(Math.min(MAX_LATENCY_NS, Math.max(0, nowNs - startTimesNs.get(slot(correlationId)))));
            lastCommitNs = nowNs;
            completed.incrementAndGet();
        }
    }

    @Override
    public void onFailure(long correlationId, String reason) {
        if (correlationId >= firstTrialId) {
            lastError = reason;
            failed.incrementAndGet();
            completed.incrementAndGet();
        }
    }

    private static int slot(long correlationId) {
        return (int) (correlationId & (SLOTS - 1));
    }

    /**
     * Sends at a fixed rate for the given duration. If the client falls too far behind, the remaining entries count
     * as failed.
     */
    TrialStats runOpenLoop(LogClient client, int perSecond, double seconds) {
        startTrial();
        long intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long count = (long) (seconds * perSecond);
        long startNs = System.nanoTime();
        for (long i = 0; i < count; i++) {
            long intendedNs = startNs + i * intervalNs;
            while (System.nanoTime() < intendedNs) {
                idle.idle(client.poll());
            }
            if (!send(client, intendedNs)) {
                TrialStats partial = finishTrial(client, startNs);
                long unsent = count - i;
                return new TrialStats(
                        partial.latencyNs(),
                        partial.perSecond(),
                        partial.failed() + unsent,
                        unsent + " entries were never sent");
            }
        }
        return finishTrial(client, startNs);
    }

    /** Keeps {@code window} entries in flight for the given duration. */
    TrialStats runClosedLoop(LogClient client, int window, double seconds) {
        startTrial();
        long startNs = System.nanoTime();
        long endNs = startNs + (long) (seconds * 1e9);
        for (long nowNs = startNs; nowNs < endNs; nowNs = System.nanoTime()) {
            if (nextCorrelationId - completed.get() < window) {
                send(client, nowNs);
                client.poll();
            } else {
                idle.idle(client.poll());
            }
        }
        return finishTrial(client, startNs);
    }

    private void startTrial() {
        firstTrialId = nextCorrelationId;
        completed.set(nextCorrelationId);
        latencyNs.reset();
        failed.set(0);
        lastError = "";
    }

    /** Returns whether the client accepted the entry before the timeout. */
    private boolean send(LogClient client, long startNs) {
        startTimesNs.set(slot(nextCorrelationId), startNs);
        while (!client.offer(nextCorrelationId)) {
            if (System.nanoTime() - startNs > drainTimeoutNs) {
                return false;
            }
            idle.idle(client.poll());
        }
        nextCorrelationId++;
        return true;
    }

    private TrialStats finishTrial(LogClient client, long startNs) {
        long sent = nextCorrelationId - firstTrialId;
        long deadlineNs = System.nanoTime() + drainTimeoutNs;
        while (completed.get() < nextCorrelationId && System.nanoTime() < deadlineNs) {
            idle.idle(client.poll());
        }
        long missing = nextCorrelationId - completed.get();
        if (missing > 0) {
            failed.addAndGet(missing);
            lastError = missing + " entries timed out";
        }
        long elapsedNs = Math.max(1, lastCommitNs - startNs);
        return new TrialStats(latencyNs.copy(), (sent - failed.get()) * 1e9 / elapsedNs, failed.get(), lastError);
    }
}
