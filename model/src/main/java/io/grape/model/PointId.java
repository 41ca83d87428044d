package io.grape.model;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id of a point: an unsigned 64-bit integer or a UUID. Integers sort before UUIDs, and both sort as unsigned.
 *
 * <p>The components are the stored form, in which a high half of zero marks an integer. To keep UUIDs apart from
 * integers and in order, a UUID whose high half is below a reserved value is stored with that half incremented. The
 * reserved value has version 0, so no UUID generator produces it. Applications use the {@code of} methods.
 *
 * @param high high 64 bits of the stored form
 * @param low low 64 bits of the stored form; the value of an integer id
 */
public record PointId(long high, long low) implements VectorInput, Comparable<PointId> {
    private static final long RESERVED_HIGH = 0x9E370B97L;
    private static final Pattern UUID_SYNTAX =
            Pattern.compile("(?i)(?:urn:uuid:)?([0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    /** Returns the id for {@code number}, which is read as unsigned. */
    public static PointId of(long number) {
        return new PointId(0, number);
    }

    /** Returns the id for {@code uuid}. */
    public static PointId of(UUID uuid) {
        return new PointId(highOf(uuid), uuid.getLeastSignificantBits());
    }

    /** Returns {@code of(uuid).high()} without allocating. */
    public static long highOf(UUID uuid) {
        return highOf(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }

    /** Like {@link #highOf(UUID)}, given the most and the least significant bits of the UUID. */
    public static long highOf(long high, long low) {
        if (high == RESERVED_HIGH) {
            throw ModelException.invalid(
                    "point id " + new UUID(high, low) + " is reserved; use a UUID with a valid version");
        }
        return Long.compareUnsigned(high, RESERVED_HIGH) < 0 ? high + 1 : high;
    }

    /** Returns the most significant bits of a UUID, given the high half of its stored form. */
    public static long uuidHighOf(long high) {
        return Long.compareUnsigned(high, RESERVED_HIGH) <= 0 ? high - 1 : high;
    }

    /** Returns the ids for {@code numbers}, in order. */
    public static List<PointId> list(long... numbers) {
        return Arrays.stream(numbers).mapToObj(PointId::of).toList();
    }

    /** Parses an unsigned decimal number or a UUID. */
    public static PointId parse(String text) {
        UUID uuid = tryParseUuidId(text);
        try {
            return uuid != null ? of(uuid) : of(Long.parseUnsignedLong(text));
        } catch (NumberFormatException notANumber) {
            throw ModelException.malformed(
                    Checks.quote(text) + " is not a valid point id: expected a number from 0 to 2^64-1 or a UUID");
        }
    }

    /** Parses a UUID in either case, with or without hyphens and {@code urn:uuid:}; returns null for other text. */
    public static @Nullable UUID tryParseUuid(String text) {
        Matcher matcher = UUID_SYNTAX.matcher(text);
        if (!matcher.matches()) {
            return null;
        }
        String digits = matcher.group(1).replace("-", "");
        return new UUID(HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, 32));
    }

    /** Like {@link #tryParseUuid}, but also in braces. Payload values are not, because committed filters depend on that. */
    public static @Nullable UUID tryParseUuidId(String text) {
        boolean hasBraces = text.startsWith("{") && text.endsWith("}");
        return tryParseUuid(hasBraces ? text.substring(1, text.length() - 1) : text);
    }

    /** Returns whether this id is a UUID. */
    public boolean isUuid() {
        return high != 0;
    }

    /** Returns the unsigned integer; throws {@link IllegalStateException} if this id is a UUID. */
    public long number() {
        if (isUuid()) {
            throw new IllegalStateException("point id " + this + " is a UUID; call uuid()");
        }
        return low;
    }

    /** Returns the UUID; throws {@link IllegalStateException} if this id is an integer. */
    public UUID uuid() {
        if (!isUuid()) {
            throw new IllegalStateException("point id " + this + " is an integer; call number()");
        }
        return new UUID(uuidHighOf(high), low);
    }

    @Override
    public int compareTo(PointId other) {
        return high != other.high ? Long.compareUnsigned(high, other.high) : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return isUuid() ? uuid().toString() : Long.toUnsignedString(low);
    }
}
