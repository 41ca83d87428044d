package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.CountResult;
import io.grape.client.collection.Position;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.ScrollPage;
import io.grape.client.internal.coordinator.Coordinator;
import io.grape.client.internal.coordinator.RankedHits;
import io.grape.client.internal.coordinator.StageTransport;
import io.grape.client.internal.gather.ReadScope;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.TreeSize;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorColumn;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import io.grape.model.stage.StageResultCodec;
import io.grape.model.stage.StageRules;
import io.grape.model.strict.StrictRules;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects the {@link Coordinator} to the cluster for one call. Blocks, and is used by one thread at a time. */
public final class QueryCall implements StageTransport {
    /** The estimated heap of one entry of {@link Hit#prefetch}, with its node in a response. */
    private static final long PREFETCH_SCORE_BYTES = 256;

    /** Decoding a larger reply would delay the other replies that the polling thread receives. */
    private static final int MAX_INLINE_REPLY_BYTES = 256 << 10;

    private final RequestRouter router;
    private final CollectionInfo collection;
    private final long nameHash;
    private final ReadOptions options;
    private final @Nullable StrictRules strict;
    private final long deadlineNs;
    private final @Nullable LongConsumer heapListener;
    private final Map<Integer, Position> firstPositions = new TreeMap<>();
    private final Map<Integer, Position> lastPositions = new TreeMap<>();
    private int largestRequestBytes;
    private @Nullable CollectionInfo current;
    private @Nullable Supplier<Map<Position, List<StageResult>>> received;

    QueryCall(RequestRouter router, CollectionInfo collection, long nameHash, ReadOptions options, long deadlineNs) {
        this.router = router;
        this.collection = collection;
        this.nameHash = StrictMode.requestHash(nameHash, collection.schema());
        this.strict = StrictRules.of(collection.schema(), options.source());
        this.options = options;
        this.deadlineNs = deadlineNs;
        this.heapListener = options.heapListener();
    }

    public Coordinator coordinator() {
        if (strict != null) {
            strict.checkTimeout();
        }
        return new Coordinator(this, () -> ThreadLocalRandom.current().nextLong(), options.shardKeys());
    }

    public QueryResult query(QueryRequest request) {
        return queryBatch(List.of(request)).getFirst();
    }

    public List<QueryResult> queryBatch(List<QueryRequest> requests) {
        if (strict != null) {
            strict.checkQueries(requests);
        }
        List<QueryResult> results = new ArrayList<>(requests.size());
        for (RankedHits ranked : coordinator().query(requests)) {
            QueryRequest request = requests.get(results.size());
            if (request.withPrefetchScores()) {
                onAllocated(PREFETCH_SCORE_BYTES * ranked.prefetchScoreCount());
            }
            results.add(new QueryResult(ranked.toHits(request), ranked.plans(), List.copyOf(lastPositions.values())));
        }
        return results;
    }

    public ScrollPage scroll(ScrollRequest request) {
        Coordinator coordinator = coordinator();
        if (strict != null) {
            strict.checkScroll(request);
        }
        long maxPoints = strict == null ? Long.MAX_VALUE : strict.mode().limit(StrictMode.Limit.MAX_QUERY_LIMIT);
        Coordinator.Page page = coordinator.scroll(request, maxPoints);
        List<Hit> points = page.hits().stream()
                .map(hit -> hit.toHit(request.withVectors()))
                .toList();
        return new ScrollPage(points, page.nextOffset(), List.copyOf(firstPositions.values()));
    }

    public List<StageHit> scrollEveryPoint(ScrollRequest request, @Nullable IdPosition from) {
        if (strict != null) {
            strict.checkScroll(request);
        }
        return coordinator().scrollEveryPoint(request, from);
    }

    public List<HitGroup> groups(GroupsRequest request) {
        if (strict != null) {
            strict.checkGroups(request);
        }
        return coordinator().groups(request);
    }

    public List<FacetCount> facet(FacetRequest request) {
        if (strict != null) {
            strict.checkFacet(request);
        }
        return coordinator().facet(request);
    }

