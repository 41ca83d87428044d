package io.grape.model.log;

import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.json.Input;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the schemas and alias actions in log entries. */
final class SchemaFormat {
    private static final Map<Metric, String> DISTANCES = Map.of(
            Metric.COSINE, "Cosine", Metric.DOT, "Dot", Metric.EUCLIDEAN, "Euclid", Metric.MANHATTAN, "Manhattan");
    private static final List<String> COLLECTION_OPTIONS = List.of(
            "shard_number",
            "replication_factor",
            "write_consistency_factor",
            "read_fan_out_factor",
            "read_fan_out_delay_ms",
            "on_disk_payload",
            "payload",
            "hnsw_config",
            "wal_config",
            "optimizers_config",
            "quantization_config",
            "strict_mode_config");
    private static final List<String> VECTOR_OPTIONS =
            List.of("hnsw_config", "quantization_config", "on_disk", "memory", "index");
    private static final List<String> INDEX_OPTIONS = List.of(
            "is_tenant",
            "is_principal",
            "lookup",
            "range",
            "prefix",
            "on_disk",
            "memory",
            "enable_hnsw",
            PayloadIndex.EXPLICIT_DEFAULTS);

    private SchemaFormat() {}

    /** Decodes the body that creates a collection. */
    static CollectionSchema decode(JsonNode tree) {
        Input in = Input.of(tree);
        in.refuse("init_from", "copy the points with scroll and upsert");
        Input vectors = in.get("vectors");
        boolean single = vectors.node().path("size").isNumber()
                || vectors.node().path("distance").isString();
        Map<String, VectorSpec> dense =
                single ? Map.of(Vector.DEFAULT_NAME, dense(vectors)) : vectors.members(SchemaFormat::dense);
        List<VectorColumn> columns = new ArrayList<>();
        for (Map<String, VectorSpec> specs :
                List.of(dense, in.get("sparse_vectors").members(SchemaFormat::sparse))) {
            specs.forEach((name, spec) -> columns.add(new VectorColumn(columns.size(), name, spec)));
        }
        Map<PayloadPath, PayloadIndex> indexes = new HashMap<>();
        in.get("payload_schema")
                .members(SchemaFormat::index)
                .forEach((path, index) -> indexes.put(PayloadPath.parse(path), index));
        CollectionSchema schema = new CollectionSchema(
                0,
                columns,
                columns.size(),
                indexes,
                in.get("default_ef").or(0, Input::count),
                in.get("metadata").payloadOrEmpty(),
                options(in, COLLECTION_OPTIONS),
                in.get("sharding_method").or(Sharding.BY_ID, SchemaFormat::sharding),
                null);
        return in.has("expiry_field") ? schema.withExpiry(in.get("expiry_field").string()) : schema;
    }

    /** Decodes {@code {dense: {...}}} or {@code {sparse: {...}}}. */
    static VectorSpec decodeVector(JsonNode tree) {
        Input in = Input.of(tree);
        return in.variant("dense", "sparse").equals("dense") ? dense(in.get("dense")) : sparse(in.get("sparse"));
    }

    /** Decodes {@code {field_name, field_schema}}. */
    static SchemaChange.CreateIndex decodeCreateIndex(JsonNode tree) {
        Input in = Input.of(tree);
        return new SchemaChange.CreateIndex(in.get("field_name").path(), index(in.get("field_schema", "field_type")));
    }

    /** Decodes {@code {actions: [...]}}. */
    static List<AliasAction> decodeAliasActions(JsonNode tree) {
        return Input.of(tree).get("actions").list(SchemaFormat::aliasAction);
    }

    private static AliasAction aliasAction(Input tagged) {
        String kind = tagged.variant("create_alias", "delete_alias", "rename_alias");
        Input in = tagged.get(kind);
        return switch (kind) {
            case "create_alias" ->
                AliasAction.create(
                        in.get("alias_name").string(), in.get("collection_name").string());
            case "delete_alias" -> AliasAction.delete(in.get("alias_name").string());
            default ->
                AliasAction.rename(
                        in.get("old_alias_name").string(),
                        in.get("new_alias_name").string());
        };
    }

