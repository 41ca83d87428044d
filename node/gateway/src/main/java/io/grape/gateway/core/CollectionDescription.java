package io.grape.gateway.core;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.json.RecallCodec;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.RecordedModel;
import io.grape.shards.health.ClusterHealth;
import io.grape.shards.health.ShardView;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds Qdrant's {@code CollectionInfo}. Tuning options are echoed, with Qdrant's defaults for those never set. */
final class CollectionDescription {
    private static final JsonNode DEFAULT_CONFIG = Trees.fromJson("""
        {"hnsw_config": {"m": 16, "ef_construct": 100, "full_scan_threshold": 10000, "max_indexing_threads": 0,
                         "on_disk": false},
         "optimizer_config": {"deleted_threshold": 0.2, "vacuum_min_vector_number": 1000,
                              "default_segment_number": 0, "indexing_threshold": 10000, "flush_interval_sec": 5},
         "wal_config": {"wal_capacity_mb": 32, "wal_segments_ahead": 0, "wal_retain_closed": 1},
         "params": {"shard_number": 1, "replication_factor": 1, "write_consistency_factor": 1,
                    "on_disk_payload": true},
         "quantization_config": null}""");

    private static final Map<String, Integer> EF_CONSTRUCT_BY_EFFORT = Map.of("low", 64, "high", 200, "xhigh", 400);

    /** Frameworks ask for the info before many requests. The keys are weak, and therefore compared by identity. */
    private static final LoadingCache<CollectionSchema, ObjectNode> CONFIGS = CacheBuilder.newBuilder()
            .weakKeys()
            .maximumSize(256)
            .build(CacheLoader.from(CollectionDescription::config));

    private static final LoadingCache<PayloadIndex, ObjectNode> INDEX_PARAMS =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(SchemaRequests::givenParams));

    private CollectionDescription() {}

    /** Returns a tree whose {@code config} and index {@code params} are shared, and must not be modified. */
    static ObjectNode of(CollectionClient collection, GrapeClient client, @Nullable ShardView shards) {
        CollectionInfo info = collection.describe();
        long vectors = info.points() * info.schema().columns().size();
        ClusterHealth health =
                shards == null ? ClusterHealth.RED : shards.health().ofCollection(info.id());
        // Qdrant's clients wait for green to learn that indexing has finished.
        boolean isIndexing = info.unindexedVectors() + info.unindexedPayloads() > 0;
        ClusterHealth status = isIndexing ? health.worse(ClusterHealth.YELLOW) : health;
        ObjectNode tree = Trees.object()
                .put("status", status.label())
                .put("optimizer_status", "ok")
                .put("points_count", info.points())
                .put("indexed_vectors_count", Math.max(0, vectors - info.unindexedVectors()))
                .put("segments_count", client.groupIds().size())
                .set("config", CONFIGS.getUnchecked(info.schema()));
        if (!info.recall().isEmpty()) {
            tree.set("recall", RecallCodec.encode(info.schema(), info.recall()));
        }
        ObjectNode indexes = tree.putObject("payload_schema");
        Iterator<Long> points = collection
                .indexedPoints(List.copyOf(info.schema().indexes().keySet()))
                .iterator();
        info.schema().indexes().forEach((path, index) -> {
            ObjectNode entry = indexes.putObject(path.toString())
                    .set("data_type", Trees.scalar(index.type()))
                    .put("points", points.next());
            ObjectNode params = INDEX_PARAMS.getUnchecked(index);
            if (!params.isEmpty()) {
                entry.set("params", params);
            }
        });
        return tree;
    }

    private static ObjectNode config(CollectionSchema schema) {
        ObjectNode config = (ObjectNode) DEFAULT_CONFIG.deepCopy();
        String effort = schema.options().at("/hnsw_config/indexing_effort").asString("");
        config.withObjectProperty("hnsw_config").put("ef_construct", EF_CONSTRUCT_BY_EFFORT.getOrDefault(effort, 100));
        // Typed clients reject members that Qdrant lacks.
        ObjectNode encoded = SchemaCodec.encode(schema.mapVectors(spec ->
                spec.options(spec.options().deepCopy().without(List.of(Bm25Tokens.OPTION, RecordedModel.OPTION)))));
        encoded.forEachEntry((name, value) -> {
            switch (name) {
                case "hnsw_config", "wal_config", "optimizers_config" ->
                    value.forEachEntry(config.withObjectProperty(name.replace("optimizers", "optimizer"))::set);
                case "strict_mode_config" -> config.set(name, value);
                case "rescoring_strategy" -> {
                    if (!value.asString("").equals("auto")) {
                        config.set(name, value);
                    }
                }
                case "quantization_config", "metadata" -> {
                    if (!value.isEmpty()) {
                        config.set(name, value);
                    }
                }
                case "payload_schema", "default_ef" -> {}
                default -> config.withObjectProperty("params").set(name, value);
            }
        });
        // Requests may say "auto" or "Disabled" where responses omit the member.
        removeKeyword(config.get("optimizer_config"), "max_optimization_threads");
        JsonNode vectors = config.at("/params/vectors");
        removeKeyword(vectors, "quantization_config");
        vectors.forEach(vector -> removeKeyword(vector, "quantization_config"));
        return config;
    }

    private static void removeKeyword(JsonNode parent, String name) {
        if (parent.path(name).isString()) {
            ((ObjectNode) parent).remove(name);
        }
    }
}
