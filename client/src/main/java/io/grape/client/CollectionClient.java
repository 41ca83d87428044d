package io.grape.client;

import io.grape.codecs.GrapeException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What is asked of a collection as a whole: count, scroll, several searches at once, another name; and points by ids that are UUIDs.
 *
 * <p>Obtained from {@link GrapeClient#on}; it shares that client, with its rules of threads, deadlines and errors, and needs no
 * closing. A future that is cancelled before its request was sent withdraws the request; a cancelled read gives its places back. Any
 * thread.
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

    /** Returns the collection that is meant. */
    public CollectionInfo collection() {
        return collection;
    }

    /**
     * Counts the live points.
     *
     * @param consistency how new the count must be
     * @throws GrapeException UNKNOWN_COLLECTION
     */
    public CountResult count(Consistency consistency) {
        client.checkNotPolling();
        return GrapeClient.await(countAsync(consistency));
    }

    /** As {@link #count}, without waiting. */
    public CompletableFuture<CountResult> countAsync(Consistency consistency) {
        return router.call(router.request().count(collection).at(consistency), ReplyDecoder::count);
    }

    /**
     * Reads a page of points by ascending unsigned id. All pages that follow from one another are of one moment, whatever is
     * written meanwhile, and any replica may give them. Where points are spread over several groups, one group follows the
     * other, each with its ids in order and of a moment of its own. Shards that move between groups meanwhile are read once:
     * a group may be read a second time for those that it was given, and a page may be empty although others follow.
     *
     * @param cursor      {@link ScrollCursor#START}, or what the page before named
     * @param limit       most points, 1 to {@link GrapeClient#maxBatchPoints()}; fewer are given where the message is full
     * @param withVectors return vectors and payloads too
     * @param consistency how new the moment must be; only the first page asks for it
     * @throws GrapeException UNKNOWN_COLLECTION, BATCH_TOO_LARGE, COMPACTED
     */
    public ScrollPage scrollPage(ScrollCursor cursor, int limit, boolean withVectors, Consistency consistency) {
        client.checkNotPolling();
        return GrapeClient.await(scrollPageAsync(cursor, limit, withVectors, consistency));
    }

    /** As {@link #scrollPage}, without waiting. */
    public CompletableFuture<ScrollPage> scrollPageAsync(
            ScrollCursor cursor, int limit, boolean withVectors, Consistency consistency) {
        return new ScrollCall(router, collection, cursor).send(limit, withVectors, consistency);
    }

    /**
     * Returns all points in the order of {@link #scrollPage}, as of one moment; a page is read when it is needed. The iterator throws what
     * {@link #scrollPage} throws.
     *
     * @param pageSize    points of one request
     * @param withVectors return vectors and payloads too
     * @param consistency how new the moment must be
     */
    public Iterable<StoredPoint> scroll(int pageSize, boolean withVectors, Consistency consistency) {
        return () -> new Pages(pageSize, withVectors, consistency);
    }

    private final class Pages implements Iterator<StoredPoint> {
        private final int pageSize;
        private final boolean withVectors;
        private final Consistency consistency;
        private @Nullable ScrollPage page;
        private int at;

        Pages(int pageSize, boolean withVectors, Consistency consistency) {
            this.pageSize = pageSize;
            this.withVectors = withVectors;
            this.consistency = consistency;
        }

        @Override
        public boolean hasNext() {
            ScrollPage current = page;
            while (current == null || at == current.points().size()) {
                if (current != null && current.isLast()) {
                    return false;
                }
                ScrollCursor cursor = current == null ? ScrollCursor.START : current.next();
                current = scrollPage(cursor, pageSize, withVectors, consistency);
                page = current;
                at = 0;
            }
            return true;
        }

        @Override
        public StoredPoint next() {
            ScrollPage current = hasNext() ? page : null;
            if (current == null) {
                throw new NoSuchElementException("the scroll is at its end");
            }
            return current.points().get(at++);
        }
    }

    /**
     * Finds the k nearest points to each of several queries in one request, all of one position.
     *
     * @param queries     components of each, as many as the collection has
     * @param k           how many for each
     * @param exact       compare every point instead of asking the graph
     * @param consistency how new the answer must be
     * @return one result for each query, in order
     * @throws GrapeException DIMENSION_MISMATCH, INVALID_K, BATCH_TOO_LARGE if the answer could be longer than a message
     */
    public List<SearchResult> searchBatch(float[][] queries, int k, boolean exact, Consistency consistency) {
        client.checkNotPolling();
        return GrapeClient.await(searchBatchAsync(queries, k, exact, consistency));
    }

    /** As the other, by the graph where there is one. */
    public List<SearchResult> searchBatch(float[][] queries, int k, Consistency consistency) {
        return searchBatch(queries, k, false, consistency);
    }

    /** As the other, and as the options say, the same for all queries. */
    public List<SearchResult> searchBatch(float[][] queries, int k, SearchOptions options, Consistency consistency) {
        client.checkNotPolling();
        return GrapeClient.await(searchBatchAsync(queries, k, options, consistency));
    }

    /** As {@link #searchBatch}, without waiting. */
    public CompletableFuture<List<SearchResult>> searchBatchAsync(
            float[][] queries, int k, boolean exact, Consistency consistency) {
        return searchBatchAsync(queries, k, exact ? SearchOptions.EXACT : SearchOptions.DEFAULT, consistency);
    }

    /** As {@link #searchBatch}, as the options say, without waiting. */
    public CompletableFuture<List<SearchResult>> searchBatchAsync(
            float[][] queries, int k, SearchOptions options, Consistency consistency) {
        ClientRequest request = router.request().searchBatch(collection, queries, k, options);
        return router.call(request.at(consistency), ReplyDecoder::searchBatch);
    }

    /**
     * Reads points by ids of any kind.
     *
     * @param withVectors return vectors and payloads too
     * @return one for each id, in their order
     */
    public GetResult get(PointIds ids, boolean withVectors, Consistency consistency) {
        client.checkNotPolling();
        return GrapeClient.await(getAsync(ids, withVectors, consistency));
    }

    /** As {@link #get}, without waiting. */
    public CompletableFuture<GetResult> getAsync(PointIds ids, boolean withVectors, Consistency consistency) {
        ClientRequest request = router.request().get(collection, ids.most(), ids.least(), withVectors);
        return router.call(request.at(consistency), ReplyDecoder::get);
    }

    /** Removes points by ids of any kind; an absent one is not an error. */
    public WriteResult delete(PointIds ids) {
        client.checkNotPolling();
        return GrapeClient.await(deleteAsync(ids));
    }

    /** As {@link #delete}, without waiting. */
    public CompletableFuture<WriteResult> deleteAsync(PointIds ids) {
        return router.call(router.request().delete(collection, ids.most(), ids.least(), null), ReplyDecoder::write);
    }

    /**
     * Gives the collection another name; its id and points stay. Nothing else of a collection can be altered: dimension, metric
     * and element type are what its points were stored by.
     *
     * @param name that no other collection has
     * @return the collection as it is now
     * @throws GrapeException COLLECTION_EXISTS, INVALID_COLLECTION, UNKNOWN_COLLECTION
     */
    public CollectionInfo rename(String name) {
        client.checkNotPolling();
        GrapeClient.await(router.call(router.request().renameCollection(collection, name), ReplyDecoder::write));
        return client.collection(name);
    }
}
