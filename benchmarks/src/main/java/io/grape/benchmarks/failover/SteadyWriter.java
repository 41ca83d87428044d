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
 * A client with the usual settings that writes one point of one group over and over, a write every other millisecond if it can, and
 * remembers its longest wait. Thread: its own; the rest is for another one.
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

    /** @param id a point of the group that is to be written to */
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

    /** Begins no write until {@link #release}. */
    void hold() {
        isHeld = true;
    }

    void release() {
        isHeld = false;
    }

    /** Forgets the longest wait. If writes are held, the next wait counts from now. */
    void begin() {
        longestNs = 0;
        if (isHeld) {
            lastNs = System.nanoTime();
        }
    }

    /** Returns the longest time between two acknowledged writes, nanoseconds. */
    long longestNs() {
        return longestNs;
    }

    /** Returns how many writes were acknowledged. */
    long acknowledged() {
        return acknowledged.get();
    }

    /** Returns how many writes the client gave up. */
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
