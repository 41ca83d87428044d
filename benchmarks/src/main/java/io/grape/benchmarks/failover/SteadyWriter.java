package io.grape.benchmarks.failover;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.codecs.GrapeException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Overwrites one point about every 2 ms, using default client settings, and tracks the longest gap between
 * acknowledgements. Writes run on a dedicated thread, controlled from one other thread.
 */
final class SteadyWriter implements AutoCloseable {
    private static final long WRITE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final long pointId;
    private final Thread thread;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failedWrites = new AtomicLong();
    private volatile long lastAckNs = System.nanoTime();
    private volatile long maxGapNs;
    private volatile boolean isPaused;
    private volatile boolean stopped;

    /** @param pointId id of a point in the target group */
    SteadyWriter(List<String> endpoints, String collection, long pointId) {
        this.client =
                GrapeClient.connect(ClientConfig.builder().endpoints(endpoints).build());
        this.collection = client.collection(collection);
        this.pointId = pointId;
        this.thread = new Thread(this::write, "steady-writer");
        thread.setDaemon(true);
        thread.start();
    }

    private void write() {
        float[] vector = new float[collection.dimension()];
        while (!stopped) {
            if (!isPaused) {
                write(vector);
            }
            LockSupport.parkNanos(WRITE_INTERVAL_NS);
        }
    }

    private void write(float[] vector) {
        try {
            vector[0] = acknowledged.get() + 1;
            client.upsert(collection, new PointBatch(vector.length).add(pointId, vector));
            long nowNs = System.nanoTime();
            maxGapNs = Math.max(maxGapNs, nowNs - lastAckNs);
            lastAckNs = nowNs;
            acknowledged.incrementAndGet();
        } catch (GrapeException | CompletionException e) {
            failedWrites.incrementAndGet();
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

    /** Returns how many writes were acknowledged. */
    long acknowledged() {
        return acknowledged.get();
    }

    /** Returns the number of writes that failed after all retries. */
    long failedWrites() {
        return failedWrites.get();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }
}
