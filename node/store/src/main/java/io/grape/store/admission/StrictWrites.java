package io.grape.store.admission;

import io.grape.codecs.BackPressure;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.engine.filter.Expiry;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.text.Bm25Embedder;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.StrictMode.Limit;
import io.grape.model.strict.StrictRules;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.platform.HotPath;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.apply.VisiblePoints;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.StrictLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.ReadableShards;
import io.grape.store.request.DamagedPoints;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies a collection's strict mode to writes that are otherwise ready for the log. Quotas and rates depend on this
 * node's replicas and clock, so apply never checks them.
 */
final class StrictWrites {
    /** An estimate may read payloads, so further filters of an update are assumed to match as many points as these. */
    private static final int MAX_ESTIMATED_FILTERS = 16;

    private final HostedGroups groups;
    private final LongFunction<Principal> callers;
    private final ResidentMemory memory = ResidentMemory.ofProcess();
    /** The arrival of the last write under strict mode, which is the clock of the admission thread. */
    private volatile long lastWriteNs;

    /** Creates the checks for a node, given its replicas and the caller of each session. */
    StrictWrites(HostedGroups groups, LongFunction<Principal> callers) {
        this.groups = groups;
        this.callers = callers;
    }

    /** Returns or throws the error for a write, if any. An {@code Update} must also pass {@link #checkUpdate}. Ingress thread only. */
    @HotPath
    ErrorCode check(RequestView request, HostedGroup group, long nowNs) {
        Collection collection = strictTarget(request, group);
        if (collection == null) {
            return ErrorCode.OK;
        }
        lastWriteNs = nowNs;
        Operation operation = request.operation();
        // A restore must succeed whatever the limits in the backup, and an administrator could lift them anyway.
        if (operation == Operation.IMPORT_ROWS
                && callers.apply(request.sessionId()).role() != Role.ADMIN) {
            return request.reject(
                    ErrorCode.STRICT_MODE_VIOLATION,
                    "strict mode cannot check rows in their stored form; upsert the points, or use an admin key");
        }
        if (operation.routing() == Operation.Routing.BY_POINT) {
            checkPlain(request, collection);
        }
        return ErrorCode.OK;
    }

    /** Checks the decoded operations of an {@code Update}, and throws {@link GrapeException} to reject it. Thread-safe. */
    void checkUpdate(RequestView request, HostedGroup group, List<Update> operations) {
        Collection collection = strictTarget(request, group);
        if (collection == null) {
            return;
        }
        StrictLimits limits = Objects.requireNonNull(collection.strictLimits());
        limits.rules().checkUpdates(operations);
        checkTexts(operations, limits.rules(), collection.schema());
        if (operations.stream().anyMatch(operation -> !Updates.points(operation).isEmpty())) {
            checkAllQuotas(collection, limits.rules().mode());
        } else if (operations.stream().anyMatch(StrictWrites::addsPayload)) {
            checkPayloadQuotas(collection, limits.rules().mode());
        }
        if (limits.writes().isLimited()) {
            long listed = operations.stream()
                    .mapToLong(operation -> Updates.ids(operation).size())
                    .sum();
            charge(request, limits, Math.max(1, listed + estimateMatches(operations, collection, group.data())));
        }
    }

    /** Apply answers an outdated name hash with {@code STALE_CATALOG}, and the repeated write is checked. */
    @HotPath
    private static @Nullable Collection strictTarget(RequestView request, HostedGroup group) {
        Collection collection = group.state().stores().collections().live(request.collectionId());
        return collection != null && collection.strictLimits() != null && collection.matchesName(request.nameHash())
                ? collection
                : null;
    }

    private void checkPlain(RequestView request, Collection collection) {
        StrictLimits limits = Objects.requireNonNull(collection.strictLimits());
        if (request.operation() == Operation.UPSERT) {
            limits.rules().checkUpsertSize(request.pointCount());
            checkAllQuotas(collection, limits.rules().mode());
        }
        charge(request, limits, request.pointCount());
    }

    private void charge(RequestView request, StrictLimits limits, long points) {
        try {
            limits.writes().acquire(points, lastWriteNs);
        } catch (GrapeException limited) {
            // Once a part of an update is applied, the others have no name hash. They must wait, or each repetition
            // of the update would spend the new tokens on that part again.
            boolean isLaterPart = request.isChecked() && request.nameHash() == RequestView.ANY_NAME;
            if (isLaterPart && limited.details().retryAfterMs() >= 0) {
                throw BackPressure.RATE_LIMIT.error(limited.getMessage());
            }
            throw limited;
        }
    }

