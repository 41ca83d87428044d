package io.grape.client;

import io.grape.client.admin.NodeStatus;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.internal.call.AsyncReads;
import io.grape.client.internal.call.CatalogClient;
import io.grape.client.internal.call.CollectionBinding;
import io.grape.client.internal.call.ReadOptions;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.Credential;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.common.JvmFlags;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A thread-safe client for a Grape cluster. It owns a polling thread and network resources, so create one, share it,
 * and {@linkplain #close close} it when done.
 *
 * <pre>{@code
 * try (GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:9410"))) {
 *     CollectionClient films = client.createCollection("films", 3, Metric.COSINE);
 *     films.upsert(Point.of(1, new float[] {0.9f, 0.1f, 0f}, Map.of("title", "Alien")));
 *
 *     for (Hit hit : films.query(nearest(1f, 0f, 0.1f).limit(5))) {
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
 * <p>If reads keep arriving faster than the cluster answers them, the excess fails early with {@code BACK_PRESSURE}.
 * The client retries at most one such read for every ten that succeed. Writes are retried until their deadline.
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

    GrapeClient(long clientId, RequestRouter router) {
        this.core = router.core();
        this.clientId = clientId;
        this.router = router;
        this.asyncReads = new AsyncReads(core);
        this.catalog = new CatalogClient(router);
    }

    /**
     * Connects to a cluster. Blocks until a node has accepted a session and sent the shard table.
     *
     * @param config seed nodes and client settings
     * @return a connected client, which the caller must close
     * @throws GrapeException with {@code TIMED_OUT} if no node responds within the connect timeout, or with
     *     {@code AUTHENTICATION_FAILED} or {@code UNSUPPORTED_VERSION} if a node rejects the session, or with
     *     {@code INVALID_CONFIGURATION} if the JVM lacks the required flag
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
        JvmFlags.requireBufferAccess();
        SecureRandom random = new SecureRandom();
        long clientId = config.clientId() != 0 ? config.clientId() : randomClientId(random);
        ClientCore core = Connector.open(config, clientId, random, isShared);
        core.setBulkLoad(config.bulkLoad());
        core.failWithoutQuorum(config.missingQuorum());
        core.setLocalLink(config.localLink());
        return new GrapeClient(
                clientId, new RequestRouter(core, true, config.requestTimeout().toNanos()));
    }

    /**
     * Returns a view of a {@linkplain #connectShared shared client} whose requests have exactly the rights of an API key.
     * The executing node verifies the key for each request.
     *
     * <p>Keep one view per key: it caches the key's collections, and may use four fifths of {@code maxInFlight}. A view
     * holds no resources. Closing it closes the shared client.
     */
    public GrapeClient withCredentials(byte[] apiKey) {
        return new GrapeClient(clientId, router.withCredential(new Credential(apiKey, core.maxInFlight())));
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
    public CollectionClient createCollection(String name, int dimension, Metric metric) {
        return createCollection(name, CollectionSchema.of(dimension, metric));
    }

    /**
     * Creates a collection and waits until it is ready for writes. Idempotent: an existing collection of that name is
     * returned as is if it has all the requested vectors, indexes and settings.
     *
     * @throws GrapeException with {@code COLLECTION_EXISTS} if the name belongs to an alias or to a collection with a
     *     different schema, or {@code VALIDATION_FAILED} if an argument is invalid
     */
    public CollectionClient createCollection(String name, CollectionSchema schema) {
        return collection(catalog.create(name, schema, false));
    }

    /** Creates a collection, and fails with {@code COLLECTION_EXISTS} if the name is in use, whatever its schema. */
    public CollectionClient createNewCollection(String name, CollectionSchema schema) {
        return collection(catalog.create(name, schema, true));
    }

    /**
     * Drops a collection with its aliases, and waits until every group has done so. Unless it is empty, it can be
     * {@linkplain #undropCollection brought back} for a time.
     *
     * @param name the collection's own name; an alias is not accepted
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if the collection does not exist
     */
    public void dropCollection(String name) {
        catalog.drop(name, false);
    }

    /** Like {@link #dropCollection}, but deletes the points at once. Collections dropped earlier are not affected. */
    public void dropCollectionPermanently(String name) {
        catalog.drop(name, true);
    }

    /** Returns the dropped collections that can still be brought back, latest first. Their definitions have the times. */
    public List<CollectionInfo> listDroppedCollections() {
        return catalog.listDropped("");
    }

    /**
     * Brings back the latest dropped collection of a name, without copying points.
     *
     * @param newName its name from now on; if that equals {@code name}, it also regains those of its aliases that are free
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if none is kept, or {@code COLLECTION_EXISTS} if the new name
     *     is in use
     */
    public CollectionClient undropCollection(String name, String newName) {
        return collection(catalog.undrop(name, newName));
    }

    /** Returns all collections with their point counts, using a linearizable read. */
    public List<CollectionInfo> listCollections() {
        return catalog.list();
    }

    /**
     * Looks up the collection that has a name now. Each call queries the cluster, so reuse the result. Like that of
     * {@link #createCollection}, it stays with this collection whichever names it has later; {@link #collection(String)}
     * follows the name instead.
     *
     * @param name the collection's name or an alias
     * @return the collection, whose {@link CollectionClient#info} has the counts of this lookup
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if the collection does not exist
     */
    public CollectionClient fixedCollection(String name) {
        return collection(catalog.get(name));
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

    /**
     * Returns the number of dimensions of an embedding model, by embedding one word. Requires the admin role.
     *
     * @throws GrapeException as {@link TextEmbedder} does
     */
    public int embeddingDimension(String model) {
        ClientRequest request = router.request().embed(0, 0, true, List.of("dimension"), model, "");
        return router.await(request, ReplyDecoder::embedded).vectors().getFirst().length;
    }

    CatalogClient catalog() {
        return catalog;
    }

    /**
     * Like {@link #fixedCollection}, for a collection that has already been looked up.
     *
     * @param collection the target collection
     * @return a lightweight view that shares this client's resources
     */
    public CollectionClient collection(CollectionInfo collection) {
        return new CollectionClient(
                this, router, new CollectionBinding(catalog, null, collection), ReadOptions.DEFAULT);
    }

    /**
     * Returns the API for whichever collection has a name or alias at the time of each call. The view follows alias
     * switches, recreation and schema changes by any client, and each call uses exactly one collection.
     *
     * <p>The first call for a name blocks to look it up. After that, this method, queries and updates need no lookup
     * until the name moves. Schema changes block for a lookup each time. {@link CollectionClient#info} can therefore be
     * outdated; use {@link CollectionClient#describe} for the current schema and counts.
     *
     * @throws GrapeException with {@code UNKNOWN_COLLECTION} if the lookup finds no collection
     */
    public CollectionClient collection(String name) {
        return new CollectionClient(this, router, catalog.bind(name), ReadOptions.DEFAULT);
    }

    /**
     * Like {@link #collection(String)}, with a consistency level for the reads. Unless that is linearizable, the lookup needs no
     * quorum either. Each call may block for a lookup, so keep the result.
     */
    public CollectionClient collection(String name, Consistency level) {
        CollectionBinding binding =
                level.equals(Consistency.LINEARIZABLE) ? catalog.bind(name) : catalog.bindLocally(name);
        return new CollectionClient(this, router, binding, ReadOptions.DEFAULT).withConsistency(level);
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
        return new ChangeFeed(router, from);
    }

    /** Returns the status of a connected node and its metadata group replica. Use {@link #node} to choose the node. */
    public NodeStatus status() {
        ClientRequest request = router.request().status(RequestRouter.METADATA_GROUP);
        return router.await(request.toNode(RequestSlot.ANY_NODE), ReplyDecoder::status);
    }

    /**
     * Returns the API for monitoring one specific node.
     *
     * @param nodeId one of {@link #memberIds}
     * @return a lightweight view that shares this client's resources
     */
    public NodeClient node(int nodeId) {
        return new NodeClient(router, nodeId);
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

    /** Returns the number of request slots in use. */
    public int inFlight() {
        return core.inFlight();
    }

    /** Returns the API for managing cluster membership and replica placement. */
    public ClusterAdmin admin() {
        return new ClusterAdmin(router);
    }

    /** Returns the API for migrating and rebalancing shards. */
    public ShardAdmin shards() {
        return new ShardAdmin(router);
    }

    /** Returns the API for bulk ingestion, backup and restore. */
    public BulkClient bulk() {
        return new BulkClient(router);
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

    /** Returns whether the client was closed or has lost its media driver, so that every request fails. */
    public boolean isClosed() {
        return core.isClosed();
    }

    AsyncReads asyncReads() {
        return asyncReads;
    }

    RequestRouter router() {
        return router;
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
}
