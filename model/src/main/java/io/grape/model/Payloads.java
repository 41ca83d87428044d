package io.grape.model;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Conversions of payloads, which are JSON objects. Integers stay distinct from floats, and nulls are kept. */
public final class Payloads {
    /** Maximum nesting of objects and arrays in a payload. */
    public static final int MAX_DEPTH = 128;
    /** Maximum number of objects and arrays in a payload. Each takes up to 200 bytes of heap when parsed. */
    public static final int MAX_CONTAINERS = 250_000;

    /** Stored text up to this size cannot exceed the parser's limits on keys and numbers. */
    private static final int SHORT_PAYLOAD_BYTES = 1000;

    private static final JsonMapper JSON = new JsonMapper();
    private static final Parsers PARSERS = Parsers.json();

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
            return PARSERS.readDocument(JSON.writeValueAsBytes(tree));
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
            if (PARSERS.readDocument(json) instanceof ObjectNode payload) {
                return payload;
            }
        } catch (JacksonException cause) {
            throw ModelException.malformed("payload is not valid JSON: " + cause.getOriginalMessage());
        }
        throw notAnObject();
    }

    /** Returns a payload that parses its valid stored form on first use. The array must not be modified. */
    public static ObjectNode lazy(byte[] json) {
        return json.length == 0 ? empty() : new LazyPayload(json);
    }

    /** Returns the stored form of a {@link #lazy} payload that has not been used, otherwise null. */
    public static byte @Nullable [] unparsed(ObjectNode payload) {
        return payload instanceof LazyPayload lazy ? lazy.unparsed() : null;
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
            checkTokens(json);
        } catch (CharacterCodingException cause) {
            throw ModelException.malformed("payload is not UTF-8; send a JSON object, with binary data in Base64");
        } catch (JacksonException cause) {
            throw ModelException.malformed("payload is not valid JSON: " + cause.getOriginalMessage());
        }
    }

    /** Does the work of {@link #check} without a tree, which can be dozens of times larger than the text. */
    private static void checkTokens(byte[] json) {
        Deque<Set<String>> names = new ArrayDeque<>();
        ModelException firstViolation = null;
        long containers = 0;
        try (JsonParser parser = PARSERS.open(json, 0, json.length)) {
            do {
                JsonToken token = parser.nextToken();
                if (token.isStructStart()) {
                    containers++;
                    names.push(new HashSet<>());
                } else if (token.isStructEnd()) {
                    names.pop();
                } else if (token == JsonToken.PROPERTY_NAME && !names.element().add(parser.currentName())) {
                    throw ModelException.malformed("payload is not valid JSON: the key "
                            + Checks.quote(parser.currentName()) + " is repeated");
                }
                // A syntax error takes precedence, even if it comes later.
                firstViolation = firstViolation != null ? firstViolation : findViolation(parser, names.size());
            } while (!names.isEmpty());
            Parsers.requireEnd(parser);
        }
        if (firstViolation != null) {
            throw firstViolation;
        }
        checkContainers(containers);
    }

    private static @Nullable ModelException findViolation(JsonParser parser, int depth) {
        try {
            switch (parser.currentToken()) {
                case START_OBJECT, START_ARRAY -> Checks.range("payload depth", depth, 1, MAX_DEPTH);
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Checks.finite("payload number", parser.getNumberValue());
                case VALUE_STRING -> checkUnicode(parser.getString());
                default -> {}
            }
            return null;
        } catch (ModelException violation) {
            return violation;
        }
    }

    private static ModelException notAnObject() {
        return ModelException.malformed("payload is not a JSON object; wrap the value, as in {\"value\": ...}");
    }

    /** Returns the stored form: UTF-8 JSON, or no bytes for an empty payload. */
    public static byte[] toBytes(ObjectNode payload) {
        return payload.isEmpty() ? new byte[0] : JSON.writeValueAsBytes(payload);
    }

    /** Returns the length in bytes of a value as compact UTF-8 JSON, without writing it. */
    public static long size(JsonNode value) {
        if (!value.isContainer()) {
            return value.isString()
                    ? quotedSize(value.stringValue())
                    : value.asString("null").length();
        }
        long commas = Math.max(0, value.size() - 1);
        long bytes = "[]".length() + commas;
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            bytes += quotedSize(member.getKey()) + ":".length() + size(member.getValue());
        }
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            bytes += size(value.get(i));
        }
        return bytes;
    }

    /** Returns the number of scalars, objects and arrays in a value, including itself. */
    public static long countValues(JsonNode value) {
        long values = 1;
        for (JsonNode child : value) {
            values += countValues(child);
        }
        return values;
    }

    private static long quotedSize(String text) {
        long bytes = 2;
        int index = 0;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            bytes += escapedSize(codePoint);
            index += Character.charCount(codePoint);
        }
        return bytes;
    }

    /** See RFC 8259, section 7, and RFC 3629, section 3. */
    private static int escapedSize(int codePoint) {
        if (codePoint < ' ' || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)) {
            return "\b\t\n\f\r".indexOf(codePoint) >= 0 ? 2 : 6;
        }
        if (codePoint < 0x80 && codePoint != '"' && codePoint != '\\') {
            return 1;
        }
        return codePoint < 0x800 ? 2 : 2 + Character.charCount(codePoint);
    }

    /**
     * Returns the stored form of a payload that passes {@link #check}, after checking that {@link #parse} can read it.
     *
     * @param sizeCheck receives the growing size in bytes before the memory is allocated, and may throw
     * @throws JacksonException if the parser rejects a key or number that the generator has written
     */
    public static byte[] toReadableBytes(ObjectNode payload, IntConsumer sizeCheck) {
        if (payload.isEmpty()) {
            return new byte[0];
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                sizeCheck.accept(count + length);
                super.write(bytes, offset, length);
            }
        };
        JSON.writeValue(out, payload);
        byte[] json = out.toByteArray();
        if (hasUnusualToken(payload)) {
            try (JsonParser parser = PARSERS.open(json, 0, json.length)) {
                parser.nextToken();
                parser.skipChildren();
            }
        }
        return json;
    }

    /** Returns false if {@link #parse} certainly accepts the payload's stored form, which has the given size. */
    public static boolean mayBeUnreadable(ObjectNode payload, long sizeBytes) {
        return sizeBytes > SHORT_PAYLOAD_BYTES || hasUnusualToken(payload);
    }

    /** The parser limits the length of keys and numbers. It also rejects an unpaired surrogate in a key, which the generator escapes. */
    private static boolean hasUnusualToken(JsonNode value) {
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            if (isUnusualKey(member.getKey()) || hasUnusualToken(member.getValue())) {
                return true;
            }
        }
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            if (hasUnusualToken(value.get(i))) {
                return true;
            }
        }
        return value.isBigInteger() || value.isBigDecimal();
    }

    private static boolean isUnusualKey(String key) {
        for (int i = 0; i < key.length(); i++) {
            if (Character.isSurrogate(key.charAt(i))) {
                return true;
            }
        }
        return key.length() > SHORT_PAYLOAD_BYTES;
    }

    /**
     * Checks that {@code value} holds only JSON types, finite numbers and valid Unicode, within the limits of this class. Apply
     * checks the payloads that it computes with this method, so it may change only with a feature version.
     */
    public static void check(JsonNode value) {
        checkContainers(check(value, 1));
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

    private static void checkContainers(long count) {
        Checks.range("number of objects and arrays in a payload", count, 0, MAX_CONTAINERS);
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