    /** Only nodes can tell how many indices a text has. */
    private static void checkTexts(List<Update> operations, StrictRules rules, CollectionSchema schema) {
        operations.stream()
                .flatMap(operation -> Updates.points(operation).stream())
                .forEach(point -> point.vectors().forEach((name, vector) -> {
                    if (vector instanceof Vector.Text text && rules.mode().maxIndices(name) != StrictMode.UNLIMITED) {
                        rules.checkVector(
                                name,
                                Bm25Embedder.document(
                                        text, Bm25Tokens.of(schema.column(name).spec())));
                    }
                }));
    }

    private static boolean addsPayload(Update operation) {
        return switch (Updates.unwrapped(operation)) {
            case Update.SetPayload _, Update.OverwritePayload _, Update.Increment _, Update.Append _ -> true;
            default -> false;
        };
    }

    private void checkAllQuotas(Collection collection, StrictMode mode) {
        checkQuota(collection, mode, Limit.MAX_POINTS_COUNT);
        checkQuota(collection, mode, Limit.MAX_COLLECTION_VECTOR_SIZE_BYTES);
        checkPayloadQuotas(collection, mode);
    }

    private void checkPayloadQuotas(Collection collection, StrictMode mode) {
        checkQuota(collection, mode, Limit.MAX_COLLECTION_PAYLOAD_SIZE_BYTES);
        memory.check(mode, lastWriteNs);
    }

    private void checkQuota(Collection collection, StrictMode mode, Limit quota) {
        long max = mode.limit(quota);
        long used = max == StrictMode.UNLIMITED ? 0 : estimateUsage(collection, quota);
        if (used >= max) {
            throw StrictMode.violation(
                    ErrorDetails.about(quota.member()).withValues(max, used),
                    "Limit exceeded: collection '" + collection.name() + "' has reached its "
                            + quota.member() + " of " + max + " with an estimated " + used
                            + "; delete data, or raise the limit");
        }
    }

    /** Adds up this node's replicas, and extrapolates to all shards if the points are spread evenly. */
    private long estimateUsage(Collection collection, Limit quota) {
        boolean hasKeys = collection.schema().sharding() == Sharding.BY_KEY;
        List<HostedGroup> replicas = groups.dataGroups();
        long used = 0;
        long shards = 0;
        for (int i = 0; i < replicas.size(); i++) {
            DataStateMachine data = replicas.get(i).data();
            Collection local = data.catalog().live(collection.id());
            if (local == null || !groups.mayServe(replicas.get(i).groupId())) {
                continue;
            }
            ReadableShards readable = data.shards().readableShards();
            shards += (long) readable.coverage().count() + readable.hidden().cardinality();
            used += switch (quota) {
                case MAX_COLLECTION_VECTOR_SIZE_BYTES -> local.store().vectorBytes();
                case MAX_COLLECTION_PAYLOAD_SIZE_BYTES -> local.store().payloadBytes();
                // Each key has a row that is not a point.
                default ->
                    hasKeys
                            ? VisiblePoints.count(data, local.id(), Expiry.NO_TIME, WorkMeter.UNLIMITED)
                            : local.store().size();
            };
        }
        return hasKeys || shards == 0 ? used : used * groups.router().table().shardCount() / shards;
    }

    /** Returns about how many points the operations select by filter. */
    static long estimateMatches(List<Update> operations, Collection collection, DataStateMachine state) {
        List<Update> byFilter = operations.stream()
                .filter(operation -> Updates.filter(operation) != null)
                .toList();
        if (byFilter.isEmpty()) {
            return 0;
        }
        List<Update> sample = byFilter.subList(0, Math.min(byFilter.size(), MAX_ESTIMATED_FILTERS));
        try (StoreView view = collection.store().newView();
                PayloadSearcher searcher = collection
                        .store()
                        .payloadIndex()
                        .searcher(view.begin(), collection.schema(), WorkMeter.UNLIMITED)) {
            long matches = 0;
            for (Update operation : sample) {
                ShardKey key = Updates.onlyShardKey(operation);
                Filter filter = Objects.requireNonNull(Updates.filter(operation));
                PayloadSearcher scope = key == null ? searcher : searcher.withinKeys(List.of(new StoredIds(key)));
                matches += Math.max(1, scope.select(filter).estimate());
            }
            return matches * byFilter.size() / sample.size();
        } catch (DamagedPointException needed) {
            throw DamagedPoints.error(collection, needed);
        } catch (VectorsException ex) {
            throw DamageCheck.unavailable(ex, state);
        }
    }
}