    public DistanceMatrix matrix(MatrixRequest request) {
        if (strict != null) {
            strict.checkMatrix(request);
        }
        return coordinator().matrix(request);
    }

    /** Returns whether a request must be checked before any of its stages is sent. */
    boolean isStrict() {
        return strict != null;
    }

    public CountResult count(Filter filter) {
        if (strict != null) {
            strict.checkCount(filter);
        }
        return new CountResult(coordinator().count(filter), List.copyOf(lastPositions.values()));
    }

    @Override
    public Map<Integer, List<StageResult>> send(List<Stage> stages) {
        Map<Position, List<StageResult>> replies = received != null ? received.get() : exchange(stages);
        received = null;
        Map<Integer, List<StageResult>> results = new TreeMap<>();
        replies.forEach((position, reply) -> {
            firstPositions.putIfAbsent(position.groupId(), position);
            lastPositions.put(position.groupId(), position);
            results.put(position.groupId(), reply);
        });
        return results;
    }

    /**
     * Sends the first stage of a read through a session, without waiting. Once the future has completed, the next
     * {@link #send} returns the reply.
     *
     * @return whether the read can finish on the polling thread, because the reply is small and complete
     */
    CompletableFuture<Boolean> start(Stage stage) {
        StageRules.check(stage);
        List<Stage> stages = List.of(stage);
        return call(stages, scopeOf(stages), (frames, offset, positions) -> {
            Map<Position, ByteBuffer> bodies = ReplyDecoder.bodies(frames, offset, positions);
            if (bodies.values().stream().mapToLong(ByteBuffer::remaining).sum() > MAX_INLINE_REPLY_BYTES) {
                received = () -> decode(bodies, stages);
                return false;
            }
            Map<Position, List<StageResult>> results = decode(bodies, stages);
            received = () -> results;
            return results.values().stream()
                    .allMatch(result -> result.getFirst() instanceof StageResult.Points page && page.next() == null);
        });
    }

    private Map<Position, List<StageResult>> exchange(List<Stage> stages) {
        stages.forEach(StageRules::check);
        ReadScope scope = scopeOf(stages);
        if (scope.isEmpty()) {
            return Map.of();
        }
        if (options.node() == RequestSlot.ANY_NODE && !router.core().isPollingThread()) {
            checkDeadline();
            var local = new LocalRead(router, collection.id(), nameHash, options.consistency())
                    .attempt(stages, scope, deadlineNs - System.nanoTime());
            if (local != null) {
                return local;
            }
        }
        router.checkNotPollingThread();
        CompletableFuture<Map<Position, ByteBuffer>> reply = call(stages, scope, ReplyDecoder::bodies);
        try {
            return decode(FutureReply.await(reply), stages);
        } finally {
            // Frees the request slots after an interrupt.
            reply.cancel(false);
        }
    }

    private <T> CompletableFuture<T> call(List<Stage> stages, ReadScope scope, FutureReply.Decoder<T> decoder) {
        ClientRequest request = router.request().query(collection, StageCodec.encode(stages));
        return timedRouter().call(prepare(request.within(scope)), decoder);
    }

    private static Map<Position, List<StageResult>> decode(Map<Position, ByteBuffer> bodies, List<Stage> stages) {
        Map<Position, List<StageResult>> results = new HashMap<>();
        bodies.forEach((position, body) -> results.put(position, StageResultCodec.decode(body, stages.size())));
        return results;
    }

    private ReadScope scopeOf(List<Stage> stages) {
        Set<ShardKey> keys = new HashSet<>();
        for (Stage stage : stages) {
            List<ShardKey> named = stage.namedKeys();
            if (named == null) {
                return scopeOfIds(stages);
            }
            keys.addAll(named);
        }
        BitSet shards = new BitSet();
        keys.forEach(key -> shards.set(shardOf(new StoredIds(key).keyRecord())));
        return ReadScope.ofKeys(shards);
    }

