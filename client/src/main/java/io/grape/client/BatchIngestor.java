package io.grape.client;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.routing.RequestValidator;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.NonBlocking;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams upserts and deletes into a collection. It sends a batch when that is full or has waited for the linger time.
 *
 * <pre>{@code
 * try (var ingestor = new BatchIngestor(client, films.info())) {
 *     for (Film film : source) {
 *         ingestor.add(Point.of(film.id(), film.embedding()));
 *     }
 * }
 * }</pre>
 *
 * <p>If one call returns before another for the same id and shard key begins, their writes are applied in that order. A
 * write whose outcome is unknown is never applied after a later one that was acknowledged. Different ids are not ordered.
 *
 * <p>A call copies its point. It then either throws, having added nothing, or the write gets exactly one outcome: through
 * the returned future, or else through the {@link Listener}. An invalid point fails alone, and {@link #close} throws if any
 * write has failed. Outcomes arrive on the client's polling thread, so listeners and dependent stages must not block.
 *
 * <p>Thread-safe. Does not keep the JVM alive, so close it before the program ends. See docs/how-to/streaming.md.
 */
public final class BatchIngestor implements AutoCloseable {
    /**
     * Receives the outcomes of {@link #add(long, float[], byte[])}. Methods are called on the client's polling thread and must
     * not block.
     */
    public interface Listener {
        /**
         * Called when a batch has been committed.
         *
         * @param ids numeric ids of the points; the array is reused after this call
         * @param count number of valid elements in {@code ids}
         * @param result the result of the write
         */
        void onAcknowledged(long[] ids, int count, WriteResult result);

        /**
         * Called when points have failed. After {@code TIMED_OUT}, they may or may not have been applied.
         *
         * @param ids numeric ids of the points; the array is reused after this call
         * @param count number of valid elements in {@code ids}
         * @param error the cause of the failure
         */
        void onFailed(long[] ids, int count, GrapeException error);
    }

    /** The options of an ingestor. A value that is out of range throws {@code INVALID_CONFIGURATION}. */
    public static final class Builder {
        private final GrapeClient client;
        private final CollectionInfo collection;
        private long lingerNs = TimeUnit.MILLISECONDS.toNanos(2);
        private int batchPoints = 1024;
        private int maxBatchesInFlight = 8;
        private long maxBufferedBytes = 32 << 20;
        private long maxBlockNs;
        private @Nullable Listener listener;

        private Builder(GrapeClient client, CollectionInfo collection) {
            this.client = client;
            this.collection = collection;
            this.maxBlockNs =
                    Math.max(TimeUnit.MINUTES.toNanos(1), 2 * client.router().timeoutNs());
        }

        /** Sets how long a write waits for others to share its batch. The default is 2 ms. */
        public Builder linger(Duration value) {
            lingerNs = atLeast(0, "linger in nanoseconds", TimeUnit.NANOSECONDS.convert(value));
            return this;
        }

        /** Sets the maximum writes per batch. The default is 1,024. The limits of the cluster and of strict mode also apply. */
        public Builder batchPoints(int value) {
            batchPoints = (int) atLeast(1, "batchPoints", value);
            return this;
        }

        /** Sets the maximum number of batches that await a reply. The default is 8. */
        public Builder maxBatchesInFlight(int value) {
            maxBatchesInFlight = (int) atLeast(1, "maxBatchesInFlight", value);
            return this;
        }

        /** Sets the memory of the writes without an outcome at which further calls block. The default is 32 MiB. */
        public Builder maxBufferedBytes(long value) {
            maxBufferedBytes = atLeast(1, "maxBufferedBytes", value);
            return this;
        }

        /** Sets how long a call waits for memory. The default is a minute, or two request timeouts if that is longer. */
        public Builder maxBlock(Duration value) {
            maxBlockNs = atLeast(0, "maxBlock in nanoseconds", TimeUnit.NANOSECONDS.convert(value));
            return this;
        }

        /** Sets the receiver of the outcomes of {@link BatchIngestor#add(long, float[], byte[])}. */
        public Builder listener(Listener value) {
            listener = value;
            return this;
        }

        /** Creates the ingestor. */
        public BatchIngestor build() {
            return new BatchIngestor(this);
        }

        private static long atLeast(long min, String option, long value) {
            if (value < min) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION, option + " must be at least " + min + ", but was " + value);
            }
            return value;
        }
    }

    private final RequestRouter router;
    private final CollectionInfo collection;
    private final int dimension;
    private final long maxBlockNs;
    private final WriteQueue queue;
    private final IngestOutcomes outcomes;
    private final Runnable startSender;

    /**
     * Creates an ingestor with the default options.
     *
     * @param client the client that sends the batches; not closed by {@link #close}
     * @param collection the target, which stays the same if its name or an alias moves
     */
    public BatchIngestor(GrapeClient client, CollectionInfo collection) {
        this(builder(client, collection));
    }

    /** Creates an ingestor with three options of the {@link Builder}. */
    public BatchIngestor(
            GrapeClient client, CollectionInfo collection, int batchPoints, int maxBatchesInFlight, Listener listener) {
        this(builder(client, collection)
                .batchPoints(batchPoints)
                .maxBatchesInFlight(maxBatchesInFlight)
                .listener(listener));
    }

    private BatchIngestor(Builder options) {
        router = options.client.router();
        collection = options.collection;
        dimension = collection.dimension();
        maxBlockNs = options.maxBlockNs;
        queue = new WriteQueue(
                router, options.batchPoints, options.maxBatchesInFlight, options.lingerNs, options.maxBufferedBytes);
        outcomes = new IngestOutcomes(options.listener);
        startSender = new BatchSender(options.client, collection, queue, outcomes::report)::start;
    }

    /** Returns the default options, for the same arguments as {@link #BatchIngestor(GrapeClient, CollectionInfo)}. */
    public static Builder builder(GrapeClient client, CollectionInfo collection) {
        return new Builder(client, collection);
    }

    /**
     * Inserts or replaces a point that has only the default dense vector, without allocating. Blocks like {@link #add(Point)}.
     *
     * @param id unsigned numeric id
     * @param vector vector with the collection's dimension; copied
     * @param payload JSON object in UTF-8, or {@code null}; copied
     * @throws GrapeException like {@link #add(Point)}, or with {@code DIMENSION_MISMATCH}, {@code UNKNOWN_VECTOR} or
     *     {@code PAYLOAD_TOO_LARGE} if the point does not fit the collection or a message
     */
    public void add(long id, float[] vector, byte @Nullable [] payload) {
        if (vector.length != dimension || dimension == 0) {
            RequestValidator.checkVector(
                    "point " + Long.toUnsignedString(id), vector.length, collection, Vector.DEFAULT_NAME);
        }
        if (payload != null && PointBatch.encodedLength(1, dimension, payload.length) > router.maxEntryBytes()) {
            throw new GrapeException(
                    ErrorCode.PAYLOAD_TOO_LARGE,
                    "point " + Long.toUnsignedString(id) + " with its payload of " + payload.length
                            + " bytes exceeds the maximum point size of " + router.maxEntryBytes()
                            + " bytes; use a smaller payload");
        }
        PendingWrite write = queue.spare();
        write.idLow = id;
        write.shard = router.table().shardOf(collection.id(), 0, id);
        write.copyPlain(vector, payload);
        enqueue(write);
    }

    /**
     * Inserts or replaces a point. Blocks while the memory is full, except on the polling thread.
     *
     * @return a future for the result of the point's batch, which fails if the point is invalid; cancelling it has no effect
     * @throws GrapeException with {@code BACK_PRESSURE} if the memory stays full or the wait is interrupted, or
     *     {@code CLIENT_CLOSED} if the ingestor or its client is closed
     */
    public CompletableFuture<WriteResult> add(Point point) {
        return submit(null, point.id(), point);
    }

    /** Like {@link #add(Point)}, under a shard key. */
    public CompletableFuture<WriteResult> add(ShardKey key, Point point) {
        return submit(key, point.id(), point);
    }

    /** Deletes a point if it exists. Is ordered with the upserts, and otherwise behaves like {@link #add(Point)}. */
    public CompletableFuture<WriteResult> delete(PointId id) {
        return submit(null, id, null);
    }

    /** Like {@link #delete(PointId)}, under a shard key. */
    public CompletableFuture<WriteResult> delete(ShardKey key, PointId id) {
        return submit(key, id, null);
    }

    private CompletableFuture<WriteResult> submit(@Nullable ShardKey named, PointId id, @Nullable Point point) {
        ShardKey key = named != null ? named : collection.impliedShardKey();
        PointId routingId = key == null ? id : new StoredIds(key).keyRecord();
        int shard = router.table().shardOf(collection.id(), routingId.high(), routingId.low());
        var future = new CompletableFuture<WriteResult>();
        PendingWrite write = PendingWrite.delete(key, id, future);
        write.shard = shard;
        if (point != null) {
            write.copy(point, dimension);
        }
        enqueue(write);
        return future;
    }

    private void enqueue(PendingWrite write) {
        boolean mayWait = !router.core().isPollingThread() && !outcomes.isReporting() && !NonBlocking.isCurrent();
        queue.add(write, mayWait ? maxBlockNs : 0, startSender);
    }

    /**
     * Sends the earlier writes at once, and waits until each has succeeded or failed. Their failures are not thrown.
     *
     * @throws GrapeException with {@code BACK_PRESSURE} if the thread is interrupted; the writes continue
     * @throws IllegalStateException if a listener or the polling thread calls it, which would deadlock
     */
    public void flush() {
        checkMayWait();
        queue.flush(false);
    }

    private void checkMayWait() {
        if (outcomes.isReporting()) {
            throw new IllegalStateException(
                    "a listener or a stage of a future cannot wait for the ingestor; use another thread");
        }
        router.checkNotPollingThread();
    }

    /** Returns the number of writes committed so far. */
    public long acknowledged() {
        return outcomes.acknowledged.get();
    }

    /** Returns the number of writes that were rejected or whose outcome is unknown. */
    public long failed() {
        return outcomes.failed.get();
    }

    /**
     * Rejects further writes, and then behaves like {@link #flush}. The client remains open.
     *
     * @throws GrapeException with the code of the first failure, if any write has {@linkplain #failed() failed}
     * @throws IllegalStateException if none has, but the listener has thrown
     */
    @Override
    public void close() {
        checkMayWait();
        queue.flush(true);
        outcomes.checkNoFailure();
    }
}
