package io.grape.benchmarks.harness;

import io.grape.benchmarks.report.StealTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.jspecify.annotations.Nullable;

/**
 * Generates requests and records their latency. Requests are sent on the thread that runs the load, and may complete on
 * any thread. Every run ends by waiting for its outstanding responses. Not thread-safe.
 */
public final class Load {
    private static final long MAX_LATENCY_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Time between the requests of an open loop, or 0 in a closed loop. */
    private final long intervalNs;

    private final int window;
    private final TimedRequest request;
    private @Nullable Runnable poll;
    private long drainTimeoutNs = TimeUnit.MINUTES.toNanos(1);
    private LatencyListener listener = (_, _) -> {};
    private long nextNumber;

    /** Sends one request. An exception counts as its failure. */
    @FunctionalInterface
    public interface Request {
        /** Sends the request with a sequence number, which starts at 0 and continues from run to run. */
        CompletableFuture<?> send(long number);
    }

    /** A {@link Request} that also records its own latency. */
    @FunctionalInterface
    public interface TimedRequest {
        /** Sends the request that was scheduled for {@code dueNs}, on the scale of {@link System#nanoTime}. */
        CompletableFuture<?> send(long number, long dueNs);
    }

    /** Receives each successful request, on the thread that completes it. */
    @FunctionalInterface
    public interface LatencyListener {
        /** Reports the latency of the request that was scheduled {@code dueNs} after the start of the run. */
        void onResponse(long dueNs, long latencyNs);
    }

    private Load(long intervalNs, int window, TimedRequest request) {
        this.intervalNs = intervalNs;
        this.window = window;
        this.request = request;
    }

    /**
     * Returns an open loop, which sends at a fixed rate regardless of outstanding responses. Latency is measured from
     * each request's scheduled time, to avoid coordinated omission.
     */
    public static Load open(double perSecond, Request request) {
        return openTimed(perSecond, (number, _) -> request.send(number));
    }

    /** Like {@link #open}, for requests that need their scheduled time. */
    public static Load openTimed(double perSecond, TimedRequest request) {
        return new Load(Math.round(1e9 / perSecond), Integer.MAX_VALUE, request);
    }

    /** Returns a closed loop, which keeps {@code window} requests in flight. Its tail latencies omit queueing. */
    public static Load closed(int window, Request request) {
        return new Load(0, window, (number, _) -> request.send(number));
    }

    /** Returns a closed loop of blocking calls, one at a time, whose latency includes no thread hand-off of its own. */
    public static Load serial(LongConsumer call) {
        return closed(1, number -> {
            call.accept(number);
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Makes the sender run {@code action} repeatedly instead of parking, for clients that have to be polled. */
    public Load polling(Runnable action) {
        poll = action;
        return this;
    }

    /** Sets the listener, and returns this load. */
    public Load listener(LatencyListener value) {
        listener = value;
        return this;
    }

    /** Sets how long after the end of a run its overdue requests are still sent and awaited. */
    Load drainTimeout(Duration timeout) {
        drainTimeoutNs = timeout.toNanos();
        return this;
    }

    /** Sends requests for a duration. */
    public Outcome run(double seconds) {
        return new Run().execute(Math.round(seconds * 1e9), () -> false);
    }

    /** Sends a number of requests in a closed loop. */
    public Outcome runRequests(long count) {
        long end = nextNumber + count;
        return runUntil(() -> nextNumber >= end);
    }

    /** Sends requests until a condition is true. */
    public Outcome runUntil(BooleanSupplier shouldStop) {
        return new Run().execute(Long.MAX_VALUE, shouldStop);
    }

    /** Sends requests from a new thread until the returned task is finished. */
    public BackgroundTask<Outcome> start() {
        return BackgroundTask.call("load", this::runUntil);
    }

    /** The state of one run, so that a late response cannot affect the next. Times are relative to its start. */
    private final class Run {
        private final Histogram latencyNs = new SynchronizedHistogram(MAX_LATENCY_NS, 3);
        private final AtomicInteger inFlight = new AtomicInteger();
        private final AtomicReference<String> firstFailure = new AtomicReference<>("");
        private final Thread sender = Thread.currentThread();
        private final StealTime initialStealTime = StealTime.now();
        private final long startNs = System.nanoTime();
        private long sent;

        Outcome execute(long durationNs, BooleanSupplier shouldStop) {
            long endNs = durationNs;
            // A send can block. Requests that were due before the end are still sent, as they have the highest
            // latencies.
            for (long nowNs = 0; dueNs(nowNs) < endNs && nowNs - endNs < drainTimeoutNs; nowNs = elapsedNs()) {
                if (nowNs < endNs && shouldStop.getAsBoolean()) {
                    endNs = nowNs;
                } else if (dueNs(nowNs) > nowNs) {
                    idle(dueNs(nowNs) - nowNs);
                } else if (inFlight.get() >= window) {
                    idle(MAX_PARK_NS);
                } else {
                    send(dueNs(nowNs));
                }
            }
            while (inFlight.get() > 0 && elapsedNs() - endNs < drainTimeoutNs) {
                idle(MAX_PARK_NS);
            }
            return outcome(endNs);
        }

        private long elapsedNs() {
            return System.nanoTime() - startNs;
        }

        private long dueNs(long nowNs) {
            return intervalNs == 0 ? nowNs : sent * intervalNs;
        }

        private void idle(long maxNs) {
            if (poll == null) {
                LockSupport.parkNanos(maxNs);
            } else {
                poll.run();
            }
        }

        private void send(long dueNs) {
            sent++;
            inFlight.incrementAndGet();
            try {
                var _ = request.send(nextNumber++, startNs + dueNs)
                        .whenComplete((_, failure) -> complete(dueNs, failure));
            } catch (RuntimeException e) {
                complete(dueNs, e);
            }
        }

        private void complete(long dueNs, @Nullable Throwable failure) {
            if (failure == null) {
                long tookNs = Math.clamp(elapsedNs() - dueNs, 0, MAX_LATENCY_NS);
                latencyNs.recordValue(tookNs);
                listener.onResponse(dueNs, tookNs);
            } else {
                firstFailure.compareAndSet("", failure.toString());
            }
            inFlight.decrementAndGet();
            if (intervalNs == 0 && poll == null && !Thread.currentThread().equals(sender)) {
                LockSupport.unpark(sender);
            }
        }

        private Outcome outcome(long endNs) {
            double elapsedSeconds = Math.max(endNs, elapsedNs()) / 1e9;
            Histogram latencies = latencyNs.copy();
            long scheduled = intervalNs == 0 ? sent : Math.max(sent, endNs / intervalNs);
            long failed = scheduled - latencies.getTotalCount();
            if (failed > 0) {
                firstFailure.compareAndSet("", "timed out, with " + (scheduled - sent) + " requests never sent");
            }
            double stealPercent = StealTime.now().percentSince(initialStealTime);
            return new Outcome(latencies, failed, endNs / 1e9, elapsedSeconds, firstFailure.get(), stealPercent);
        }
    }
}
