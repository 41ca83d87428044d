package io.grape.benchmarks.failover;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.cli.demo.cluster.Await;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Overwrites one point about every 2 ms, on its own thread, and tracks the longest gap between acknowledgements. */
final class SteadyWriter implements AutoCloseable {
    private static final long WRITE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final AtomicLong acknowledged = new AtomicLong();
    private final BackgroundTask<Outcome> task;
    private volatile long lastAckNs = System.nanoTime();
    private volatile long maxGapNs;
    private volatile boolean isPaused;

    SteadyWriter(BenchCollection collection, long pointId) {
        task = Load.serial(number -> write(collection, pointId, number)).start();
    }

    private void write(BenchCollection collection, long pointId, long number) {
        LockSupport.parkNanos(WRITE_INTERVAL_NS);
        if (!isPaused) {
            collection.write(pointId, number).join();
            long nowNs = System.nanoTime();
            maxGapNs = Math.max(maxGapNs, nowNs - lastAckNs);
            lastAckNs = nowNs;
            acknowledged.incrementAndGet();
        }
    }

    /** Stops issuing writes until {@link #resume}. */
    void pause() {
        isPaused = true;
    }

    void resume() {
        isPaused = false;
    }

    /** Resets the longest gap. If the writer is paused, the next gap is measured from now. */
    void resetMaxGap() {
        maxGapNs = 0;
        if (isPaused) {
            lastAckNs = System.nanoTime();
        }
    }

    /** Returns the longest time between two acknowledged writes. */
    long maxGapNs() {
        return maxGapNs;
    }

    /** Waits until a number of further writes have been acknowledged. */
    void awaitWrites(int count) {
        long target = acknowledged.get() + count;
        Await.until("writes", BenchCluster.TIMEOUT, () -> acknowledged.get() >= target);
    }

    /** Stops writing, and returns the number of writes that failed after all retries. */
    long finish() {
        return task.finish().failed();
    }

    @Override
    public void close() {
        task.close();
    }
}
