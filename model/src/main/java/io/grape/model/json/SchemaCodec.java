package io.grape.model.json;

import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.rules.SchemaRules;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The syntax of collection definitions. Grape adds the members {@code default_ef}, {@code recall_target}, {@code expiry_field} and {@code payload_schema}. */
public final class SchemaCodec {

    /** The member for {@link TextAnalysis#extendedFolding}, which Qdrant lacks. */
    public static final String EXTENDED_FOLDING = "extended_folding";

    private static final Map<Metric, String> DISTANCES = Map.of(
            Metric.COSINE, "Cosine", Metric.DOT, "Dot", Metric.EUCLIDEAN, "Euclid", Metric.MANHATTAN, "Manhattan");
    static final List<String> COLLECTION_OPTIONS = List.of(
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
            "id_tracker",
            "rescoring_strategy",
            RecallTarget.OPTION,
            StrictMode.OPTION);
    static final List<String> VECTOR_OPTIONS = List.of(
            "hnsw_config",
            "quantization_config",
            "on_disk",
            "memory",
            "index",
            Bm25Tokens.OPTION,
            RecordedModel.OPTION);
    static final List<String> INDEX_OPTIONS = List.of(
            "is_tenant",
            "is_principal",
            "lookup",
            "range",
            "prefix",
            "on_disk",
            "memory",
            "enable_hnsw",
            PayloadIndex.EXPLICIT_DEFAULTS);
    private static final Map<String, String> OTHER_SPELLINGS =
            Map.of("optimizers_config", "optimizer_config", "quantization_config", "quantization");

    private static final List<String> UPDATE = Trees.names(
            COLLECTION_OPTIONS,
            "optimizer_config",
            "quantization",
            "vectors",
            "sparse_vectors",
            "expiry_field",
            "default_ef",
            "metadata");
    private static final List<String> CREATE = Trees.names(UPDATE, "payload_schema", "sharding_method", "init_from");
    private static final List<String> VECTOR = Trees.names(VECTOR_OPTIONS, "quantization", "modifier", "datatype");
    private static final List<String> DENSE = Trees.names(VECTOR, "size", "distance", "multivector_config");

    private SchemaCodec() {}

    /** Encodes a schema as the body that creates it, which has neither version nor column ids. */
    public static ObjectNode encode(CollectionSchema schema) {
        ObjectNode dense = Trees.object();
        ObjectNode sparse = Trees.object();
        for (VectorColumn column : schema.columns()) {
            (column.spec().kind() == VectorSpec.Kind.SPARSE ? sparse : dense)
                    .set(column.name(), encodeParams(column.spec()));
        }
        ObjectNode tree = copyOptions(schema.options(), COLLECTION_OPTIONS)
                .set(
                        "vectors",
                        dense.size() == 1 && dense.has(Vector.DEFAULT_NAME) ? dense.get(Vector.DEFAULT_NAME) : dense);
        if (!sparse.isEmpty()) {
            tree.set("sparse_vectors", sparse);
        }
        if (schema.sharding() == Sharding.BY_KEY) {
            tree.put("sharding_method", "custom");
        }
        PayloadPath expiryField = schema.expiryField();
        if (expiryField != null) {
            tree.put("expiry_field", expiryField.toString());
        }
        ObjectNode indexes = tree.putObject("payload_schema");
        schema.indexes().forEach((path, index) -> indexes.set(path.toString(), encodeIndex(index)));
        return tree.put("default_ef", schema.defaultEf()).set("metadata", schema.metadata());
    }

    /** Decodes the body that creates a collection. */
    public static CollectionSchema decode(JsonNode tree) {
        return schema(Input.of(tree), SchemaCodec::collectionOptions);
    }

    /** Like {@link #decode}, for the description in a file or of another server, which may have further members. */
    public static CollectionSchema decodeDescription(JsonNode tree) {
        return decode(tree instanceof ObjectNode members ? members.deepCopy().retain(CREATE) : tree);
    }

    /** Decodes a result of {@link #encode} from a log entry or file. Its strict mode settings are taken as they are. */
    public static CollectionSchema decodeStored(Input stored) {
        return schema(stored, in -> options(in, COLLECTION_OPTIONS));
    }

    private static CollectionSchema schema(Input in, Function<Input, ObjectNode> options) {
        in.refuse("init_from", "copy the points with scroll and upsert");
        Input vectors = in.takes(CREATE).get("vectors");
        boolean single = vectors.node().path("size").isNumber()
                || vectors.node().path("distance").isString();
        Map<String, VectorSpec> dense =
                single ? Map.of(Vector.DEFAULT_NAME, dense(vectors)) : vectors.members(SchemaCodec::dense);
        List<VectorColumn> columns = new ArrayList<>();
        for (Map<String, VectorSpec> specs :
                List.of(dense, in.get("sparse_vectors").members(SchemaCodec::sparse))) {
            specs.forEach((name, spec) ->
                    columns.add(in.checked(new VectorColumn(columns.size(), name, spec), SchemaRules::check)));
        }
        // The schema checks this too, but only after each index has been built.
        in.checked(in.get("payload_schema").node().size(), SchemaRules::checkIndexCount);
        Map<PayloadPath, PayloadIndex> indexes = new HashMap<>();
        in.get("payload_schema")
                .members(index -> index.whole(SchemaCodec::index))
                .forEach((path, index) -> indexes.put(in.parsePath(path), index));
        CollectionSchema schema = new CollectionSchema(
                0,
                columns,
                columns.size(),
                indexes,
                in.get("default_ef").or(0, Input::count),
                in.get("metadata").payloadOrEmpty(),
                options.apply(in),
                in.get("sharding_method").or(Sharding.BY_ID, SchemaCodec::sharding),
                null);
        in.checked(schema, SchemaRules::check);
        PayloadPath expiryField = in.get("expiry_field").orNull(Input::path);
        return expiryField == null ? schema : in.checked(schema.withExpiry(expiryField.toString()), SchemaRules::check);
    }

