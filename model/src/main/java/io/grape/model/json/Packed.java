package io.grape.model.json;

import io.grape.model.Payloads;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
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
 * A bulky value inside a tree, written in the ordinary way as JSON and as one byte string in CBOR.
 *
 * <table>
 *   <caption>Byte strings</caption>
 *   <tr><th>Value</th><th>Content</th></tr>
 *   <tr><td>Vector components</td><td>little-endian float32</td></tr>
 *   <tr><td>Sparse indices</td><td>little-endian uint32</td></tr>
 *   <tr><td>Payload</td><td>UTF-8 JSON, so that CBOR cannot carry a value that storage would alter</td></tr>
 * </table>
 */
final class Packed extends JacksonSerializable.Base {
    private final Object value;

    private Packed(Object value) {
        this.value = value;
    }

    /** Wraps a {@code float[]}, an {@code int[]} or a payload. */
    static JsonNode of(Object value) {
        return new POJONode(new Packed(value));
    }

    /** Returns the byte string that {@code node} holds or stands for, or null for an ordinary node. */
    static byte @Nullable [] bytes(JsonNode node) {
        if (node instanceof POJONode pojo && pojo.getPojo() instanceof Packed packed) {
            return packed.toBytes();
        }
        return node.isBinary() ? node.binaryValue() : null;
    }

    @Override
    public void serialize(JsonGenerator generator, SerializationContext context) {
        if (generator instanceof CBORGenerator) {
            generator.writeBinary(toBytes());
        } else if (value instanceof int[] indices) {
            context.writeValue(
                    generator,
                    Arrays.stream(indices).mapToLong(Integer::toUnsignedLong).toArray());
        } else {
            context.writeValue(generator, value);
        }
    }

    @Override
    public void serializeWithType(JsonGenerator generator, SerializationContext context, TypeSerializer types) {
        serialize(generator, context);
    }

    private byte[] toBytes() {
        if (value instanceof float[] components) {
            ByteBuffer bytes =
                    ByteBuffer.allocate(components.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            bytes.asFloatBuffer().put(components);
            return bytes.array();
        }
        if (value instanceof int[] indices) {
            ByteBuffer bytes =
                    ByteBuffer.allocate(indices.length * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            bytes.asIntBuffer().put(indices);
            return bytes.array();
        }
        return Payloads.toBytes((ObjectNode) value);
    }
}
