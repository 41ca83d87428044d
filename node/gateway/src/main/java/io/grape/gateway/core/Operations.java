package io.grape.gateway.core;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.client.collection.ScrollPage;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Names;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.shards.ShardTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The operations whose meaning in Qdrant's API differs from one call of the client. Blocking and thread-safe. */
public final class Operations {
    private final GrapeClient client;
    private final Host host;
    private final Backend backend;
    private final Principal caller;

    Operations(Backend backend, Principal caller, GrapeClient client) {
        this.backend = backend;
        this.caller = caller;
        this.host = backend.host();
        this.client = client;
    }

    /** Returns the shared client, which the caller must not close. */
    public GrapeClient client() {
        return client;
    }

    /**
     * Returns a collection whose reads are linearizable.
     *
     * @param name its name or an alias
     * @param timeout limit per call, or null for 60 seconds
     */
    public CollectionClient collection(String name, @Nullable Duration timeout) {
        Names.checkCollection(name);
        CollectionClient all = client.collection(name);
        // The nodes would confine a read without a key as well, but it would visit every group.
        ShardKey implied = all.info().impliedShardKey();
        CollectionClient collection = implied == null ? all : all.withShardKey(implied);
        return timeout == null ? collection : collection.withTimeout(timeout);
    }

    /** Returns this node's snapshots of a collection. The request must have been authorized. */
    public SnapshotOperations snapshots(String name) {
        return SnapshotOperations.of(backend, caller, client, name);
    }

    /** Runs a copy or a rewind among the {@link SnapshotJobs}, and waits for it. */
    public <T> T runJob(Callable<T> job) {
        return SnapshotJobs.await(backend.snapshotJobs().submit(caller, job));
    }

    /** Returns this node's view of the cluster. */
    public ClusterDescription cluster() {
        return new ClusterDescription(client, host.nodeId(), host.shards());
    }

    /** Returns whether a collection or an alias has the name. */
    public boolean exists(String name) {
        return find(name).isPresent();
    }

    /** Returns the collection that has a name or alias, which must be valid. */
    public Optional<CollectionInfo> find(String name) {
        Names.checkCollection(name);
        return client.findCollection(name);
    }

    /** Drops a collection, and returns whether it existed. */
    public boolean drop(String name) {
        Names.checkCollection(name);
        try {
            client.dropCollection(name);
            return true;
        } catch (GrapeException ex) {
            if (ex.code() != ErrorCode.UNKNOWN_COLLECTION) {
                throw ex;
            }
            return false;
        }
    }

    /** Returns Qdrant's {@code CollectionInfo} in its REST form, with every member that typed clients require. */
    public ObjectNode describe(String name) {
        return CollectionDescription.of(collection(name, null), client, host.shards());
    }

    /** Returns the aliases of collections in their REST form. */
    public static JsonNode aliases(List<CollectionInfo> collections) {
        ObjectNode result = Trees.object();
        ArrayNode aliases = result.putArray("aliases");
        for (CollectionInfo info : collections) {
            info.aliases()
                    .forEach(alias ->
                            aliases.addObject().put("alias_name", alias).put("collection_name", info.name()));
        }
        return result;
    }

    /** Commits a schema change, and returns its operation id: the new version of the schema. */
    public static long alter(CollectionClient collection, SchemaChange change) {
        return collection.alter(List.of(change)).schema().version();
    }

    /** Reads a page. If a page of several shard keys exceeds the heap, a lower limit may not help, so the error asks for a key. */
    public static ScrollPage scroll(CollectionClient collection, ScrollRequest request) {
        try {
            return collection.scroll(request);
        } catch (ApiException failure) {
            boolean spansKeys = request.shardKey() == null
                    || (request.shardKey() instanceof ShardKeySelector.Keys named
                            && named.keys().size() > 1);
            if (failure.status() == 413
                    && spansKeys
                    && collection.info().schema().sharding() == Sharding.BY_KEY) {
                throw new ApiException(
                        400, failure.getMessage() + ", or scroll one shard key at a time, with shard_key");
            }
            throw failure;
        }
    }

    /** Returns the operation id of a write: its highest log index in any group. */
    public static long operationId(WriteResult result) {
        return result.positions().stream().mapToLong(Position::index).max().orElse(0);
    }

    /** Commits one operation. */
    public static WriteResult update(CollectionClient collection, Update operation) {
        return commit(collection, List.of(operation));
    }

    /** Checks a batch and commits it as one update, with the guarantees of {@link CollectionClient#update(List)}. */
    public WriteResult updateBatch(CollectionClient collection, List<Update> operations) {
        // A write under shard keys must not depend on other groups, and is atomic only within a key anyway.
        boolean hasKeys = operations.stream().anyMatch(operation -> Updates.shardKeys(operation) != null);
        if (!hasKeys && operations.size() > 1 && client.shards().table().soleOwner() == ShardTable.MULTIPLE_OWNERS) {
            // With an outdated schema, the client could send an operation that one group rejects while others proceed.
            collection.describe();
        }
        return commit(collection, operations);
    }

    private static WriteResult commit(CollectionClient collection, List<Update> operations) {
        WriteResult result = collection.update(operations);
        if (result.positions().isEmpty()) {
            // An update without points reaches no node, but must still fail if the collection was dropped.
            collection.describe();
        }
        return result;
    }

    /** Estimates the heap for a result of the given number of points, for {@link RequestBudget.Permit#grow}. */
    public static long resultBytes(
            CollectionClient collection, long points, PayloadSelector payload, VectorSelector vectors) {
        long pointBytes = payload.equals(PayloadSelector.NONE) ? 512 : 8192;
        if (!vectors.equals(VectorSelector.NONE)) {
            for (VectorColumn column : collection.info().schema().columns()) {
                // A vector exists in the reply buffer, in a copy of the reply and as an array.
                pointBytes += 3L * Float.BYTES * column.spec().dimension();
            }
        }
        return Math.min(points, Integer.MAX_VALUE) * pointBytes;
    }

    Principal caller() {
        return caller;
    }
}
