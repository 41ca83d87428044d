package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.update.Update;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Operations on one collection: count, scroll, batch search, rename, and access to points by UUID.
 *
 * <p>The threading, timeout, cancellation and error rules of {@link GrapeClient} apply.
 *
 * <p>Thread-safe. Obtain an instance from {@link GrapeClient#on}. It shares that client's resources and does not need
 * to be closed.
 */
public final class CollectionClient {
    private final GrapeClient client;
    private final RequestRouter router;
    private final CollectionInfo collection;

    CollectionClient(GrapeClient client, RequestRouter router, CollectionInfo collection) {
        this.client = client;
        this.router = router;
        this.collection = Objects.requireNonNull(collection, "collection");
    }

    /** Returns the collection description that this view was created with. */
    public CollectionInfo collection() {
        return collection;
    }

    /**
     * Counts the points in the collection.
     *
     * @param consistency consistency level of the read
     * @return the total across all groups
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if the collection has been dropped
     */
    public CountResult count(Consistency consistency) {
        client.checkNotPollingThread();
        return GrapeClient.await(countAsync(consistency));
    }

    /**
     * Asynchronous version of {@link #count}.
     *
     * @param consistency consistency level of the read
     * @return a future for the count
     */
    public CompletableFuture<CountResult> countAsync(Consistency consistency) {
        return router.call(router.request().count(collection).withConsistency(consistency), ReplyDecoder::count);
    }

    /**
     * Reads one page of a scan over all points in the collection.
     *
     * <p>A scroll visits one Raft group at a time. It reads each group from a fixed snapshot, in ascending unsigned
     * id order, and is unaffected by concurrent writes to that group. There is no common snapshot or ordering across
     * groups.
     *
     * <p>Each shard is read exactly once, even if it migrates during the scroll; this may require a second pass over
     * a group. A page can be empty even though more follow, so use {@link ScrollPage#isLast()} to detect the end.
     *
     * @param cursor {@link ScrollCursor#START}, or {@link ScrollPage#next()} of the previous page
     * @param limit maximum number of points, 1 to {@link GrapeClient#maxBatchPoints()}; the message size limit may
     *     reduce it
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of each group's snapshot
     * @return the points and the cursor for the next page
     * @throws GrapeException with {@code COMPACTED} if the snapshot is no longer available, {@code BATCH_TOO_LARGE}
     *     if {@code limit} is too high, or {@code UNKNOWN_COLLECTION} if the collection has been dropped
     */
    public ScrollPage scrollPage(ScrollCursor cursor, int limit, boolean withVectors, Consistency consistency) {
        client.checkNotPollingThread();
        return GrapeClient.await(scrollPageAsync(cursor, limit, withVectors, consistency));
    }

    /**
     * Asynchronous version of {@link #scrollPage}.
     *
     * @param cursor {@link ScrollCursor#START}, or {@link ScrollPage#next()} of the previous page
     * @param limit maximum number of points, 1 to {@link GrapeClient#maxBatchPoints()}; the message size limit may
     *     reduce it
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of each group's snapshot
     * @return a future for the page
     */
    public CompletableFuture<ScrollPage> scrollPageAsync(
            ScrollCursor cursor, int limit, boolean withVectors, Consistency consistency) {
        return new ScrollCall(router, collection, cursor).send(limit, withVectors, consistency);
    }

    /**
     * Iterates over all points, fetching pages on demand. The ordering, snapshot guarantees and exceptions are those
     * of {@link #scrollPage}.
     *
     * @param pageSize maximum number of points per request, 1 to {@link GrapeClient#maxBatchPoints()}
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of each group's snapshot
     * @return an iterable that starts a new scroll for each iterator; the iterators block and are not thread-safe
     */
    public Iterable<StoredPoint> scroll(int pageSize, boolean withVectors, Consistency consistency) {
        return () -> new ScrollIterator(pageSize, withVectors, consistency);
    }

    private final class ScrollIterator implements Iterator<StoredPoint> {
        private final int pageSize;
        private final boolean withVectors;
        private final Consistency consistency;
        private @Nullable ScrollPage page;
        private int nextIndex;

        ScrollIterator(int pageSize, boolean withVectors, Consistency consistency) {
            this.pageSize = pageSize;
            this.withVectors = withVectors;
            this.consistency = consistency;
        }

        @Override
        public boolean hasNext() {
            ScrollPage current = page;
            while (current == null || nextIndex == current.points().size()) {
                if (current != null && current.isLast()) {
                    return false;
                }
                ScrollCursor cursor = current == null ? ScrollCursor.START : current.next();
                current = scrollPage(cursor, pageSize, withVectors, consistency);
                page = current;
                nextIndex = 0;
            }
            return true;
        }

        @Override
        public StoredPoint next() {
            ScrollPage current = hasNext() ? page : null;
            if (current == null) {
                throw new NoSuchElementException("the scroll has no more points");
            }
            return current.points().get(nextIndex++);
        }
    }

    /**
     * Runs several exact or approximate searches in one request.
     *
     * @param queries vectors with the collection's dimension; copied
     * @param k maximum number of hits per query
     * @param exact whether to search exhaustively instead of using the graph index
     * @param consistency consistency level of the read
     * @return one result per query, in query order
     * @see #searchBatch(float[][], int, SearchOptions, Consistency)
     */
    public List<SearchResult> searchBatch(float[][] queries, int k, boolean exact, Consistency consistency) {
        client.checkNotPollingThread();
        return GrapeClient.await(searchBatchAsync(queries, k, exact, consistency));
    }

    /**
     * Runs several searches in one request, using {@link SearchOptions#DEFAULT}.
     *
     * @param queries vectors with the collection's dimension; copied
     * @param k maximum number of hits per query
     * @param consistency consistency level of the read
     * @return one result per query, in query order
     * @see #searchBatch(float[][], int, SearchOptions, Consistency)
     */
    public List<SearchResult> searchBatch(float[][] queries, int k, Consistency consistency) {
        return searchBatch(queries, k, false, consistency);
    }

    /**
     * Finds the {@code k} nearest points to each of several queries in one request. Each Raft group evaluates all of
     * the queries at the same log position.
     *
     * @param queries vectors with the collection's dimension; copied
     * @param k maximum number of hits per query
     * @param options search options, applied to every query
     * @param consistency consistency level of the read
     * @return one result per query, in query order
     * @throws GrapeException with {@code DIMENSION_MISMATCH} or {@code INVALID_K} if an argument is invalid
     */
    public List<SearchResult> searchBatch(float[][] queries, int k, SearchOptions options, Consistency consistency) {
        client.checkNotPollingThread();
        return GrapeClient.await(searchBatchAsync(queries, k, options, consistency));
    }

    /**
     * Asynchronous version of {@link #searchBatch(float[][], int, boolean, Consistency)}.
     *
     * @param queries vectors with the collection's dimension; copied
     * @param k maximum number of hits per query
     * @param exact whether to search exhaustively instead of using the graph index
     * @param consistency consistency level of the read
     * @return a future for the results, in query order
     */
    public CompletableFuture<List<SearchResult>> searchBatchAsync(
            float[][] queries, int k, boolean exact, Consistency consistency) {
        return searchBatchAsync(queries, k, exact ? SearchOptions.EXACT : SearchOptions.DEFAULT, consistency);
    }

    /**
     * Asynchronous version of {@link #searchBatch(float[][], int, SearchOptions, Consistency)}.
     *
     * @param queries vectors with the collection's dimension; copied
     * @param k maximum number of hits per query
     * @param options search options, applied to every query
     * @param consistency consistency level of the read
     * @return a future for the results, in query order
     */
    public CompletableFuture<List<SearchResult>> searchBatchAsync(
            float[][] queries, int k, SearchOptions options, Consistency consistency) {
        ClientRequest request = router.request().searchBatch(collection, queries, k, options);
        return router.call(request.withConsistency(consistency), ReplyDecoder::searchBatch);
    }

    /**
     * Retrieves points by numeric id or UUID.
     *
     * @param ids at least one id
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the read
     * @return one entry per id, in request order, including entries for points that do not exist
     */
    public GetResult get(PointIds ids, boolean withVectors, Consistency consistency) {
        client.checkNotPollingThread();
        return GrapeClient.await(getAsync(ids, withVectors, consistency));
    }

    /**
     * Asynchronous version of {@link #get}.
     *
     * @param ids at least one id
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the read
     * @return a future for the points, in request order
     */
    public CompletableFuture<GetResult> getAsync(PointIds ids, boolean withVectors, Consistency consistency) {
        ClientRequest request = router.request().get(collection, ids.high(), ids.low(), withVectors);
        return router.call(request.withConsistency(consistency), ReplyDecoder::get);
    }

    /**
     * Deletes points by numeric id or UUID. Ids that do not exist are ignored. The write is atomic within each Raft
     * group, but not across groups.
     *
     * @param ids at least one id
     * @return the result of the committed write
     */
    public WriteResult delete(PointIds ids) {
        client.checkNotPollingThread();
        return GrapeClient.await(deleteAsync(ids));
    }

    /**
     * Asynchronous version of {@link #delete}.
     *
     * @param ids at least one id
     * @return a future that completes when the write is committed
     */
    public CompletableFuture<WriteResult> deleteAsync(PointIds ids) {
        return router.call(router.request().delete(collection, ids.high(), ids.low(), null), ReplyDecoder::write);
    }

    /**
     * Renames the collection, keeping its id and points. The name is the only property of a collection that can be
     * changed.
     *
     * @param name 1 to 128 characters from {@code a-z}, {@code 0-9}, {@code _} and {@code -}
     * @return the updated description
     * @throws GrapeException with {@code COLLECTION_EXISTS} if the name is in use, {@code INVALID_COLLECTION} if it
     *     is invalid, or {@code UNKNOWN_COLLECTION} if the collection has been dropped
     */
    public CollectionInfo rename(String name) {
        client.checkNotPollingThread();
        GrapeClient.await(router.call(router.request().renameCollection(collection, name), ReplyDecoder::write));
        return client.collection(name);
    }

    /** Inserts points, or replaces them whole; see {@link #update(List)}. */
    public UpdateResult upsert(Point... points) {
        return upsert(List.of(points));
    }

    /** Inserts points, or replaces them whole; see {@link #update(List)}. */
    public UpdateResult upsert(List<Point> points) {
        return update(Update.upsert(points));
    }

    /** Asynchronous version of {@link #upsert(List)}; see {@link #updateAsync}. */
    public CompletableFuture<UpdateResult> upsertAsync(List<Point> points) {
        return updateAsync(List.of(Update.upsert(points)));
    }

    /** Applies write operations in order; see {@link #update(List)}. */
    public UpdateResult update(Update... operations) {
        return update(List.of(operations));
    }

    /**
     * Applies write operations in order, each exactly once.
     *
     * <p>The operations are divided into parts by Raft group and then by size, at 256 KiB. Each part is atomic and has
     * its own request timeout. The update as a whole is not atomic.
     *
     * @param operations any number of operations on any number of points
     * @return the totals of all operations
     * @throws UpdateException if a part fails; it reports the outcome of every part
     * @throws GrapeException of another class if an operation is invalid, in which case nothing was sent
     */
    public UpdateResult update(List<? extends Update> operations) {
        client.checkNotPollingThread();
        return GrapeClient.await(updateAsync(operations));
    }

    /**
     * Asynchronous version of {@link #update(List)}. Concurrent updates are not ordered. Do not modify the vectors or
     * payloads before the future completes. Cancelling it does not undo the parts that were sent.
     */
    public CompletableFuture<UpdateResult> updateAsync(List<? extends Update> operations) {
        return router.update(collection, List.copyOf(operations));
    }
}
