package io.grape.model.log;

import io.grape.model.ModelException;
import io.grape.model.Parsers;
import io.grape.model.json.Input;
import io.grape.model.json.RequestReader;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Update;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Decodes what the log stores. The result depends only on the arguments, and invalid input causes a {@link
 * ModelException}. Thread-safe.
 */
public final class LogDecoder {
    private static final int MAX_CBOR_TOKENS = 8 << 20;

    private static final Parsers CBOR = Parsers.cbor(MAX_CBOR_TOKENS);
    private static final Parsers JSON = Parsers.json();

    private LogDecoder() {}

    /** Decodes the CBOR body of an {@code Update} entry. */
    public static List<Update> updates(byte[] body) {
        return updates(body, 0, body.length);
    }

    static List<Update> updates(byte[] bytes, int offset, int length) {
        return updates(CBOR.parse(bytes, offset, length, RequestReader::read));
    }

    /** Decodes the parsed body of an {@code Update} entry. */
    public static List<Update> updates(JsonNode body) {
        return Input.of(body).list(UpdateFormat::update);
    }

    /** Decodes the schema of a {@code CreateCollection} entry. */
    public static CollectionSchema schema(String json) {
        return SchemaFormat.decode(parse(json));
    }

    /** Decodes the changes of an {@code AlterCollection} entry. */
    public static List<SchemaChange> schemaChanges(String json) {
        return Input.of(parse(json)).list(SchemaFormat::change);
    }

    /** Decodes the actions of an {@code UpdateAliases} entry. */
    public static List<AliasAction> aliasActions(String json) {
        return SchemaFormat.decodeAliasActions(parse(json));
    }

    /** Decodes a definition from a {@code SetCatalog} entry, a checkpoint, a backup or a reply. */
    public static CollectionDefinition definition(byte[] json) {
        return SchemaFormat.decodeDefinition(JSON.parse(json));
    }

    private static JsonNode parse(String json) {
        return JSON.parse(json.getBytes(StandardCharsets.UTF_8));
    }
}