    /** Decodes the body that updates a collection. */
    public static List<SchemaChange> decodeUpdate(JsonNode tree) {
        Input in = Input.of(tree);
        if (in.has("sharding_method") || in.get("params").has("sharding_method")) {
            throw ModelException.badRequest(
                    "sharding_method is fixed when a collection is created; copy the points to a new collection");
        }
        in.takes(Trees.names(UPDATE, "params")).get("params").takes(UPDATE);
        List<SchemaChange> changes = new ArrayList<>();
        ObjectNode options = collectionOptions(in);
        if (in.node().path(RecallTarget.OPTION).isNull()) {
            options.putNull(RecallTarget.OPTION);
        }
        changes.add(SchemaRules.check(new SchemaChange.SetOptions(
                in.has("params") ? options.setAll(collectionOptions(in.get("params"))) : options)));
        for (String member : List.of("vectors", "sparse_vectors")) {
            in.get(member)
                    .members(vector -> vector.takes(DENSE))
                    .forEach((name, vector) -> changes.add(SchemaRules.check(new SchemaChange.ConfigureVector(
                            name, vector.get("modifier").orNull(SchemaCodec::idf), options(vector, VECTOR_OPTIONS)))));
        }
        // A description has the member in "params". Unlike elsewhere, null is not the same as absent.
        for (Input parent : List.of(in.get("params"), in)) {
            if (parent.node().has("expiry_field")) {
                changes.add(
                        new SchemaChange.SetExpiry(parent.get("expiry_field").orNull(Input::path)));
            }
        }
        if (in.has("default_ef")) {
            changes.add(new SchemaChange.SetDefaultEf(in.get("default_ef").count()));
        }
        if (in.has("metadata")) {
            changes.add(SchemaRules.check(
                    new SchemaChange.SetMetadata(in.get("metadata").payload())));
        }
        return changes;
    }

    /** Encodes {@code {dense: {...}}} or {@code {sparse: {...}}}. */
    public static ObjectNode encodeVector(VectorSpec spec) {
        return Trees.object(spec.kind() == VectorSpec.Kind.SPARSE ? "sparse" : "dense", encodeParams(spec));
    }

    /** Decodes {@code {dense: {...}}} or {@code {sparse: {...}}}. */
    public static VectorSpec decodeVector(JsonNode tree) {
        return vector(Input.of(tree));
    }

    /** Like {@link #decodeVector}, at a position. */
    public static VectorSpec vector(Input in) {
        return in.takes("dense", "sparse").variant("dense", "sparse").equals("dense")
                ? dense(in.get("dense"))
                : sparse(in.get("sparse"));
    }

    /** Encodes a {@code field_schema}. */
    public static ObjectNode encodeIndex(PayloadIndex index) {
        ObjectNode tree = copyOptions(index.options(), INDEX_OPTIONS).set("type", Trees.scalar(index.type()));
        Trees.putIfPresent(tree, "nested", index.nested());
        if (index.scoring()) {
            tree.putObject("scoring").put("type", "bm25");
        }
        return index.type() == IndexType.TEXT
                ? tree.setAll(TextCodec.encode(index.analysis())).put("phrase_matching", index.phraseMatching())
                : tree;
    }

    /** Decodes {@code {field_name, field_schema}}. */
    public static SchemaChange.CreateIndex decodeCreateIndex(JsonNode tree) {
        return createIndex(Input.of(tree));
    }

    /** Like {@link #decodeCreateIndex}, at a position. */
    public static SchemaChange.CreateIndex createIndex(Input in) {
        in.takes("field_name", "field_schema", "field_type");
        return new SchemaChange.CreateIndex(
                in.get("field_name").path(),
                in.get("field_schema", "field_type").whole(SchemaCodec::index));
    }

    /** Encodes {@code {actions: [...]}}. */
    public static ObjectNode encodeAliasActions(List<AliasAction> actions) {
        return Trees.object("actions", Trees.array(actions, SchemaCodec::encodeAliasAction));
    }

    /** Decodes {@code {actions: [...]}}. */
    public static List<AliasAction> decodeAliasActions(JsonNode tree) {
        return aliasActions(Input.of(tree));
    }

