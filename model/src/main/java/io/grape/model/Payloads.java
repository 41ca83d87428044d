package io.grape.model;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Conversions of payloads, which are JSON objects. Integers stay distinct from floats, and nulls are kept. */
public final class Payloads {
    /** Maximum nesting of objects and arrays in a payload. */
    public static final int MAX_DEPTH = 128;
    /** Maximum number of objects and arrays in a payload. Each takes up to 200 bytes of heap when parsed. */
    public static final int MAX_CONTAINERS = 250_000;

    /** The parser's hash seed differs between processes, so failing on collisions would make replicas disagree. */
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .build());

    private static final ObjectReader STRICT = JSON.reader().with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private Payloads() {}

    /** Returns a new empty payload. */
    public static ObjectNode empty() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Converts a map whose values {@link #value} accepts. */
    public static ObjectNode of(Map<String, ?> members) {
        return (ObjectNode) value(members);
    }

    /** Converts a string, number, boolean, collection, map, record, UUID or {@code java.time} value to JSON. */
    public static JsonNode value(@Nullable Object value) {
        try {
            JsonNode tree = JSON.valueToTree(value);
            check(tree);
            // Reading the text back gives numbers the types that they have after storage, so that trees compare equal.
            return JSON.readTree(JSON.writeValueAsBytes(tree));
        } catch (JacksonException cause) {
            throw ModelException.malformed("payload cannot be converted to JSON: " + cause.getOriginalMessage());
        }
    }

    /** Parses JSON text. */
    public static ObjectNode parse(String json) {
        return parse(json.getBytes(StandardCharsets.UTF_8));
    }

    /** Parses the stored form: UTF-8 JSON, or no bytes for an empty payload. */
    public static ObjectNode parse(byte[] json) {
        if (json.length == 0) {
            return empty();
        }
        try {
            if (JSON.readTree(json) instanceof ObjectNode payload) {
                return payload;
            }
        } catch (JacksonException cause) {
            throw ModelException.malformed("payload is not valid JSON: " + cause.getOriginalMessage());
        }
        throw notAnObject();
    }

    /** Checks that bytes can be stored unchanged: one object in UTF-8, without repeated keys, that passes {@link #check}. */
    public static void checkText(byte[] json) {
        try {
            // Given bytes, the parser would also accept UTF-16, a byte order mark and some invalid UTF-8.
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(json))
                    .toString();
            if (!text.stripLeading().startsWith("{") || text.indexOf(0) >= 0) {
                throw notAnObject();
            }
            check(STRICT.readTree(json));
        } catch (CharacterCodingException cause) {
            throw ModelException.malformed("payload is not UTF-8; send a JSON object, with binary data in Base64");
        } catch (JacksonException cause) {
            throw ModelException.malformed("payload is not valid JSON: " + cause.getOriginalMessage());
        }
    }

    private static ModelException notAnObject() {
        return ModelException.malformed("payload is not a JSON object; wrap the value, as in {\"value\": ...}");
    }

    /** Returns the stored form: UTF-8 JSON, or no bytes for an empty payload. */
    public static byte[] toBytes(ObjectNode payload) {
        return payload.isEmpty() ? new byte[0] : JSON.writeValueAsBytes(payload);
    }

    /** Checks that {@code value} holds only JSON types, finite numbers and valid Unicode, within the limits of this class. */
    public static void check(JsonNode value) {
        Checks.range("number of objects and arrays in a payload", check(value, 1), 0, MAX_CONTAINERS);
    }

    /** Returns the number of objects and arrays. */
    private static long check(JsonNode value, int depth) {
        long containers = 0;
        if (value.isContainer()) {
            Checks.range("payload depth", depth, 1, MAX_DEPTH);
            containers++;
            for (JsonNode child : value) {
                containers += check(child, depth + 1);
            }
        } else if (value.isNumber()) {
            Checks.finite("payload number", value.numberValue());
        } else if (value.isString()) {
            checkUnicode(value.stringValue());
        } else if (!value.isBoolean() && !value.isNull()) {
            throw ModelException.malformed(
                    "payload holds a " + value.getNodeType() + " value, which JSON lacks; convert it to a string");
        }
        return containers;
    }

    /** A JSON escape can express half of a surrogate pair, but the UTF-8 of a facet or group key cannot. */
    private static void checkUnicode(String text) {
        int index = 0;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw ModelException.malformed(
                        "payload string has the unpaired surrogate 0x" + Integer.toHexString(codePoint) + " at index "
                                + index + "; remove it, or truncate text only between characters");
            }
            index += Character.charCount(codePoint);
        }
    }
}
