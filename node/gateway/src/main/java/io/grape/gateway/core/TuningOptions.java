package io.grape.gateway.core;

import io.grape.model.ModelException;
import io.grape.model.json.Input;
import io.grape.model.json.Trees;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.RecordedModel;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Validates Qdrant's tuning options. They have no effect, but typed clients must be able to read them back. */
public final class TuningOptions {
    private TuningOptions() {}

    /**
     * Checks the body of a request that defines or updates a collection, a vector or a payload index, and returns it.
     *
     * @throws ModelException if an option has the wrong type or is out of range
     */
    public static JsonNode check(JsonNode body) {
        checkMembers(Input.of(body));
        return body;
    }

    private static void checkMembers(Input parent) {
        parent.members(member -> member).forEach((name, member) -> {
            if (member.isPresent()) {
                checkMember(name, member);
            }
        });
    }

    private static void checkMember(String name, Input in) {
        if (name.equals("hnsw_config")) {
            in.refuse(RecallTarget.OPTION, "set it beside hnsw_config, for the whole collection");
        }
        switch (name) {
            case "vectors", "sparse_vectors" -> {
                if (in.node().path("size").isValueNode()
                        || in.node().path("distance").isValueNode()) {
                    checkMembers(in);
                } else {
                    in.members(vector -> vector).values().forEach(TuningOptions::checkMembers);
                }
            }
            case "sparse", "index" -> checkSparse(in);
            case "params",
                    "dense",
                    "payload",
                    "id_tracker",
                    "hnsw_config",
                    "wal_config",
                    "optimizers_config",
                    "optimizer_config" -> checkMembers(in);
            case "field_schema" -> checkIndex(in);
            case "quantization_config", "quantization" -> checkQuantization(in);
            case "on_disk",
                    "on_disk_payload",
                    "always_ram",
                    "inline_storage",
                    "prevent_unoptimized",
                    "is_tenant",
                    "is_principal",
                    "lookup",
                    "range",
                    "enable_hnsw" -> in.bool();
            case "memory", "type", "compression", "datatype", RecordedModel.OPTION -> in.string();
            case "indexing_algorithm" -> oneOf(in, List.of("auto", "hnsw"));
            case "indexing_effort" -> oneOf(in, List.of("low", "medium", "high", "xhigh"));
            case "rescoring_strategy" -> oneOf(in, List.of("auto", "by_segment", "by_shard"));
            case "m",
                    "payload_m",
                    "full_scan_threshold",
                    "max_indexing_threads",
                    "wal_segments_ahead",
                    "default_segment_number",
                    "memmap_threshold",
                    "indexing_threshold",
                    "flush_interval_sec",
                    "read_fan_out_factor",
                    "read_fan_out_delay_ms" -> atLeast(in, 0);
            case "shard_number",
                    "replication_factor",
                    "write_consistency_factor",
                    "wal_capacity_mb",
                    "wal_retain_closed",
                    "max_segment_size" -> atLeast(in, 1);
            case "max_optimization_threads" -> {
                if (!in.node().equals(Trees.scalar("auto"))) {
                    atLeast(in, 0);
                }
            }
            case "ef_construct" -> atLeast(in, 4);
            case "vacuum_min_vector_number" -> atLeast(in, 100);
            case "deleted_threshold" -> fraction(in, 0);
            case "quantile" -> fraction(in, 0.5);
            default -> {}
        }
    }

    private static void checkSparse(Input in) {
        checkMembers(in);
        Input datatype = in.get("datatype");
        if (datatype.or("", Input::string).startsWith("turbo")) {
            throw ModelException.invalid(datatype + " is " + datatype.string()
                    + ", which applies only to dense vectors; use float32, float16 or uint8");
        }
    }

    private static void checkIndex(Input in) {
        if (!in.node().isObject()) {
            return;
        }
        checkMembers(in);
        if (in.get("type").is("integer")
                && !in.get("lookup").or(true, Input::bool)
                && !in.get("range").or(true, Input::bool)) {
            throw ModelException.invalid(in + " disables both lookup and range; enable at least one");
        }
    }

    private static void checkQuantization(Input in) {
        if (in.is("Disabled")) {
            return;
        }
        String method = in.variant("scalar", "product", "binary", "turbo");
        Input options = in.get(method);
        checkMembers(options);
        switch (method) {
            case "scalar" -> oneOf(options.get("type"), List.of("int8"));
            case "product" -> oneOf(options.get("compression"), List.of("x4", "x8", "x16", "x32", "x64"));
            default -> {}
        }
    }

    private static void oneOf(Input in, List<String> names) {
        if (!names.contains(in.string())) {
            throw in.expected("one of " + String.join(", ", names));
        }
    }

    private static void atLeast(Input in, long min) {
        if (in.integer() < 0) {
            throw in.expected("a non-negative integer");
        }
        if (in.integer() < min) {
            throw ModelException.invalid(in + " is " + in.integer() + ", but must be at least " + min);
        }
    }

    private static void fraction(Input in, double min) {
        if (in.float64() < min || in.float64() > 1) {
            throw ModelException.invalid(in + " is " + in.float64() + ", but must be between " + min + " and 1");
        }
    }
}