    /** Like {@link #decodeAliasActions}, at a position. */
    public static List<AliasAction> aliasActions(Input in) {
        return in.takes("actions").get("actions").list(action -> in.checked(aliasAction(action), SchemaRules::check));
    }

    private static JsonNode encodeAliasAction(AliasAction action) {
        return switch (action) {
            case AliasAction.Create(String alias, String collection) ->
                Trees.object(
                        "create_alias", Trees.object().put("alias_name", alias).put("collection_name", collection));
            case AliasAction.Delete(String alias) ->
                Trees.object("delete_alias", Trees.object().put("alias_name", alias));
            case AliasAction.Rename(String alias, String newAlias) ->
                Trees.object(
                        "rename_alias",
                        Trees.object().put("old_alias_name", alias).put("new_alias_name", newAlias));
        };
    }

    private static AliasAction aliasAction(Input tagged) {
        String kind = tagged.variant("create_alias", "delete_alias", "rename_alias");
        Input in = tagged.takes(kind).get(kind);
        return switch (kind) {
            case "create_alias" ->
                AliasAction.create(
                        in.takes("alias_name", "collection_name")
                                .get("alias_name")
                                .string(),
                        in.get("collection_name").string());
            case "delete_alias" ->
                AliasAction.delete(in.takes("alias_name").get("alias_name").string());
            default ->
                AliasAction.rename(
                        in.takes("old_alias_name", "new_alias_name")
                                .get("old_alias_name")
                                .string(),
                        in.get("new_alias_name").string());
        };
    }

    private static ObjectNode encodeParams(VectorSpec spec) {
        ObjectNode tree = copyOptions(spec.options(), VECTOR_OPTIONS);
        if (spec.kind() == VectorSpec.Kind.SPARSE) {
            return spec.idf() ? tree.put("modifier", "idf") : tree;
        }
        tree.put("size", spec.dimension()).put("distance", DISTANCES.get(spec.metric()));
        if (spec.kind() == VectorSpec.Kind.MULTI) {
            tree.putObject("multivector_config").put("comparator", "max_sim");
        }
        return spec.datatype() == Datatype.FLOAT32 ? tree : tree.set("datatype", Trees.scalar(spec.datatype()));
    }

    private static Sharding sharding(Input method) {
        method.require(method.is("auto") || method.is("custom"), "auto or custom");
        return method.is("custom") ? Sharding.BY_KEY : Sharding.BY_ID;
    }

    private static VectorSpec dense(Input in) {
        Input distance = in.takes(DENSE).get("distance");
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
        var spec = new VectorSpec(
                multi ? VectorSpec.Kind.MULTI : VectorSpec.Kind.DENSE,
                in.get("size").count(),
                metric,
                in.get("datatype").or(Datatype.FLOAT32, name -> name.constant(Datatype.class)),
                false,
                options(in, VECTOR_OPTIONS));
        return in.checked(spec, SchemaRules::check);
    }

    private static VectorSpec sparse(Input in) {
        in.takes(VECTOR);
        VectorSpec spec = VectorSpec.sparse()
                .idf(in.get("modifier").or(false, SchemaCodec::idf))
                .options(options(in, VECTOR_OPTIONS));
        return in.checked(spec, SchemaRules::check);
    }

    private static boolean idf(Input modifier) {
        modifier.require(modifier.is("idf") || modifier.is("none"), "idf or none");
        return modifier.is("idf");
    }

    private static PayloadIndex index(Input in) {
        if (!in.node().isObject()) {
            return PayloadIndex.of(in.constant(IndexType.class));
        }
        var index = new PayloadIndex(
                in.get("type").constant(IndexType.class),
                TextCodec.analysis(in, TextAnalysis.DEFAULT),
                in.get("phrase_matching").or(false, Input::bool),
                in.get("scoring").or(false, SchemaCodec::scoring),
                in.get("nested").orNull(Input::path),
                options(in, INDEX_OPTIONS));
        return in.checked(index, SchemaRules::check);
    }

    private static boolean scoring(Input in) {
        if (!in.node().isObject()) {
            return in.bool();
        }
        Input type = in.get("type");
        type.require(!type.isPresent() || type.is("bm25"), "bm25");
        return true;
    }

    private static ObjectNode collectionOptions(Input in) {
        ObjectNode options = options(in, COLLECTION_OPTIONS);
        Input strict = in.get(StrictMode.OPTION);
        return strict.isPresent()
                ? options.setAll(strict.whole(StrictModeCodec::decode).toOptions())
                : options;
    }

    /** Options share an object with the real settings, so an unknown one could be mistaken for a setting. */
    private static ObjectNode copyOptions(ObjectNode options, List<String> names) {
        Input.of(options).allowOnly(names.toArray(String[]::new));
        return options.deepCopy();
    }

    private static ObjectNode options(Input in, List<String> names) {
        ObjectNode options = Trees.object();
        for (String name : names) {
            Input option = in.get(name, OTHER_SPELLINGS.getOrDefault(name, name));
            if (option.isPresent()) {
                JsonNode value = in.checked(option.node(), Payloads::value).deepCopy();
                options.set(name, value instanceof ObjectNode members ? members.removeNulls() : value);
            }
        }
        return options;
    }
}
