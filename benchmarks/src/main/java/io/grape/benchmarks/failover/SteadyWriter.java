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
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final long id;
    private final Thread thread;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private volatile long lastNs = System.nanoTime();
    private volatile long longestNs;
    private volatile boolean isHeld;
    private volatile boolean stopped;

    /** @param id id of a point in the target group */
    SteadyWriter(List<String> endpoints, String collection, long id) {
        this.client =
                GrapeClient.connect(ClientConfig.builder().endpoints(endpoints).build());
        this.collection = client.collection(collection);
        this.id = id;
        this.thread = new Thread(this::write, "steady-writer");
        thread.setDaemon(true);
        thread.start();
    }

    private void write() {
        float[] vector = new float[collection.dimension()];
        while (!stopped) {
            if (!isHeld) {
                write(vector);
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private void write(float[] vector) {
        try {
            vector[0] = acknowledged.get() + 1;
            client.upsert(collection, new PointBatch(vector.length).add(id, vector));
            long nowNs = System.nanoTime();
            longestNs = Math.max(longestNs, nowNs - lastNs);
            lastNs = nowNs;
            acknowledged.incrementAndGet();
        } catch (GrapeException | CompletionException again) {
            refused.incrementAndGet();
        }
    }

    /** Stops issuing writes until {@link #release}. */
    void hold() {
        isHeld = true;
    }

    void release() {
        isHeld = false;
    }

    /** Resets the longest gap. If the writer is paused, the next gap is measured from now. */
    void begin() {
        longestNs = 0;
        if (isHeld) {
            lastNs = System.nanoTime();
        }
    }

    /** Returns the longest time between two acknowledged writes. */
    long longestNs() {
        return longestNs;
    }

    /** Returns how many writes were acknowledged. */
    long acknowledged() {
        return acknowledged.get();
    }

    /** Returns the number of writes that failed after all retries. */
    long refused() {
        return refused.get();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException wakeUp) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }
}
