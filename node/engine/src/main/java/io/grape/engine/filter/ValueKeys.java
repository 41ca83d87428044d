package io.grape.engine.filter;

import io.grape.model.Datetimes;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Scalars;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Converts the values of one field to the forms in which they are compared. Thread-safe. */
public enum ValueKeys {
    /** The rules of {@link Scalars} and {@link Datetimes}. */
    EXACT,
    /** Like {@link #EXACT}, and all spellings of a UUID are equal. */
    UUIDS;

    private static final int MIN_UUID_LENGTH = 32;

    /** Returns the rules for a path from the root of the payload. A null path has no index. */
    public static ValueKeys of(CollectionSchema schema, @Nullable PayloadPath path) {
        PayloadIndex index = path == null ? null : schema.indexes().get(path);
        return index != null && index.type() == IndexType.UUID ? UUIDS : EXACT;
    }

    /** Returns the String, Boolean, Long or BigInteger by which a value is matched and grouped, or null if there is none. */
    public @Nullable Object key(JsonNode value) {
        Object key = Scalars.key(value);
        return key == null ? null : operandKey(key);
    }

    /** Returns the {@link #key} of the values that equal the operand of a match. */
    public Object operandKey(Object operand) {
        String uuid = this == UUIDS && operand instanceof String text ? canonicalUuid(text) : null;
        return uuid == null ? operand : uuid;
    }

    /** Returns the lower-case, hyphenated form of a UUID, or null for other text. */
    public static @Nullable String canonicalUuid(String text) {
        UUID uuid = text.length() < MIN_UUID_LENGTH ? null : PointId.tryParseUuid(text);
        return uuid == null ? null : uuid.toString();
    }

    /** Returns the microseconds since the epoch, or null if the value is not a datetime. */
    public static @Nullable Long micros(JsonNode value) {
        if (!value.isString()) {
            return null;
        }
        Instant instant = Datetimes.tryParse(value.stringValue());
        return instant == null ? null : Datetimes.toMicros(instant);
    }
}
