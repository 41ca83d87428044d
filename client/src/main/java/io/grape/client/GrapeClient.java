package io.grape.client;

import io.grape.client.session.ClientCore;
import io.grape.client.session.Credential;
import io.grape.client.session.ReplyHandler;
import io.grape.client.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardTable;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * A thread-safe client for a Grape cluster. It owns a polling thread and network resources, so create one, share it,
 * and {@linkplain #close close} it when done.
 *
 * <pre>{@code
 * try (GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:9410"))) {
 *     CollectionInfo films = client.createCollection("films", 3, Metric.COSINE);
 *     client.upsert(films, new PointBatch(3).add(1, new float[] {0.9f, 0.1f, 0f}));
 *
 *     float[] query = {1f, 0f, 0.1f};
 *     for (SearchHit hit : client.search(films, query, 5, Consistency.LINEARIZABLE).hits()) {
 *         System.out.println(hit.id() + " " + hit.score());
 *     }
 * }
 * }</pre>
 *
 * <h2>Writes and retries</h2>
 *
 * <p>A write succeeds only after the cluster has committed it. The client follows leader changes and shard
 * migrations, and retries until the {@linkplain ClientConfig#requestTimeout() request timeout}. The cluster
 * deduplicates these retries by client id and sequence number, so a write is never applied twice. A write that fails
 * with {@code TIMED_OUT} may or may not have been applied.
 *
 * <h2>Asynchronous calls</h2>
 *
 * <p>Futures may complete on the polling thread, so dependent stages must not block unless they run on another executor.
 * Blocking methods throw {@link IllegalStateException} on the polling thread. Cancelling a future discards a read or
 * an unsent write, but does not undo a write that has been sent.
 *
 * <h2>Backpressure</h2>
 *
 * <p>A request occupies one of {@link ClientConfig#maxInFlight()} slots for each Raft group that it involves. If too
 * few are free, even the asynchronous methods block, and throw {@code BACK_PRESSURE} after the request timeout. Use
 * {@link #callbacks} to avoid waiting for slots.
 *
 * <h2>Errors</h2>
 *
 * <p>Failures are reported as {@link GrapeException}, and {@link RetryAdvice#of} classifies their codes. Asynchronous
 * methods throw directly if a request fails client-side validation or cannot be submitted, and report all later
 * failures through the future.
 */
public final class GrapeClient implements AutoCloseable {

    private final ClientCore core;
    private final long clientId;
    private final CatalogClient catalog;
    private final RequestRouter router;
    private final AsyncReads asyncReads;

    private GrapeClient(ClientCore core, long clientId, RequestRouter router) {
        this.core = core;
        this.clientId = clientId;
        this.router = router;
        this.asyncReads = new AsyncReads(core);
        this.catalog = new CatalogClient(this, router, router.timeoutNs());
    }

    /**
     * Connects to a cluster. Blocks until a node has accepted a session and sent the shard table.
     *
     * @param config seed nodes and client settings
     * @return a connected client, which the caller must close
     * @throws GrapeException with {@code TIMED_OUT} if no node responds within the connect timeout, or with
     *     {@code AUTHENTICATION_FAILED} or {@code UNSUPPORTED_VERSION} if a node rejects the session
     */
    public static GrapeClient connect(ClientConfig config) {
        return open(config, false);
    }

    /**
     * Connects a client that serves many API keys with one thread and one session per node, as a proxy needs. It has no
     * rights itself: the configured key, which may be any valid one, only opens the first sessions. Send requests
     * through {@link #withCredentials}. Sequenced writes are not available.
     *
     * @throws GrapeException as {@link #connect(ClientConfig)} does
     */
    public static GrapeClient connectShared(ClientConfig config) {
        return open(config, true);
    }

    private static GrapeClient open(ClientConfig config, boolean isShared) {
        SecureRandom random = new SecureRandom();
        long clientId = config.clientId() != 0 ? config.clientId() : randomClientId(random);
        ClientCore core = Connector.open(config, clientId, random, isShared);
        core.setBulkLoad(config.bulkLoad());
        return over(core, clientId, config.requestTimeout());
    }

    /**
     * Creates a client on a session layer with its own network and clock, as the simulator does. Applications use
     * {@link #connect}.
     *
     * @param core the session layer, which is closed with the client
     * @param clientId the client id in the core's configuration
     * @param requestTimeout time limit of each request
     * @return a client that can send requests once the core has a shard table
     */
    public static GrapeClient over(ClientCore core, long clientId, Duration requestTimeout) {
        RequestRouter router = new RequestRouter(core, true, requestTimeout.toNanos());
        core.resplitter(router::resplit);
        return new GrapeClient(core, clientId, router);
    }

    /**
     * Returns a view of a {@linkplain #connectShared shared client} whose requests have exactly the rights of an API key.
     * The executing node verifies the key for each request.
     *
     * <p>Keep one view per key: it caches the key's collections, and may use four fifths of {@code maxInFlight}. A view
     * holds no resources. Closing it closes the shared client.
     */
    public GrapeClient withCredentials(byte[] apiKey) {
        return new GrapeClient(core, clientId, router.withCredential(new Credential(apiKey, core.maxInFlight())));
    }

    private static long randomClientId(SecureRandom random) {
        long value = random.nextLong();
        return value == 0 ? 1 : value;
    }

    /**
     * Creates a collection with one dense vector; see {@link #createCollection(String, CollectionSchema)}.
     *
     * @param name 1 to 255 characters, without {@code < > : " / \ | ? *}
     * @param dimension number of dimensions of each vector, 1 to 65,536
     * @param metric distance metric used by searches
     * @return the new or existing collection
     */
    public CollectionInfo createCollection(String name, int dimension, Metric metric) {
        return createCollection(name, CollectionSchema.of(dimension, metric));
    }

    /**
     * Creates a collection and waits until it is ready for writes. Idempotent: an existing collection of that name is
     * returned as is if it has all the requested vectors, indexes and settings.
     *
     * @throws GrapeException with {@code COLLECTION_EXISTS} if the name belongs to an alias or to a collection with a
     *     different schema, or {@code VALIDATION_FAILED} if an argument is invalid
     */
    public CollectionInfo createCollection(String name, CollectionSchema schema) {
        return catalog.create(name, schema, false);
    }

    /** Creates a collection, and fails with {@code COLLECTION_EXISTS} if the name is in use, whatever its schema. */
    public CollectionInfo createNewCollection(String name, CollectionSchema schema) {
        return catalog.create(name, schema, true);
    }

    /**
     * Permanently deletes a collection with its points and aliases, and waits until every group has done so.
     *
     * @param name the collection's own name; an alias is not accepted
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if the collection does not exist
     */
    public void dropCollection(String name) {
        catalog.drop(name);
    }

    /** Returns all collections with their point counts, using a linearizable read. */
    public List<CollectionInfo> listCollections() {
        return catalog.list();
    }

    /**
     * Looks up a collection. Each call queries the cluster, so reuse the result.
     *
     * @param name the collection's name or an alias
     * @return the collection's current description
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if the collection does not exist
     */
    public CollectionInfo collection(String name) {
        return catalog.get(name);
    }

    /** Looks up a collection that may not exist, by name or alias. */
    public Optional<CollectionInfo> findCollection(String name) {
        return catalog.find(name);
    }

    /** Changes aliases; see {@link #updateAliases(List)}. */
    public void updateAliases(AliasAction... actions) {
        updateAliases(List.of(actions));
    }

    /**
     * Applies the actions in order as one atomic step, and waits until every group has the result.
     *
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if a target or a renamed alias does not exist, or
     *     {@code COLLECTION_EXISTS} if an alias would have the name of a collection; nothing is then changed
     */
    public void updateAliases(List<AliasAction> actions) {
        catalog.updateAliases(actions);
    }

    /** Returns the name of the collection that each alias points at, ordered by alias. */
    public Map<String, String> aliases() {
        Map<String, String> targets = new TreeMap<>();
        listCollections().forEach(info -> info.aliases().forEach(alias -> targets.put(alias, info.name())));
        return targets;
    }

    CatalogClient catalog() {
        return catalog;
    }

    /**
     * Inserts points, replacing any that have the same ids.
     *
     * <p>The batch is split by size, as {@link PointBatch} describes, and among the Raft groups that own its points.
     * Each part is atomic, but the batch as a whole
     * is not: if one group rejects its part, the others may still commit theirs. For bulk loads, see
     * {@link BatchIngestor}.
     *
     * @param collection the target collection
     * @param batch the points to write; may be reused as soon as this method returns
     * @return the result of the committed write
     * @throws GrapeException with {@code EMPTY_BATCH}, {@code DIMENSION_MISMATCH} or {@code BATCH_TOO_LARGE} if the
     *     batch is invalid, {@code VERSION_MISMATCH} if a {@linkplain PointBatch#ifVersion condition} fails, or
     *     another code if the cluster rejects the write
     */
    public WriteResult upsert(CollectionInfo collection, PointBatch batch) {
        checkNotPollingThread();
        return await(upsertAsync(collection, batch));
    }

    /**
     * Asynchronous version of {@link #upsert}.
     *
     * <p>Writes are sent in submission order, but retries can reorder them. If the order of two writes matters, wait
     * for the first to complete before submitting the second.
     *
     * @param collection the target collection
     * @param batch the points to write; may be reused as soon as this method returns
     * @return a future that completes when the write is committed
     */
    public CompletableFuture<WriteResult> upsertAsync(CollectionInfo collection, PointBatch batch) {
        return router.call(router.request().upsert(collection, batch), ReplyDecoder::write);
    }

    void submitUpsert(CollectionInfo collection, PointBatch batch, ReplyHandler reply) {
        router.send(router.request().upsert(collection, batch), reply);
    }

    /**
     * Deletes points. Ids that do not exist are ignored. The write is atomic within each Raft group, but not across
     * groups.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @return the result of the committed write
     * @throws GrapeException with {@code EMPTY_BATCH} if there are no ids
     * @see CollectionClient#delete
     */
    public WriteResult delete(CollectionInfo collection, long... ids) {
        checkNotPollingThread();
        return await(deleteAsync(collection, ids));
    }

    /**
     * Asynchronous version of {@link #delete}.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @return a future that completes when the write is committed
     */
    public CompletableFuture<WriteResult> deleteAsync(CollectionInfo collection, long... ids) {
        return router.call(router.request().delete(collection, null, ids, null), ReplyDecoder::write);
    }

    /**
     * Asynchronous version of {@link #deleteIf}.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param expectedVersions for each id, the version returned by a read, or {@link PointBatch#ANY_VERSION}
     * @return a future that completes when the write is committed, or fails with {@code VERSION_MISMATCH}
     */
    public CompletableFuture<WriteResult> deleteIfAsync(
            CollectionInfo collection, long[] ids, long[] expectedVersions) {
        RequestValidator.checkExpectedVersions(ids, expectedVersions);
        return router.call(router.request().delete(collection, null, ids, expectedVersions), ReplyDecoder::write);
    }

    /**
     * Deletes points if they have the expected versions.
     *
     * <p>Each Raft group evaluates its conditions independently. A group that finds a mismatch deletes nothing, but
     * other groups may still delete their points.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param expectedVersions for each id, the version returned by a read, or {@link PointBatch#ANY_VERSION}
     * @return the result of the committed write
     * @throws GrapeException with {@code VERSION_MISMATCH} if a point has a different version
     */
    public WriteResult deleteIf(CollectionInfo collection, long[] ids, long[] expectedVersions) {
        checkNotPollingThread();
        return await(deleteIfAsync(collection, ids, expectedVersions));
    }

    /**
     * Returns the {@code k} points nearest to {@code query}, using {@link SearchOptions#DEFAULT}.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read
     * @return up to {@code k} hits, best first
     * @see #search(CollectionInfo, float[], int, Consistency, SearchOptions)
     */
    public SearchResult search(CollectionInfo collection, float[] query, int k, Consistency consistency) {
        return search(collection, query, k, consistency, SearchOptions.DEFAULT);
    }

    /**
     * Returns the {@code k} points nearest to {@code query}.
     *
     * <p>The search is approximate if the collection has a graph index, unless the options request an
     * {@linkplain SearchOptions#exact() exact} search. {@link SearchResult#exact()} reports which was performed.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read
     * @param options accuracy settings
     * @return up to {@code k} hits, best first
     * @throws GrapeException with {@code DIMENSION_MISMATCH}, {@code INVALID_K} or {@code INVALID_EF}
     *     if an argument is invalid, or {@code UNKNOWN_COLLECTION} if the collection has been
     *     dropped
     */
    public SearchResult search(
            CollectionInfo collection, float[] query, int k, Consistency consistency, SearchOptions options) {
        checkNotPollingThread();
        return await(searchAsync(collection, query, k, consistency, options));
    }

    /**
     * Asynchronous version of {@link #search(CollectionInfo, float[], int, Consistency)}.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read
     * @return a future for up to {@code k} hits, best first
     */
    public CompletableFuture<SearchResult> searchAsync(
            CollectionInfo collection, float[] query, int k, Consistency consistency) {
        return searchAsync(collection, query, k, consistency, SearchOptions.DEFAULT);
    }

    /**
     * Asynchronous version of {@link #search(CollectionInfo, float[], int, Consistency, SearchOptions)}.
     *
     * @param collection the target collection
     * @param query vector with the collection's dimension; copied
     * @param k maximum number of hits, from 1 to the server's limit
     * @param consistency consistency level of the read
     * @param options accuracy settings
     * @return a future for up to {@code k} hits, best first
     */
    public CompletableFuture<SearchResult> searchAsync(
            CollectionInfo collection, float[] query, int k, Consistency consistency, SearchOptions options) {
        ClientRequest request = router.request().search(collection, query, k, options);
        return router.call(request.withConsistency(consistency), ReplyDecoder::search);
    }

    /**
     * Retrieves points by id.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the read
     * @return one entry per id, in request order, including entries for points that do not exist
     * @see CollectionClient#get
     */
    public GetResult get(CollectionInfo collection, long[] ids, boolean withVectors, Consistency consistency) {
        checkNotPollingThread();
        return await(getAsync(collection, ids, withVectors, consistency));
    }

    /**
     * Asynchronous version of {@link #get}.
     *
     * @param collection the target collection
     * @param ids at least one unsigned numeric id; copied
     * @param withVectors whether to include vectors and payloads
     * @param consistency consistency level of the read
     * @return a future for the points, in request order
     */
    public CompletableFuture<GetResult> getAsync(
            CollectionInfo collection, long[] ids, boolean withVectors, Consistency consistency) {
        ClientRequest request = router.request().get(collection, null, ids, withVectors);
        return router.call(request.withConsistency(consistency), ReplyDecoder::get);
    }

    /**
     * Returns the API for queries, count, scroll, batch search, rename and access by UUID.
     *
     * @param collection the target collection
     * @return a lightweight view that shares this client's resources
     */
    public CollectionClient on(CollectionInfo collection) {
        return new CollectionClient(this, router, new CollectionBinding(this, null, collection));
    }

    /**
     * Returns the API for whichever collection has a name or alias at the time of each call. The view follows alias
     * switches, recreation and schema changes by any client, and each call uses exactly one collection.
     *
     * <p>The first call for a name blocks to look it up. After that, this method, queries and updates need no lookup
     * until the name moves. Schema changes and the view's {@code get}, {@code delete} and {@code searchBatch} block
     * for a lookup each time; {@code retrieve}, {@code update} and {@code queryBatch} do the same work without one.
     *
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if the lookup finds no collection
     */
    public CollectionClient on(String name) {
        return new CollectionClient(this, router, catalog.bind(name));
    }

    /**
     * Creates a feed of the changes committed by one Raft group. To follow all points, create a feed for each of
     * {@link #groupIds}.
     *
     * @param from the group and the first log index to read: 1 for the start of the log, or a saved
     *     {@link ChangeFeed#next()}
     * @return a feed positioned at {@code from}
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the index is less than 1
     */
    public ChangeFeed changes(Position from) {
        return new ChangeFeed(this, router, from);
    }

    /** Returns the status of a connected node and its metadata group replica. Use {@link #node} to choose the node. */
    public NodeStatus status() {
        checkNotPollingThread();
        ClientRequest request = router.request().status(RequestRouter.METADATA_GROUP);
        return await(router.call(request.toNode(RequestSlot.ANY_NODE), ReplyDecoder::status));
    }

    /**
     * Returns the API for reading from one specific node.
     *
     * @param nodeId one of {@link #memberIds}
     * @return a lightweight view that shares this client's resources
     */
    public NodeClient node(int nodeId) {
        return new NodeClient(this, router, nodeId);
    }

    /**
     * Creates a non-blocking, callback-based view of this client. Reuse it, because it preallocates a pool of reply
     * handlers.
     *
     * @param timeout time limit for each of the view's requests, overriding {@link ClientConfig#requestTimeout()}
     * @return a view that shares this client's connections and request slots
     */
    public CallbackClient callbacks(Duration timeout) {
        return new CallbackClient(core, timeout.toNanos(), router.credential());
    }

    /** Returns the last known ids of the cluster's nodes, in ascending order. */
    public List<Integer> memberIds() {
        return core.memberIds();
    }

    /** Returns the last known address of each node as {@code host:port}, by node id. */
    public Map<Integer, String> memberEndpoints() {
        return core.memberEndpoints();
    }

    /** Returns the node id of the metadata group's last known leader, or -1 if it is unknown. */
    public int leaderNodeId() {
        return core.leaderNodeId();
    }

    /**
     * Returns the id of the metadata group's leader, or of the pinned node, if a session with it is open; otherwise
     * -1.
     */
    public int connectedNodeId() {
        return core.connectedNodeId();
    }

    /** Returns the configured or generated id that the cluster uses to deduplicate this client's writes. */
    public long clientId() {
        return clientId;
    }

    /**
     * Returns the highest sequence number assigned to a write, or {@link ClientConfig#firstSequence()} minus one if
     * there is none.
     */
    public long lastSequence() {
        return core.lastSequence();
    }

    /**
     * Allows the cluster to discard this client's deduplication records only up to the given sequence number.
     *
     * <p>By default, a record may be discarded as soon as the client has the write's outcome. An application that
     * replays writes after a crash needs the records until it has persisted its own progress. It should call this
     * method before its first write and after each checkpoint.
     *
     * <p>At most {@value ClientConfig#MAX_IN_FLIGHT_LIMIT} writes are sent beyond this sequence number. Further
     * writes wait until it is raised, or fail if they are {@link SequencedWrites}.
     *
     * @param sequence highest sequence number that will never be replayed; at least
     *     {@link ClientConfig#firstSequence()} minus one, and never lower than in an earlier call
     */
    public void acknowledgeThrough(long sequence) {
        core.acknowledgeThrough(sequence);
    }

    /** Returns the number of request slots in use. */
    public int inFlight() {
        return core.inFlight();
    }

    /** Returns the API for managing cluster membership and replica placement. */
    public ClusterAdmin admin() {
        return new ClusterAdmin(this, router);
    }

    /** Returns the group that owns a point according to the latest known shard table. */
    int groupOf(CollectionInfo collection, long id) {
        ShardTable table = router.table();
        return table.groupOf(table.shardOf(collection.id(), 0, id));
    }

    /** Returns the API with which backups read and write the stored form of a collection's points. */
    public RowTransfer rows(CollectionInfo collection) {
        return new RowTransfer(this, router, collection);
    }

    /** Returns the API for migrating and rebalancing shards. */
    public ShardAdmin shards() {
        return new ShardAdmin(this, router);
    }

    /**
     * Returns the API for writes with caller-assigned sequence numbers, which are deduplicated across application
     * restarts.
     */
    public SequencedWrites sequenced() {
        return new SequencedWrites(router);
    }

    /** Returns the last known ids of the data groups, in ascending order. The metadata group is not included. */
    public List<Integer> groupIds() {
        return RequestRouter.dataGroups(router.table()).boxed().toList();
    }

    /** Returns the maximum request size that the cluster accepts, in bytes. */
    public int maxMessageLength() {
        return core.maxMessageLength();
    }

    /** Returns the maximum number of points that the cluster accepts in one message. Larger batches are split. */
    public int maxBatchPoints() {
        return core.maxBatchPoints();
    }

    /** Returns the total number of times that this client has resent a request. */
    public long resends() {
        return core.resends();
    }

    /** Returns whether the client was closed or has lost its media driver, so that every request fails. */
    public boolean isClosed() {
        return core.isClosed();
    }

    AsyncReads asyncReads() {
        return asyncReads;
    }

    boolean isPollingThread() {
        return core.isPollingThread();
    }

    void checkNotPollingThread() {
        if (core.isPollingThread()) {
            throw new IllegalStateException("a blocking call on the client's polling thread would deadlock; "
                    + "use the asynchronous method instead");
        }
    }

    /**
     * Closes all sessions and releases the client's threads and files. In-flight requests fail with
     * {@code CLIENT_CLOSED}, although writes that were already sent may still be applied. Idempotent.
     *
     * @throws IllegalStateException if called on the polling thread
     */
    @Override
    public void close() {
        core.close();
    }

    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(
                    ErrorCode.TIMED_OUT,
                    "interrupted while waiting for a response; the outcome is unknown",
                    interrupted);
        } catch (ExecutionException | CompletionException failure) {
            if (failure.getCause() instanceof UpdateException partial) {
                partial.fillInStackTrace();
                throw partial;
            }
            if (failure.getCause() instanceof GrapeException cause) {
                throw new GrapeException(cause.code(), String.valueOf(cause.getMessage()), cause);
            }
            throw new GrapeException(ErrorCode.INTERNAL, "request failed: " + failure.getCause(), failure);
        }
    }
}