    private static Sharding sharding(Input method) {
        method.require(method.is("auto") || method.is("custom"), "auto or custom");
        return method.is("custom") ? Sharding.BY_KEY : Sharding.BY_ID;
    }

    private static VectorSpec dense(Input in) {
        Input distance = in.get("distance");
        Metric metric = DISTANCES.entrySet().stream()
                .filter(entry -> distance.is(entry.getValue()))
                .findAny()
                .orElseThrow(() -> distance.expected("one of Cosine, Dot, Euclid, Manhattan"))
                .getKey();
        boolean multi = in.has("multivector_config");
        if (multi) {
            Input comparator = in.get("multivector_config").get("comparator");
            comparator.require(comparator.is("max_sim"), "max_sim");
        }
        return new VectorSpec(
                multi ? VectorSpec.Kind.MULTI : VectorSpec.Kind.DENSE,
                in.get("size").count(),
                metric,
                in.get("datatype").or(Datatype.FLOAT32, name -> name.constant(Datatype.class)),
                false,
                options(in, VECTOR_OPTIONS));
    }

    private static VectorSpec sparse(Input in) {
        return VectorSpec.sparse()
                .idf(in.get("modifier").or(false, SchemaFormat::idf))
                .options(options(in, VECTOR_OPTIONS));
    }

    private static boolean idf(Input modifier) {
        modifier.require(modifier.is("idf") || modifier.is("none"), "idf or none");
        return modifier.is("idf");
    }

    private static PayloadIndex index(Input in) {
        if (!in.node().isObject()) {
            return PayloadIndex.of(in.constant(IndexType.class));
        }
        return new PayloadIndex(
                in.get("type").constant(IndexType.class),
                TextFormat.analysis(in, TextAnalysis.DEFAULT),
                in.get("phrase_matching").or(false, Input::bool),
                options(in, INDEX_OPTIONS));
    }

    private static ObjectNode options(Input in, List<String> names) {
        ObjectNode options = Payloads.empty();
        for (String name : names) {
            Input option = name.equals("optimizers_config") ? in.get(name, "optimizer_config") : in.get(name);
            if (option.isPresent()) {
                JsonNode value = Payloads.value(option.node());
                options.set(name, value instanceof ObjectNode members ? members.removeNulls() : value);
            }
        }
        return options;
    }

    /** Decodes a definition. */
    static CollectionDefinition decodeDefinition(JsonNode tree) {
        Input in = Input.of(tree);
        CollectionSchema body = decode(in.get("schema").node());
        List<VectorColumn> columns = body.columns().stream()
                .map(column ->
                        new VectorColumn(in.get("columns").get(column.name()).count(), column.name(), column.spec()))
                .sorted(Comparator.comparingInt(VectorColumn::id))
                .toList();
        CollectionSchema schema = new CollectionSchema(
                in.get("version").integer(),
                columns,
                in.get("next_column").count(),
                body.indexes(),
                body.defaultEf(),
                body.metadata(),
                body.options(),
                body.sharding(),
                body.expiryField());
        return new CollectionDefinition(
                in.get("id").count(),
                in.get("name").string(),
                in.get("aliases").list(Input::string),
                schema,
                in.get("revision").integer());
    }

    static SchemaChange change(Input in) {
        return switch (in.get("change").string()) {
            case "add_vector" -> new SchemaChange.AddVector(in.get("name").string(), decodeVector(in.node()));
            case "drop_vector" -> new SchemaChange.DropVector(in.get("name").string());
            case "configure_vector" ->
                new SchemaChange.ConfigureVector(
                        in.get("name").string(),
                        in.get("idf").orNull(Input::bool),
                        in.get("options").payload());
            case "create_index" -> decodeCreateIndex(in.node());
            case "drop_index" -> new SchemaChange.DropIndex(in.get("field_name").path());
            case "set_expiry" -> new SchemaChange.SetExpiry(in.get("field_name").orNull(Input::path));
            case "set_default_ef" -> new SchemaChange.SetDefaultEf(in.get("ef").count());
            case "set_metadata" ->
                new SchemaChange.SetMetadata(in.get("members").payload());
            case "set_options" -> new SchemaChange.SetOptions(in.get("options").payload());
            default -> throw in.get("change").expected("the name of a schema change");
        };
    }
}
