package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.UUID;

/**
 * An immutable list of point ids.
 *
 * <p>A point id has 128 bits and is given as either a UUID or an unsigned 64-bit number. The number {@code n} and
 * {@code new UUID(0, n)} identify the same point.
 */
public final class PointIds {
    private final long[] high;
    private final long[] low;

    private PointIds(long[] high, long[] low) {
        this.high = high;
        this.low = low;
    }

    /**
     * Creates a list of numeric ids.
     *
     * @param ids unsigned numeric ids; copied
     * @return the ids in the given order
     */
    public static PointIds of(long... ids) {
        return new PointIds(new long[ids.length], ids.clone());
    }

    /**
     * Creates a list of UUIDs.
     *
     * @param ids the UUIDs; copied
     * @return the ids in the given order
     */
    public static PointIds of(UUID... ids) {
        long[] high = new long[ids.length];
        long[] low = new long[ids.length];
        for (int i = 0; i < ids.length; i++) {
            high[i] = ids[i].getMostSignificantBits();
            low[i] = ids[i].getLeastSignificantBits();
        }
        return new PointIds(high, low);
    }

    /**
     * Parses a point id.
     *
     * @param text a decimal number from 0 to 2^64-1, or a UUID
     * @return the id as a UUID, whose high 64 bits are zero for a number
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the text is not a valid id
     */
    public static UUID parse(String text) {
        try {
            return text.indexOf('-') > 0 ? UUID.fromString(text) : new UUID(0, Long.parseUnsignedLong(text));
        } catch (IllegalArgumentException cause) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "'" + text + "' is not a valid point id: expected a number from 0 to 2^64-1 or a UUID",
                    cause);
        }
    }

    /**
     * Formats a point id in the form that {@link #parse} accepts.
     *
     * @param idHigh high 64 bits of the id; zero for a numeric id
     * @param idLow low 64 bits of the id
     * @return an unsigned decimal number if the high bits are zero, otherwise a UUID string
     */
    public static String format(long idHigh, long idLow) {
        return idHigh == 0 ? Long.toUnsignedString(idLow) : new UUID(idHigh, idLow).toString();
    }

    /** Returns the number of ids. */
    public int size() {
        return low.length;
    }

    long[] high() {
        return high;
    }

    long[] low() {
        return low;
    }
}
