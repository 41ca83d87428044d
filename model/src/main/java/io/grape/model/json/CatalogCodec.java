package io.grape.model.json;

import io.grape.codecs.FeatureVersion;
import io.grape.model.PayloadPath;
import io.grape.model.key.ShardKey;
import io.grape.model.rules.RequiredVersion;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Encodes the catalog and changes to it as UTF-8 JSON, building on {@link SchemaCodec}. {@code LogDecoder} reads them. */
public final class CatalogCodec {
    private CatalogCodec() {}

    /** Encodes a definition, including the schema's version and column ids. */
    public static byte[] encodeDefinition(CollectionDefinition definition) {
        CollectionSchema schema = definition.schema();
        ObjectNode tree = Trees.object()
                .put("id", definition.id())
                .put("name", definition.name())
                .set("aliases", Trees.array(definition.aliases(), Trees::scalar))
                .put("revision", definition.revision())
                .put("version", schema.version())
                .put("next_column", schema.nextColumnId());
        CollectionDefinition.Drop drop = definition.drop();
        if (drop != null) {
            tree.put("dropped_ms", drop.time().toEpochMilli())
                    .put("kept_until_ms", drop.keptUntil().toEpochMilli());
        }
        if (!definition.formerNames().isEmpty()) {
            tree.set("former_names", Trees.array(definition.formerNames(), Trees::scalar));
        }
        ObjectNode ids = tree.putObject("columns");
        schema.columns().forEach(column -> ids.put(column.name(), column.id()));
        ObjectNode body = SchemaCodec.encode(schema);
        return Trees.toJson(tree.set("schema", body)).getBytes(StandardCharsets.UTF_8);
    }

    /** Encodes the schema of a new collection. */
    public static String encodeSchema(CollectionSchema schema) {
        return requestBody(RequiredVersion.of(schema), SchemaCodec.encode(schema));
    }

    /** Encodes schema changes as an array of objects, each with a "change" member that names its kind. */
    public static String encodeChanges(List<SchemaChange> changes) {
        return requestBody(
                RequiredVersion.ofAll(changes, RequiredVersion::of), Trees.array(changes, CatalogCodec::encodeChange));
    }

    /**
     * Content that needs more than the baseline is sent as {@code [version, content]}. A leader of the previous release
     * would otherwise log an option that it does not know, which only the upgraded replicas would apply.
     */
    static String requestBody(int featureVersion, JsonNode content) {
        return Trees.toJson(
                featureVersion > FeatureVersion.BASELINE
                        ? Trees.NODES.arrayNode().add(featureVersion).add(content)
                        : content);
    }

    /** Encodes the paths of automatic indexes by collection id. Returns the empty string if there are none. */
    public static String encodeAutomaticIndexes(Map<Integer, ? extends Collection<String>> pathsById) {
        return encodeById(pathsById, Trees::scalar);
    }

    /** Decodes the result of {@link #encodeAutomaticIndexes}, which never enters a log. */
    public static Map<Integer, List<String>> decodeAutomaticIndexes(String json) {
        return decodeById(json, JsonNode::asString);
    }

    /** Encodes the shard keys to which a caller is limited, by collection id. */
    public static String encodeCallerKeys(Map<Integer, List<ShardKey>> keysById) {
        return encodeById(keysById, ShardKeyCodec::encodeKey);
    }

    /** Decodes the result of {@link #encodeCallerKeys}, which never enters a log. */
    public static Map<Integer, List<ShardKey>> decodeCallerKeys(String json) {
        return decodeById(json, key -> ShardKeyCodec.key(Input.of(key)));
    }

    /** Encodes lists by collection id, without the empty ones. Returns the empty string if all are. */
    static <T> String encodeById(Map<Integer, ? extends Collection<T>> listsById, Function<T, JsonNode> encoder) {
        ObjectNode tree = Trees.object();
        listsById.forEach((id, list) -> {
            if (!list.isEmpty()) {
                tree.set(id.toString(), Trees.array(list, encoder));
            }
        });
        return tree.isEmpty() ? "" : Trees.toJson(tree);
    }

    static <T> Map<Integer, List<T>> decodeById(String json, Function<JsonNode, T> decoder) {
        Map<Integer, List<T>> listsById = new HashMap<>();
        if (!json.isEmpty()) {
            Trees.fromJson(json)
                    .forEachEntry((id, list) -> listsById.put(
                            Integer.valueOf(id), list.valueStream().map(decoder).toList()));
        }
        return listsById;
    }

    private static JsonNode encodeChange(SchemaChange change) {
        return switch (change) {
            case SchemaChange.AddVector add ->
                tagged("add_vector").put("name", add.name()).setAll(SchemaCodec.encodeVector(add.spec()));
            case SchemaChange.DropVector drop -> tagged("drop_vector").put("name", drop.name());
            case SchemaChange.ConfigureVector configure ->
                Trees.putIfPresent(tagged("configure_vector"), "idf", configure.idf())
                        .put("name", configure.name())
                        .set("options", configure.options());
            case SchemaChange.CreateIndex create ->
                tagged("create_index")
                        .put("field_name", create.path().toString())
                        .set("field_schema", SchemaCodec.encodeIndex(create.index()));
            case SchemaChange.DropIndex drop ->
                tagged("drop_index").put("field_name", drop.path().toString());
            case SchemaChange.SetExpiry(PayloadPath field) ->
                field == null ? tagged("set_expiry") : tagged("set_expiry").put("field_name", field.toString());
            case SchemaChange.SetDefaultEf set -> tagged("set_default_ef").put("ef", set.ef());
            case SchemaChange.SetMetadata set -> tagged("set_metadata").set("members", set.members());
            case SchemaChange.SetOptions set -> tagged("set_options").set("options", set.options());
        };
    }

    private static ObjectNode tagged(String kind) {
        return Trees.object().put("change", kind);
    }
}
