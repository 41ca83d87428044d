package io.grape.model.json;

import io.grape.model.Payloads;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;
import tools.jackson.dataformat.cbor.CBORGenerator;

/**
 * A payload inside a tree. It is written as an object in JSON, and as a byte string of UTF-8 JSON in CBOR, so that CBOR
 * cannot carry a value that storage would alter.
 */
final class PackedPayload extends JacksonSerializable.Base {
    /** The attribute of a writer that accepts stored text, which may contain any white space. */
    static final Object VERBATIM = new Object();

    private final ObjectNode payload;

    private PackedPayload(ObjectNode payload) {
        this.payload = payload;
    }

    static JsonNode of(ObjectNode payload) {
        return new POJONode(new PackedPayload(payload));
    }

    /** Returns the byte string that {@code node} holds or stands for, or null for an ordinary node. */
    static byte @Nullable [] bytes(JsonNode node) {
        if (node instanceof POJONode pojo && pojo.getPojo() instanceof PackedPayload packed) {
            return Payloads.toBytes(packed.payload);
        }
        return node.isBinary() ? node.binaryValue() : null;
    }

    @Override
    public void serialize(JsonGenerator generator, SerializationContext context) {
        byte[] stored = Payloads.unparsed(payload);
        if (generator instanceof CBORGenerator) {
            generator.writeBinary(Payloads.toBytes(payload));
        } else if (stored != null && context.getAttribute(VERBATIM) != null) {
            generator.writeRawValue(new String(stored, StandardCharsets.UTF_8));
        } else {
            payload.serialize(generator, context);
        }
    }

    @Override
    public void serializeWithType(JsonGenerator generator, SerializationContext context, TypeSerializer types) {
        serialize(generator, context);
    }
}