    /** Retrievals ask only the owners of their ids, so they neither load the other groups nor depend on them. */
    private ReadScope scopeOfIds(List<Stage> stages) {
        if (ShardHash.isByKey(collection.id()) || router.table().soleOwner() != ShardTable.MULTIPLE_OWNERS) {
            return ReadScope.ALL;
        }
        BitSet shards = new BitSet();
        for (Stage stage : stages) {
            Set<PointId> ids = stage instanceof Stage.Points points ? points.listedIds() : null;
            if (ids == null || ids.isEmpty()) {
                return ReadScope.ALL;
            }
            ids.forEach(id -> shards.set(shardOf(id)));
        }
        return ReadScope.ofIds(shards);
    }

    private int shardOf(PointId storedId) {
        return router.table().shardOf(collection.id(), storedId.high(), storedId.low());
    }

    private RequestRouter timedRouter() {
        checkDeadline();
        return router.withTimeout(deadlineNs - System.nanoTime());
    }

    private ClientRequest prepare(ClientRequest request) {
        int length = request.view().length();
        if (length > largestRequestBytes) {
            // One request is in flight at a time: here, in the session's buffer and in the node.
            onAllocated(3L * (length - largestRequestBytes));
            largestRequestBytes = length;
        }
        request.continuation(!lastPositions.isEmpty())
                .withNameHash(nameHash)
                .readAt(options.consistency(), options.node());
        if (!lastPositions.isEmpty() && options.consistency().kind() != Consistency.Kind.LINEARIZABLE) {
            // Later round trips are not spread, because another follower may be far behind the first.
            request.toNode(options.node());
        }
        return request;
    }

    @Override
    public StageTransport to(String name) {
        CatalogClient catalog = new CatalogClient(timedRouter());
        CollectionInfo other =
                hasShardKeys() ? catalog.findKeyed(name).orElseGet(() -> catalog.get(name)) : catalog.get(name);
        return other.id() == collection.id()
                ? this
                : new QueryCall(router, other, RequestView.ANY_NAME, options, deadlineNs);
    }

    @Override
    public @Nullable VectorColumn findVector(String name) {
        if (current == null) {
            current = new CollectionBinding(new CatalogClient(timedRouter()), null, collection).refreshDefinition();
        }
        return current.schema().findColumn(name);
    }

    @Override
    public boolean hasShardKeys() {
        return collection.schema().sharding() == Sharding.BY_KEY;
    }

    @Override
    public boolean needsOneSnapshot(Stage stage) {
        List<ShardKey> keys = stage.namedKeys();
        boolean hasOneGroup = router.table().soleOwner() != ShardTable.MULTIPLE_OWNERS;
        return hasOneGroup || (keys != null && keys.size() == 1);
    }

    @Override
    public boolean isUnchanged(Stage stage) {
        if (options.consistency().kind() != Consistency.Kind.LINEARIZABLE) {
            return false;
        }
        // A snapshot can be ahead of the position in its reply, but not of that of a later linearizable read.
        send(List.of(new Stage.Count(Filter.all(), stage.shardKey())));
        return lastPositions.size() == 1 && lastPositions.equals(firstPositions);
    }

    @Override
    public void onRetained(List<StageHit> hits) {
        if (heapListener != null) {
            TreeSize payloads = new TreeSize();
            long encodedBytes = 0;
            for (StageHit hit : hits) {
                payloads.add(hit.payload());
                encodedBytes += hit.sizeBytes();
            }
            // Each hit exists both as a StageHit and as a Hit.
            heapListener.accept(2 * encodedBytes + payloads.bytes());
        }
    }

    @Override
    public void onAllocated(long bytes) {
        if (heapListener != null) {
            heapListener.accept(bytes);
        }
    }

    @Override
    public void checkDeadline() {
        if (Thread.currentThread().isInterrupted()) {
            throw new GrapeException(ErrorCode.TIMED_OUT, "the query was interrupted");
        }
        if (System.nanoTime() - deadlineNs >= 0) {
            throw new GrapeException(
                    ErrorCode.TIMED_OUT,
                    "the query did not finish within " + TimeUnit.NANOSECONDS.toMillis(router.timeoutNs())
                            + " ms; simplify it or raise the timeout");
        }
    }
}
