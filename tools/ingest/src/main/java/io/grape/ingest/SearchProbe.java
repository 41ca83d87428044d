package io.grape.ingest;

import io.grape.client.CallbackClient;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Sharding;
import io.grape.platform.RateLimiter;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures search latency during an import and adjusts the import's rate limit.
 *
 * <p>Only one search is in flight at a time, to keep the added load low. A failed search is recorded as taking the
 * full timeout. Searches share the import's connection, so the latency includes queueing behind its writes.
 *
 * <p>Runs on its own thread. Callbacks run on the client's polling thread.
 */
final class SearchProbe implements AutoCloseable, SearchCallback {
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int NEIGHBOURS = 10;

    private final CallbackClient client;
    private final CollectionClient queries;
    private final CollectionInfo collection;
    private final LatencyBudget budget;
    private final RateLimiter rateLimiter;
    private final LongSupplier committedPoints;
    private final LatencyWindow window = new LatencyWindow();
    private final AtomicBoolean isInFlight = new AtomicBoolean();
    private final Thread thread = new Thread(this::run, "grape-search-probe");
    private volatile float @Nullable [] query;
    private volatile long sentNs;
    private volatile boolean isClosed;
    private volatile long lastP99Ns;

    SearchProbe(
            GrapeClient client,
            CollectionInfo collection,
            LatencyBudget budget,
            RateLimiter rateLimiter,
            LongSupplier committedPoints) {
        this.client = client.callbacks(TIMEOUT);
        this.queries =
                client.collection(collection).withConsistency(Consistency.LOCAL).withTimeout(TIMEOUT);
        this.collection = collection;
        this.budget = budget;
        this.rateLimiter = rateLimiter;
        this.committedPoints = committedPoints;
        thread.setDaemon(true);
        thread.start();
    }

    /** Sets the query vector. Probing starts after the first call. */
    void setQuery(float[] vector) {
        query = vector;
    }

    boolean needsQuery() {
        return query == null;
    }

    /** Returns the p99 latency of the last complete window in nanoseconds, or 0 if there is none yet. */
    long lastP99Ns() {
        return lastP99Ns;
    }

    private void run() {
        long windowStartNs = System.nanoTime();
        long pointsBefore = committedPoints.getAsLong();
        while (!isClosed) {
            float[] vector = query;
            if (vector != null && isInFlight.compareAndSet(false, true)) {
                sentNs = System.nanoTime();
                if (collection.schema().sharding() == Sharding.BY_KEY) {
                    searchAllKeys(vector);
                } else if (!client.search(collection, vector, NEIGHBOURS, Consistency.LOCAL, this)) {
                    isInFlight.set(false);
                }
            }
            LockSupport.parkNanos(PROBE_INTERVAL_NS);
            long elapsedNs = System.nanoTime() - windowStartNs;
            OptionalLong p99Ns = window.tryComplete(elapsedNs);
            if (p99Ns.isPresent()) {
                long pointsNow = committedPoints.getAsLong();
                lastP99Ns = p99Ns.getAsLong();
                rateLimiter.setRate(budget.adjustRate(lastP99Ns, (pointsNow - pointsBefore) * 1e9 / elapsedNs));
                pointsBefore = pointsNow;
                windowStartNs = System.nanoTime();
            }
        }
    }

    /** The callback API cannot search a collection with shard keys. */
    private void searchAllKeys(float[] vector) {
        QueryRequest request = QueryRequest.nearest(vector).limit(NEIGHBOURS).withPayload(PayloadSelector.NONE);
        // Composed, so that a search that finds no request slot fails the future and not this thread.
        CompletableFuture<?> _ = CompletableFuture.completedFuture(request)
                .thenCompose(queries::queryAsync)
                .whenComplete((_, failure) -> {
                    window.record(failure == null ? System.nanoTime() - sentNs : TIMEOUT.toNanos());
                    isInFlight.set(false);
                });
    }

    @Override
    public void onHits(HitCursor hits) {
        window.record(System.nanoTime() - sentNs);
        isInFlight.set(false);
    }

    @Override
    public void onError(GrapeException error) {
        window.record(TIMEOUT.toNanos());
        isInFlight.set(false);
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
