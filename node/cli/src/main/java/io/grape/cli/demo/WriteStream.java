package io.grape.cli.demo;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes single points at a fixed rate on a background thread and records which ids were acknowledged.
 *
 * <p>Ids are sequential from 0. Each point contains word {@code id % count}, so its content can be verified later. A
 * write with an unknown outcome is neither counted as acknowledged nor retried.
 *
 * <p>Call the public methods from one thread. Acknowledgements arrive on the client's polling thread.
 */
public final class WriteStream implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 32;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final WordVectors words;
    private final long intervalNs;
    private final Thread writer = new Thread(this::writeUntilStopped, "write-stream");
    private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
    private final BitSet acknowledged = new BitSet();
    private long unknown;
    private volatile boolean stopped;
    private volatile @Nullable RuntimeException writerFailure;

    /**
     * @param client client used for writes; not closed by this class
     * @param collection destination, with the same dimension as the word vectors
     * @param words vectors to write
     * @param writesPerSecond target write rate
     */
    public WriteStream(GrapeClient client, CollectionInfo collection, WordVectors words, int writesPerSecond) {
        this.client = client;
        this.collection = collection;
        this.words = words;
        this.intervalNs = TimeUnit.SECONDS.toNanos(1) / writesPerSecond;
    }

    /** Starts the writer thread. */
    public void start() {
        writer.start();
    }

    /** Returns how many writes were acknowledged so far. */
    public synchronized long acknowledgedCount() {
        return acknowledged.cardinality();
    }

    /** Stops writing, waits for in-flight writes and returns the acknowledged ids. */
    public BitSet stop() {
        stopped = true;
        try {
            if (!writer.join(STOP_TIMEOUT)
                    || !permits.tryAcquire(MAX_IN_FLIGHT, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "in-flight writes did not complete within " + STOP_TIMEOUT.toSeconds() + " s");
            }
            permits.release(MAX_IN_FLIGHT);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(
                    ErrorCode.TIMED_OUT, "interrupted while waiting for in-flight writes", interrupted);
        }
        RuntimeException failure = writerFailure;
        if (failure != null) {
            throw failure;
        }
        synchronized (this) {
            return (BitSet) acknowledged.clone();
        }
    }

    /** Returns the number of writes that failed with an unknown outcome. */
    public synchronized long unknownCount() {
        return unknown;
    }

    /** Stops writing. */
    @Override
    public void close() {
        stopped = true;
    }

    private void writeUntilStopped() {
        PointBatch batch = new PointBatch(words.dimension());
        long dueNs = System.nanoTime();
        try {
            for (int id = 0; !stopped; id++) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
                dueNs = Math.max(dueNs + intervalNs, System.nanoTime() - intervalNs);
                if (!acquirePermit()) {
                    return;
                }
                write(batch, id);
            }
        } catch (RuntimeException unexpected) {
            writerFailure = unexpected;
        }
    }

    private boolean acquirePermit() {
        while (!stopped) {
            try {
                if (permits.tryAcquire(10, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }

    private void write(PointBatch batch, int id) {
        int word = id % words.count();
        batch.clear().add(id, words.vector(word), words.payload(word));
        var _ = client.bulk()
                .upsertAsync(collection, batch)
                .whenComplete((_, failure) -> onOutcome(id, failure == null));
    }

    private synchronized void onOutcome(int id, boolean isAcknowledged) {
        if (isAcknowledged) {
            acknowledged.set(id);
        } else {
            unknown++;
        }
        permits.release();
    }
}
