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
final class LoadLoop implements LogClient.Outcomes {
    /** Exceeds the number of entries that can be outstanding. */
    private static final int PLACES = 1 << 20;

    private static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(15);

    private final IdleStrategy idle;
    private final long drainNs;
    private final AtomicLongArray startedNs = new AtomicLongArray(PLACES);
    private final Histogram latencyNs = new Histogram(HIGHEST_NS, 3);
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile long countedFrom;
    private volatile long lastDoneNs;
    private volatile String failure = "";
    private long next;

    /**
     * Statistics of one trial.
     *
     * @param latencyNs latencies of the committed entries
     * @param perSecond committed entries per second, from the start of the trial to the last commit
     * @param failed number of entries that were rejected, timed out or never sent
     * @param failure most recent error message
     */
    record Cell(Histogram latencyNs, double perSecond, long failed, String failure) {}

    LoadLoop(IdleStrategy idle) {
        this(idle, DRAIN_NS);
    }

    /**
     * Creates a generator with a custom timeout.
     *
     * @param drainNs maximum wait for outstanding responses at the end of a trial, and maximum delay in sending an
     *     entry
     */
    LoadLoop(IdleStrategy idle, long drainNs) {
        this.idle = idle;
        this.drainNs = drainNs;
    }

    @Override
    public void committed(long correlation) {
        long nowNs = System.nanoTime();
        // Ignore late responses from earlier trials. They already counted as failures and would permanently widen the
        // window.
        if (correlation >= countedFrom) {
            latencyNs.recordValue(Math.min(HIGHEST_NS, Math.max(0, nowNs - startedNs.get(place(correlation)))));
            lastDoneNs = nowNs;
            done.incrementAndGet();
        }
    }

    @Override
    public void failed(long correlation, String why) {
        if (correlation >= countedFrom) {
            failure = why;
            failed.incrementAndGet();
            done.incrementAndGet();
        }
    }

    private static int place(long correlation) {
        return (int) (correlation & (PLACES - 1));
    }

    /**
     * Sends at a fixed rate for the given duration. If the client falls too far behind, the remaining entries count
     * as failed.
     */
    Cell atRate(LogClient client, int perSecond, double seconds) {
        begin();
        long intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long count = (long) (seconds * perSecond);
        long beginNs = System.nanoTime();
        for (long i = 0; i < count; i++) {
            long intendedNs = beginNs + i * intervalNs;
            while (System.nanoTime() < intendedNs) {
                idle.idle(client.poll());
            }
            if (!send(client, intendedNs)) {
                Cell sent = end(client, beginNs);
                long unsent = count - i;
                return new Cell(
                        sent.latencyNs(), sent.perSecond(), sent.failed() + unsent, unsent + " entries were never sent");
            }
        }
        return end(client, beginNs);
    }

    /** Keeps {@code window} entries in flight for the given duration. */
    Cell withWindow(LogClient client, int window, double seconds) {
        begin();
        long beginNs = System.nanoTime();
        long endNs = beginNs + (long) (seconds * 1e9);
        for (long nowNs = beginNs; nowNs < endNs; nowNs = System.nanoTime()) {
            if (next - done.get() < window) {
                send(client, nowNs);
                client.poll();
            } else {
                idle.idle(client.poll());
            }
        }
        return end(client, beginNs);
    }

    private void begin() {
        countedFrom = next;
        done.set(next);
        latencyNs.reset();
        failed.set(0);
        failure = "";
    }

    /** Returns whether the client accepted the entry before the timeout. */
    private boolean send(LogClient client, long startNs) {
        startedNs.set(place(next), startNs);
        while (!client.offer(next)) {
            if (System.nanoTime() - startNs > drainNs) {
                return false;
            }
            idle.idle(client.poll());
        }
        next++;
        return true;
    }

    private Cell end(LogClient client, long beginNs) {
        long sent = next - countedFrom;
        long deadlineNs = System.nanoTime() + drainNs;
        while (done.get() < next && System.nanoTime() < deadlineNs) {
            idle.idle(client.poll());
        }
        long missing = next - done.get();
        if (missing > 0) {
            failed.addAndGet(missing);
            failure = missing + " entries timed out";
        }
        long elapsedNs = Math.max(1, lastDoneNs - beginNs);
        return new Cell(latencyNs.copy(), (sent - failed.get()) * 1e9 / elapsedNs, failed.get(), failure);
    }
}
