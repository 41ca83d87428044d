package io.grape.model.log;

import io.grape.model.ModelException;
import io.grape.model.Parsers;
import io.grape.model.json.Input;
import io.grape.model.json.SchemaCodec;
import io.grape.model.legacy.VersionedJson;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Update;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.databind.JsonNode;

/**
 * Decodes what the log stores. The result depends only on the arguments. No rule runs here, so only a broken structure
 * causes a {@link ModelException}. Thread-safe.
 */
public final class LogDecoder {
    private static final Parsers JSON = Parsers.json();

    private LogDecoder() {}

    /** Decodes the body of a committed {@code Update}, like {@link #updates(DirectBuffer)}. */
    public static List<Update> updates(byte[] body) {
        return updates(new UnsafeBuffer(body));
    }

    /** Decodes the body of a committed {@code Update}, checking only its structure. The result does not refer to the buffer. */
    public static List<Update> updates(DirectBuffer body) {
        List<Update> operations = new ArrayList<>();
        UpdateFormat.readBody(new BodyReader(body, null), operations::add);
        return operations;
    }

    /** Parses the JSON of an entry that changes the catalog, and returns its content. */
    public static Input catalogBody(String json) {
        JsonNode tree = JSON.parse(json.getBytes(StandardCharsets.UTF_8));
        return Input.stored(VersionedJson.content(json, tree));
    }

    /** Decodes the schema of a {@code CreateCollection} entry. */
    public static CollectionSchema schema(Input body) {
        return SchemaCodec.decodeStored(body);
    }

    /** Decodes the changes of an {@code AlterCollection} entry. */
    public static List<SchemaChange> schemaChanges(Input body) {
        return body.list(LogDecoder::change);
    }

    /** Decodes the actions of an {@code UpdateAliases} entry. */
    public static List<AliasAction> aliasActions(Input body) {
        return SchemaCodec.aliasActions(body);
    }

    /** Decodes a definition from a {@code SetCatalog} entry, a checkpoint, a backup or a reply. */
    public static CollectionDefinition definition(byte[] json) {
        Input in = Input.stored(JSON.parse(json));
        CollectionSchema body = SchemaCodec.decodeStored(in.get("schema"));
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
        CollectionDefinition.Drop drop = in.node().has("dropped_ms")
                ? new CollectionDefinition.Drop(
                        Instant.ofEpochMilli(in.get("dropped_ms").integer()),
                        Instant.ofEpochMilli(in.get("kept_until_ms").integer()))
                : null;
        return new CollectionDefinition(
                in.get("id").count(),
                in.get("name").string(),
                in.get("aliases").list(Input::string),
                schema,
                in.get("revision").integer(),
                drop,
                in.has("former_names") ? in.get("former_names").list(Input::string) : List.of());
    }

    private static SchemaChange change(Input in) {
        return switch (in.get("change").string()) {
            case "add_vector" -> new SchemaChange.AddVector(in.get("name").string(), SchemaCodec.vector(in));
            case "drop_vector" -> new SchemaChange.DropVector(in.get("name").string());
            case "configure_vector" ->
                new SchemaChange.ConfigureVector(
                        in.get("name").string(),
                        in.get("idf").orNull(Input::bool),
                        in.get("options").payload());
            case "create_index" -> SchemaCodec.createIndex(in);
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
