package io.grape.model.json;

import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorColumn;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The forms in which the catalog and changes to it are sent and stored. They are UTF-8 JSON and build on {@link SchemaCodec}. */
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
        ObjectNode ids = tree.putObject("columns");
        schema.columns().forEach(column -> ids.put(column.name(), column.id()));
        return Trees.toJson(tree.set("schema", SchemaCodec.encode(schema))).getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes a definition. */
    public static CollectionDefinition decodeDefinition(byte[] json) {
        Input in = Input.of(Trees.fromJson(json));
        CollectionSchema body = SchemaCodec.decode(in.get("schema").node());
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
                body.options());
        return new CollectionDefinition(
                in.get("id").count(),
                in.get("name").string(),
                in.get("aliases").list(Input::string),
                schema,
                in.get("revision").integer());
    }

    /** Encodes the schema of a new collection. */
    public static String encodeSchema(CollectionSchema schema) {
        return Trees.toJson(SchemaCodec.encode(schema));
    }

    /** Encodes schema changes as an array of objects, each with a "change" member that names its kind. */
    public static String encodeChanges(List<SchemaChange> changes) {
        return Trees.toJson(Trees.array(changes, CatalogCodec::encodeChange));
    }

    /** Decodes schema changes. */
    public static List<SchemaChange> decodeChanges(String json) {
        return Input.of(Trees.fromJson(json)).list(CatalogCodec::change);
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
            case SchemaChange.SetDefaultEf set -> tagged("set_default_ef").put("ef", set.ef());
            case SchemaChange.SetMetadata set -> tagged("set_metadata").set("members", set.members());
            case SchemaChange.SetOptions set -> tagged("set_options").set("options", set.options());
        };
    }

    private static ObjectNode tagged(String kind) {
        return Trees.object().put("change", kind);
    }

    private static SchemaChange change(Input in) {
        return switch (in.get("change").string()) {
            case "add_vector" ->
                new SchemaChange.AddVector(in.get("name").string(), SchemaCodec.decodeVector(in.node()));
            case "drop_vector" -> new SchemaChange.DropVector(in.get("name").string());
            case "configure_vector" ->
                new SchemaChange.ConfigureVector(
                        in.get("name").string(),
                        in.get("idf").orNull(Input::bool),
                        in.get("options").payload());
            case "create_index" -> SchemaCodec.decodeCreateIndex(in.node());
            case "drop_index" -> new SchemaChange.DropIndex(in.get("field_name").path());
            case "set_default_ef" -> new SchemaChange.SetDefaultEf(in.get("ef").count());
            case "set_metadata" ->
                new SchemaChange.SetMetadata(in.get("members").payload());
            case "set_options" -> new SchemaChange.SetOptions(in.get("options").payload());
            default -> throw in.get("change").expected("the name of a schema change");
        };
    }
}
