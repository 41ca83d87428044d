package io.grape.gateway.grpc;

import static java.util.Map.entry;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grape.model.Vector;
import io.grape.model.json.Trees;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** How Qdrant's REST API spells the fields, enum constants and unions of its protobuf messages. */
final class RestNames {
    /** Keyed by field name, or by message and field name where only one message differs. */
    private static final Map<String, String> FIELDS = Map.ofEntries(
            entry("shard_key_selector", "shard_key"),
            entry("vectors_config", "vectors"),
            entry("sparse_vectors_config", "sparse_vectors"),
            entry("dense_config", "dense"),
            entry("sparse_config", "sparse"),
            entry("field_index_params", "field_schema"),
            entry("deprecated_max_optimization_threads", "max_optimization_threads"),
            entry("turboquant", "turbo"),
            entry("datetime_range", "range"),
            entry("search_points", "searches"),
            entry("recommend_points", "searches"),
            entry("discover_points", "searches"),
            entry("query_points", "searches"),
            entry("positive_vectors", "positive"),
            entry("negative_vectors", "negative"),
            entry("delete_points", "delete"),
            entry("delete_deprecated", "delete"),
            entry("clear_payload_deprecated", "clear_payload"),
            entry("Match.keyword", "value"),
            entry("Match.integer", "value"),
            entry("Match.boolean", "value"),
            entry("Match.keywords", "any"),
            entry("Match.integers", "any"),
            entry("Match.except_keywords", "except"),
            entry("Match.except_integers", "except"),
            entry("StrictModeConfig.sparse_config", "sparse_config"),
            entry("Formula.expression", "formula"),
            entry("LookupLocation.collection_name", "collection"),
            entry("LookupLocation.vector_name", "vector"),
            entry("SearchPoints.vector_name", "using"),
            entry("SearchPointGroups.vector_name", "using"));

    /** Messages with one field, or one of several, that REST replaces with the field's value. */
    private static final Set<String> WRAPPERS = Set.of(
            "BinaryQuantizationQueryEncoding",
            "ContextInput",
            "DenseVector",
            "HasIdCondition",
            "HasVectorCondition",
            "ListValue",
            "MaxExpression",
            "MaxOptimizationThreads",
            "MinExpression",
            "MultExpression",
            "MultiDenseVector",
            "NamedVectors",
            "PayloadExcludeSelector",
            "PayloadIncludeSelector",
            "PointId",
            "PointsIdsList",
            "ReadConsistency",
            "RepeatedIntegers",
            "RepeatedStrings",
            "ShardKey",
            "SparseIndices",
            "SparseVectorConfig",
            "StartFrom",
            "StrictModeMultivectorConfig",
            "StrictModeSparseConfig",
            "Struct",
            "SumExpression",
            "TargetVector",
            "VectorExample",
            "VectorInput",
            "VectorParamsDiffMap",
            "VectorParamsMap",
            "VectorsConfig",
            "VectorsSelector",
            "WithPrefetchScoresSelector",
            "WithVectorsSelector",
            "WriteOrdering");

    /** Variants that have no tag in REST, in unions whose other variants have one. */
    private static final Set<String> UNTAGGED = Set.of(
            "Condition.field",
            "Condition.filter",
            "Expression.condition",
            "Expression.constant",
            "Expression.variable",
            "QuantizationConfigDiff.disabled",
            "Query.formula",
            "Query.nearest_with_mmr",
            "Vectors.vectors",
            "VectorsConfigDiff.params_map",
            "WithPayloadSelector.enable");

    /** Variants that stand for the default vector. */
    private static final Set<String> DEFAULT_VECTOR = Set.of("Vectors.vector", "VectorsConfigDiff.params");

    private static final Set<String> UNSET_CONSTANTS = Set.of(
            "Datatype.Default",
            "IndexingAlgorithm.IndexingAlgorithmUnknown",
            "IndexingEffort.IndexingEffortUnknown",
            "Memory.MemoryUnknown",
            "TokenizerType.Unknown");

    private static final Map<FieldDescriptor, Member> MEMBERS = new ConcurrentHashMap<>();
    private static final Map<EnumValueDescriptor, JsonNode> CONSTANTS = new ConcurrentHashMap<>();

    /**
     * The REST form of a field.
     *
     * @param name name of the member
     * @param untagged whether the value replaces the enclosing object instead
     */
    record Member(String name, boolean untagged) {}

    private RestNames() {}

    static Member member(FieldDescriptor field) {
        return MEMBERS.computeIfAbsent(field, RestNames::lookUp);
    }

    static boolean isWrapper(Descriptor type) {
        return WRAPPERS.contains(type.getName());
    }

    /** Returns the string for a constant, or a null node if the constant means that no choice was made. */
    static JsonNode constant(EnumValueDescriptor constant) {
        return CONSTANTS.computeIfAbsent(constant, RestNames::spell);
    }

    private static JsonNode spell(EnumValueDescriptor constant) {
        String type = constant.getType().getName();
        String name = constant.getName();
        if (UNSET_CONSTANTS.contains(type + "." + name)) {
            return NullNode.getInstance();
        }
        return Trees.scalar(
                type.equals("Distance") || type.equals("ReplicaState")
                        ? name
                        : name.replaceFirst("^(FieldType|IndexingAlgorithm|IndexingEffort|Rescoring)", "")
                                .replaceAll("(?<=[a-z])(?=[A-Z])", "_")
                                .toLowerCase(Locale.ROOT));
    }

    private static Member lookUp(FieldDescriptor field) {
        String qualified = field.getContainingType().getName() + "." + field.getName();
        String name = FIELDS.getOrDefault(qualified, FIELDS.getOrDefault(field.getName(), field.getName()));
        return new Member(
                DEFAULT_VECTOR.contains(qualified) ? Vector.DEFAULT_NAME : name,
                isWrapper(field.getContainingType()) || UNTAGGED.contains(qualified));
    }
}
