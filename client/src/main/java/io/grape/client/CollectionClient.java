package io.grape.client;

import io.grape.client.admin.CompactionResult;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.CountResult;
import io.grape.client.collection.History;
import io.grape.client.collection.QueryOutcome;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.ScrollPage;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.call.CollectionBinding;
import io.grape.client.internal.call.CompactionCall;
import io.grape.client.internal.call.IndexingBacklog;
import io.grape.client.internal.call.KeyedWrites;
import io.grape.client.internal.call.QueryCall;
import io.grape.client.internal.call.ReadOptions;
import io.grape.client.internal.coordinator.Coordinator;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorSpec;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.strict.SourceRequest;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the points of one collection, and changes its schema.
 *
 * <p>Simple upserts and deletes are sent as plain messages. That affects only their speed.
 *
 * <p>The threading, timeout, cancellation and error rules of {@link GrapeClient} apply.
 *
 * <p>Thread-safe. Obtain an instance from {@link GrapeClient#collection(String)}. It shares that client's resources and does not need
 * to be closed.
 */
public final class CollectionClient {
    /** Bounds the time for which creating shard keys delays the other writes of a group. */
    private static final int KEYS_PER_UPDATE = 4096;

    private final GrapeClient client;
    private final RequestRouter router;
    private final CollectionBinding binding;
    private final ReadOptions options;

    CollectionClient(GrapeClient client, RequestRouter router, CollectionBinding binding, ReadOptions options) {
        this.client = client;
        this.router = router;
        this.binding = binding;
        this.options = options;
    }

    private CollectionClient with(ReadOptions changed) {
        return new CollectionClient(client, router, binding, changed);
    }

    /** Returns the collection as last looked up, without a request. For its counts, use {@link #describe}. */
    public CollectionInfo info() {
        return binding.cached();
    }

    /**
     * Returns a view whose reads use the given consistency level, unless a method takes its own.
     *
     * @param level the level; the default is {@link Consistency#LINEARIZABLE}
     * @return a lightweight view of the same collection
     */
    public CollectionClient withConsistency(Consistency level) {
        return with(new ReadOptions(
                Objects.requireNonNull(level, "level"),
                options.node(),
                options.heapListener(),
                options.shardKeys(),
                options.source()));
    }

    /**
     * Returns a view that reads one node's replicas with {@link Consistency#LOCAL}, for example to compare replicas. Its
     * reads are never redirected, so they fail if the node is unreachable or lacks a group that they need.
     *
     * @param nodeId one of {@link GrapeClient#memberIds}
     */
    public CollectionClient onNode(int nodeId) {
        return with(new ReadOptions(
                Consistency.LOCAL, nodeId, options.heapListener(), options.shardKeys(), options.source()));
    }

    /** Returns a view of the points of one shard key; see {@link #withShardKeys}. */
    public CollectionClient withShardKey(ShardKey key) {
        return withShardKeys(ShardKeySelector.of(key));
    }

    /**
     * Returns a view whose reads and writes use the given shard keys, unless a request or operation names its own. They
     * contact only the groups of those keys.
     *
     * @param selector keys of a collection with custom sharding
     * @return a lightweight view of the same collection
     */
    public CollectionClient withShardKeys(ShardKeySelector selector) {
        Objects.requireNonNull(selector, "selector");
        return with(new ReadOptions(
                options.consistency(), options.node(), options.heapListener(), selector, options.source()));
    }

    /**
     * Returns a view with its own time limit per call. The limit covers all stages of a query together.
     *
     * @param timeout a positive duration, which overrides {@link ClientConfig#requestTimeout()}
     * @return a lightweight view of the same collection
     */
    public CollectionClient withTimeout(Duration timeout) {
        if (!timeout.isPositive()) {
            throw ModelException.invalid("timeout is " + timeout + ", but must be positive");
        }
        long timeoutNs = Math.min(TimeUnit.NANOSECONDS.convert(timeout), Long.MAX_VALUE / 2);
        return new CollectionClient(client, router.withTimeout(timeoutNs), binding, options);
    }

    /**
     * Returns a view that rejects a write, before anything changes, unless {@link #update(List)} guarantees that it is
     * atomic. The error is {@code MESSAGE_TOO_LARGE} if the write exceeds a log entry, and {@code BAD_REQUEST} if its
     * points may be in different groups, also if the cluster gains a group while the write is in flight.
     *
     * @return a lightweight view of the same collection
     */
    public CollectionClient atomic() {
        return new CollectionClient(client, router.atomic(), binding, options);
    }

    /**
     * Returns a view that reports the heap which queries and their results are about to take, so that a server can bound it.
     *
     * @param listener receives the estimated bytes of each part of a read; it may throw to end the read
     * @return a lightweight view of the same collection
     */
    public CollectionClient withHeapListener(LongConsumer listener) {
        return with(new ReadOptions(
                options.consistency(), options.node(), listener, options.shardKeys(), options.source()));
    }

    /**
     * Returns a view for a server that translates a REST or gRPC request, so that strict mode can check all its members.
     *
     * @return a lightweight view of the same collection
     */
    public CollectionClient withSource(SourceRequest source) {
        return with(new ReadOptions(
                options.consistency(), options.node(), options.heapListener(), options.shardKeys(), source));
    }

    /** Looks the collection up, and returns the API that converts text to vectors for it with a model of the node. */
    public TextEmbedder embedder() {
        var fixed = new CollectionBinding(client.catalog(), null, binding.refreshDefinition());
        return new TextEmbedder(router, client.catalog(), fixed, new CollectionClient(client, router, fixed, options));
    }

    /**
     * Ranks points. A query without prefetches or point ids as inputs takes one round trip.
     *
     * @param request what to rank, and what to return of each hit
     * @return the hits, best first, and the plan that each group chose
     * @throws GrapeException with {@code UNKNOWN_POINT} if an input id does not exist, {@code UNKNOWN_VECTOR},
     *     {@code DIMENSION_MISMATCH} or {@code BAD_REQUEST} if the query does not fit the schema, or {@code INVALID_K}
     *     or {@code MESSAGE_TOO_LARGE} if the result would be too large
     */
    public QueryResult query(QueryRequest request) {
        return read(call -> call.query(request));
    }

    /** Asynchronous version of {@link #query(QueryRequest)}. */
    public CompletableFuture<QueryResult> queryAsync(QueryRequest request) {
        return readAsync(Coordinator.onlyStage(request, options.shardKeys()), call -> call.query(request));
    }

    /**
     * Runs several queries, which share their round trips. If one fails, the whole call fails.
     *
     * @param requests the queries
     * @return one result per query, in order
     */
    public List<QueryResult> queryBatch(List<QueryRequest> requests) {
        return read(call -> call.queryBatch(requests));
    }

    /** Asynchronous version of {@link #queryBatch(List)}. */
    public CompletableFuture<List<QueryResult>> queryBatchAsync(List<QueryRequest> requests) {
        List<QueryRequest> copy = List.copyOf(requests);
        return readAsync(null, call -> call.queryBatch(copy));
    }

    /**
     * Like {@link #queryBatch}, but a faulty query, such as one by an unknown point, fails alone. A timeout, an unavailable
     * group or strict mode still fails the call.
     *
     * @return one outcome per query, in order
     */
    public List<QueryOutcome> queryEach(List<QueryRequest> requests) {
        try {
            return queryBatch(requests).stream()
                    .map(result -> new QueryOutcome(result.hits(), null))
                    .toList();
        } catch (GrapeException failure) {
            QueryOutcome failed = QueryOutcome.failed(failure);
            if (failure.code() == ErrorCode.UNKNOWN_COLLECTION) {
                describe(); // Throws if it is this collection, and not one in which a query looks points up.
            }
            return requests.size() == 1
                    ? List.of(failed)
                    : requests.stream()
                            .map(request -> queryEach(List.of(request)).getFirst())
                            .toList();
        }
    }

    /**
     * Runs a query and groups its hits by a payload field.
     *
     * @param request see {@link QueryRequest#groupBy}
     * @return the groups, ordered by their best hits
     */
    public List<HitGroup> queryGroups(GroupsRequest request) {
        return read(call -> call.groups(request));
    }

    /** Asynchronous version of {@link #queryGroups(GroupsRequest)}. */
    public CompletableFuture<List<HitGroup>> queryGroupsAsync(GroupsRequest request) {
        return readAsync(null, call -> call.groups(request));
    }

    /**
     * Reads points by id.
     *
     * @param request the ids, and what to return of each point
     * @return the points that exist, in request order
     */
    public List<Hit> retrieve(RetrieveRequest request) {
        return read(call -> call.coordinator().retrieve(request));
    }

    /** Asynchronous version of {@link #retrieve(RetrieveRequest)}. */
    public CompletableFuture<List<Hit>> retrieveAsync(RetrieveRequest request) {
        return readAsync(
                Coordinator.onlyStage(request, options.shardKeys()),
                call -> call.coordinator().retrieve(request));
    }

    /**
     * Reads one page of points, ordered across all groups. Pages share no snapshot: a scroll in id order returns
     * exactly once each point that matches throughout it. The points of several shard keys that share an id are on one
     * page, which can make a page shorter than the limit, or longer if it has only that id.
     *
     * @param request the filter, the first id and the page size
     * @return the points, and the offset of the next page
     */
    public ScrollPage scroll(ScrollRequest request) {
        return read(call -> call.scroll(request));
    }

    /** Asynchronous version of {@link #scroll(ScrollRequest)}. */
    public CompletableFuture<ScrollPage> scrollAsync(ScrollRequest request) {
        return readAsync(null, call -> call.scroll(request));
    }

    /**
     * Iterates over all matching points in id order, reading {@linkplain #scroll pages} on demand. Unlike a page, it
     * does not limit how many shard keys may share an id.
     *
     * @param request the first page, which must not be ordered by a field
     * @return an iterable that starts a new scroll for each iterator; the iterators block and are not thread-safe
     */
    public Iterable<Hit> scrollAll(ScrollRequest request) {
        if (request.orderBy() != null) {
            throw ModelException.badRequest("scrollAll cannot order by a field; call scroll with start_from instead");
        }
        StrictMode strict = StrictMode.of(info().schema());
        if (strict != null && request.limit() > strict.limit(StrictMode.Limit.MAX_QUERY_LIMIT)) {
            return scrollAll(request.limit((int) strict.limit(StrictMode.Limit.MAX_QUERY_LIMIT)));
        }
        // A page is followed by the first point of the next one, if there is one.
        return () -> Stream.iterate(
                        readPage(request, null),
                        Objects::nonNull,
                        page -> page.size() > request.limit()
                                ? readPage(request, page.getLast().position())
                                : null)
                .flatMap(page -> page.stream().limit(request.limit()))
                .map(hit -> hit.toHit(request.withVectors()))
                .iterator();
    }

    private List<StageHit> readPage(ScrollRequest request, @Nullable IdPosition from) {
        return read(call -> call.scrollEveryPoint(request, from));
    }

    /**
     * Lists all shard keys of the collection, whichever keys this view selects. It reads them from every group in pages,
     * so a key that is created or deleted meanwhile may or may not be listed.
     *
     * @return numbers, then strings, each ascending; empty without custom sharding
     */
    public List<ShardKey> shardKeys() {
        return read(call -> call.coordinator().shardKeys());
    }

    /**
     * Returns whether a shard key exists. Contacts only the key's group.
     *
     * @throws GrapeException with {@code BAD_REQUEST} unless the collection has custom sharding
     */
    public boolean hasShardKey(ShardKey key) {
        return read(call -> call.coordinator().hasShardKey(key));
    }

    /** Counts all points. */
    public CountResult count() {
        return count(Filter.all());
    }

    /**
     * Counts points exactly.
     *
     * @param filter condition on the points, or {@link Filter#all()}
     * @return the total across all groups
     */
    public CountResult count(Filter filter) {
        return read(call -> call.count(filter));
    }

    /** Asynchronous version of {@link #count(Filter)}. */
    public CompletableFuture<CountResult> countAsync(Filter filter) {
        return readAsync(null, call -> call.count(filter));
    }

    /**
     * Counts the points that have a value of the indexed type in a field. While the index is being built, the count may
     * cover only the points indexed so far.
     *
     * @param path path of the field
     * @return the total across all groups and shard keys, or 0 if the field has no index
     */
    public long indexedPoints(String path) {
        return indexedPoints(List.of(PayloadPath.parse(path))).getFirst();
    }

    /** Like {@link #indexedPoints(String)}, for several fields in one request. */
    public List<Long> indexedPoints(List<PayloadPath> paths) {
        return read(call -> call.coordinator().indexedPoints(paths));
    }

    /** Asynchronous version of {@link #indexedPoints(String)}. */
    public CompletableFuture<Long> indexedPointsAsync(String path) {
        return readAsync(
                null,
                call -> call.coordinator()
                        .indexedPoints(List.of(PayloadPath.parse(path)))
                        .getFirst());
    }

    /**
     * Counts the points per value of a field, exactly.
     *
     * @param request the field, the filter and the number of values
     * @return the most frequent values, with ties in ascending order
     * @throws GrapeException with {@code BAD_REQUEST} if the field has no keyword, integer, UUID or bool index
     */
    public List<FacetCount> facet(FacetRequest request) {
        return read(call -> call.facet(request));
    }

    /** Asynchronous version of {@link #facet(FacetRequest)}. */
    public CompletableFuture<List<FacetCount>> facetAsync(FacetRequest request) {
        return readAsync(null, call -> call.facet(request));
    }

    /**
     * Samples points and finds the nearest neighbours of each within the sample.
     *
     * @param request the size of the sample and the number of neighbours
     * @return the pairs; none if fewer than two points match
     */
    public DistanceMatrix matrix(MatrixRequest request) {
        return read(call -> call.matrix(request));
    }

    /** Asynchronous version of {@link #matrix(MatrixRequest)}. */
    public CompletableFuture<DistanceMatrix> matrixAsync(MatrixRequest request) {
        return readAsync(null, call -> call.matrix(request));
    }

    private <T> T read(Function<QueryCall, T> operation) {
        return binding.read(router, options, operation);
    }

    private <T> CompletableFuture<T> readAsync(@Nullable Stage onlyStage, Function<QueryCall, T> operation) {
        return binding.readAsync(router, options, client.asyncReads(), onlyStage, operation);
    }

    /**
     * Renames the collection, keeping its id and points. A view opened by the old name no longer finds it.
     *
     * @param name 1 to 255 characters, without {@code < > : " / \ | ? *}
     * @return the updated description
     * @throws GrapeException with {@code COLLECTION_EXISTS} if the name is in use, {@code VALIDATION_FAILED} if it
     *     is invalid, or {@code UNKNOWN_COLLECTION} if the collection has been dropped
     */
    public CollectionInfo rename(String name) {
        return binding.remember(client.catalog().rename(binding.resolve(), name));
    }

    /** Returns the earlier times at which the collection can be read, and when its points changed. */
    public History history() {
        return ClusterHistory.read(router, describe(), 0).toHistory();
    }

    /**
     * Frees the disk space of all points deleted or overwritten so far, on every replica, and waits until the old files
     * are gone. Reads and writes continue meanwhile. Replicas also compact by themselves once enough space is wasted.
     *
     * <p>The live points are copied, and keep their graph neighbors. The call waits for as long as the nodes respond;
     * interrupting it does not stop them. Requires the admin role.
     *
     * @return the sizes before and after
     * @throws GrapeException with {@code STORAGE_FULL} if a node has no space for the copy, or {@code TIMED_OUT} if one
     *     is unreachable; the other nodes are still compacted
     */
    public CompactionResult compact() {
        return compact(false);
    }

    /**
     * Like {@link #compact}, but also builds the vector indexes again, even if no point was deleted. This costs as much
     * CPU as indexing the points did. Searches use the old indexes meanwhile.
     *
     * @return the sizes before and after
     * @throws GrapeException like {@link #compact}
     */
    public CompactionResult rebuild() {
        return compact(true);
    }

    private CompactionResult compact(boolean rebuildsGraphs) {
        CollectionInfo collection = binding.resolve();
        // A linearizable read gives the positions that include every acknowledged write.
        return new CompactionCall(router, collection, rebuildsGraphs)
                .run(client.collection(collection).count().positions());
    }

    /** Fetches the current schema, point count and indexing progress. */
    public CollectionInfo describe() {
        return binding.refresh();
    }

    /**
     * Returns the number of vectors that the slowest replica of each group has yet to index. {@link #describe} covers only
     * the leaders, but followers serve searches too. Replicas that fail or do not respond within five seconds are left out.
     */
    public long indexingBacklog() {
        CollectionInfo leaders = describe();
        return Math.max(leaders.unindexedVectors(), new IndexingBacklog(router, leaders).ofSlowestReplicas());
    }

    /** Adds a named vector, which existing points lack; see {@link #alter}. */
    public CollectionInfo addVector(String name, VectorSpec spec) {
        return alter(List.of(new SchemaChange.AddVector(name, spec)));
    }

    /** Permanently removes a named vector from the schema and from every point; see {@link #alter}. */
    public CollectionInfo dropVector(String name) {
        return alter(List.of(new SchemaChange.DropVector(name)));
    }

    /** Creates a payload index with default options; see {@link #createIndex(String, PayloadIndex)}. */
    public CollectionInfo createIndex(String path, IndexType type) {
        return createIndex(path, PayloadIndex.of(type));
    }

    /** Creates or replaces a payload index. It can be used at once, and is built in the background. */
    public CollectionInfo createIndex(String path, PayloadIndex index) {
        return alter(List.of(new SchemaChange.CreateIndex(PayloadPath.parse(path), index)));
    }

    /** Drops a payload index, if it exists; see {@link #alter}. */
    public CollectionInfo dropIndex(String path) {
        return alter(List.of(new SchemaChange.DropIndex(PayloadPath.parse(path))));
    }

    /**
     * Makes each point expire at the datetime in a payload field, which gets a datetime index if it has none. Expired
     * points, including those already stored, are deleted in the background, and reads return them until then.
     *
     * @throws GrapeException with {@code BAD_REQUEST} if the field has an index of another type
     */
    public CollectionInfo setExpiry(String path) {
        return alter(List.of(new SchemaChange.SetExpiry(PayloadPath.parse(path))));
    }

    /** Turns expiry off. No point expires after this call has returned. The field keeps its index. */
    public CollectionInfo dropExpiry() {
        return alter(List.of(new SchemaChange.SetExpiry(null)));
    }

    /** Sets the search breadth of searches that specify none: 1 to 4,096, or 0 to let the server choose. */
    public CollectionInfo setDefaultEf(int ef) {
        return alter(List.of(new SchemaChange.SetDefaultEf(ef)));
    }

    /** Sets the mean recall to which the server tunes the search breadth: 0.5 to 0.999; see {@link CollectionInfo#recall}. */
    public CollectionInfo setRecallTarget(double recall) {
        return alter(List.of(RecallTarget.change(recall)));
    }

    /** Changes the given settings of strict mode, and keeps the others; see {@link #alter}. */
    public CollectionInfo setStrictMode(StrictMode settings) {
        return alter(List.of(new SchemaChange.SetOptions(settings.toOptions())));
    }

    /** Merges members into the collection's metadata. A null value removes its member. */
    public CollectionInfo setMetadata(Map<String, ?> members) {
        return alter(List.of(new SchemaChange.SetMetadata(Payloads.of(members))));
    }

    /**
     * Applies schema changes in order as one step, and waits until every group has the new schema.
     *
     * @return the description after the change
     * @throws GrapeException with {@code BAD_REQUEST}, {@code VALIDATION_FAILED} or {@code COLLECTION_LIMIT} if a
     *     change does not fit the schema; nothing is then changed
     */
    public CollectionInfo alter(List<SchemaChange> changes) {
        return binding.alter(changes);
    }

    /**
     * Creates a shard key, as the first upsert under it does. This is an ordinary write to the key's group, and needs the
     * same permission.
     *
     * @throws GrapeException with {@code SHARD_KEY_EXISTS}, or {@code BAD_REQUEST} unless the collection has custom sharding
     */
    public void createShardKey(ShardKey key) {
        update(Update.KeyChange.CREATE.shardKey(key));
    }

    /**
     * Creates those of the shard keys that do not exist, many per log entry. After a failure it can be repeated.
     *
     * @return the number of keys that were created
     */
    public long createShardKeys(List<ShardKey> keys) {
        long created = 0;
        int step = router.requiresAtomicWrites() ? keys.size() : KEYS_PER_UPDATE;
        for (int start = 0; start < keys.size(); start += step) {
            List<ShardKey> some = keys.subList(start, Math.min(keys.size(), start + step));
            created += update(Update.KeyChange.CREATE_IF_ABSENT.shardKey(new ShardKeySelector.Keys(some)))
                    .changed();
        }
        return created;
    }

    /**
     * Deletes a shard key and its points. The points are deleted in bounded steps, which reads can observe, and the key
     * last. After a failure the key may remain with some of its points; repeat the call. An {@link #atomic} view rejects it.
     *
     * @throws GrapeException with {@code UNKNOWN_SHARD_KEY}, or {@code BAD_REQUEST} unless the collection has custom sharding
     */
    public void deleteShardKey(ShardKey key) {
        if (router.requiresAtomicWrites()) {
            throw ModelException.badRequest("deleting a shard key cannot be atomic, because it takes several log"
                    + " entries; nothing was deleted, so omit the atomic option");
        }
        // An alias that is switched between two steps must not redirect the deletion.
        CollectionClient fixed = new CollectionClient(client, router, binding.fixed(), options);
        long deleted;
        do {
            deleted = fixed.update(Update.KeyChange.SHRINK.shardKey(key)).changed();
        } while (deleted == Update.KeyChange.SHRINK_POINTS);
        fixed.update(Update.KeyChange.DELETE.shardKey(key));
    }

    /** Inserts points, or replaces them whole; see {@link #update(List)}. */
    public WriteResult upsert(Point... points) {
        return upsert(List.of(points));
    }

    /** Inserts points, or replaces them whole; see {@link #update(List)}. */
    public WriteResult upsert(List<Point> points) {
        return update(Update.upsert(points));
    }

    /** Asynchronous version of {@link #upsert(List)}; see {@link #updateAsync}. */
    public CompletableFuture<WriteResult> upsertAsync(List<Point> points) {
        return updateAsync(List.of(Update.upsert(points)));
    }

    /** Deletes points by numeric id. Ids that do not exist are ignored; see {@link #update(List)}. */
    public WriteResult delete(long... ids) {
        return delete(Selector.ids(ids));
    }

    /** Deletes points by id or by filter; see {@link #update(List)}. */
    public WriteResult delete(Selector points) {
        return update(Update.delete(points));
    }

    /** Asynchronous version of {@link #delete(Selector)}; see {@link #updateAsync}. */
    public CompletableFuture<WriteResult> deleteAsync(Selector points) {
        return updateAsync(List.of(Update.delete(points)));
    }

    /** Applies write operations in order; see {@link #update(List)}. */
    public WriteResult update(Update... operations) {
        return update(List.of(operations));
    }

    /**
     * Applies write operations in order, each exactly once.
     *
     * <p>An update that fits a log entry of 8 MiB is atomic if it concerns one point or one shard key, or if the cluster
     * has one data group. Any other update is divided into parts by Raft group and by size, unless this view is
     * {@link #atomic}. Each part is atomic and has its own request timeout.
     *
     * @param operations any number of operations on any number of points
     * @return the totals of all operations
     * @throws io.grape.client.collection.UpdateException if a part fails; it reports the outcome of every part
     * @throws GrapeException of another class if an operation is invalid, in which case nothing was sent
     */
    public WriteResult update(List<? extends Update> operations) {
        router.checkNotPollingThread();
        return FutureReply.await(updateAsync(operations));
    }

    /**
     * Asynchronous version of {@link #update(List)}. Concurrent updates are not ordered. Do not modify the vectors or
     * payloads before the future completes. Cancelling it does not undo the parts that were sent.
     */
    public CompletableFuture<WriteResult> updateAsync(List<? extends Update> operations) {
        return binding.update(router, perKey(operations), options.source());
    }

    /** Throws what {@link #update(List)} would before sending anything. */
    void checkUpdate(List<Update> operations) {
        binding.checkUpdate(router, perKey(operations), options.source());
    }

    /** Reads need no such default, because the nodes confine them to the keys that the caller has at that time. */
    private List<Update> perKey(List<? extends Update> operations) {
        ShardKey implied = options.shardKeys() == null ? info().impliedShardKey() : null;
        return KeyedWrites.perKey(operations, implied == null ? options.shardKeys() : ShardKeySelector.of(implied));
    }
}
