package io.grape.model;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The datetime syntax of payloads and filters: RFC 3339, also with a space for {@code T}, an offset of {@code +HH} or
 * {@code +HHMM}, no offset (UTC), neither offset nor seconds, or no time.
 */
public final class Datetimes {
    private static final Pattern SYNTAX = Pattern.compile(
            "(?i)(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d)(?:(:\\d\\d)(?:(\\.\\d{1,9})\\d*+)?(?:Z|([+-]\\d\\d(?::?\\d\\d)?))?)?)?");
    private static final Instant MIN = Instant.parse("0000-01-01T00:00:00Z");
    private static final Instant MAX = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private Datetimes() {}

    /** Parses a datetime; returns null for other text. */
    public static @Nullable Instant tryParse(String text) {
        Matcher matcher = SYNTAX.matcher(text);
        if (!matcher.matches()) {
            return null;
        }
        String time = Objects.toString(matcher.group(2), "00:00")
                + Objects.toString(matcher.group(3), "")
                + Objects.toString(matcher.group(4), "");
        try {
            return LocalDate.parse(matcher.group(1))
                    .atTime(LocalTime.parse(time))
                    .toInstant(ZoneOffset.of(Objects.toString(matcher.group(5), "Z")));
        } catch (DateTimeException outOfRange) {
            return null;
        }
    }

    /** Parses a datetime; throws {@link ModelException} for other text. */
    public static Instant parse(String text) {
        Instant instant = tryParse(text);
        if (instant == null) {
            throw ModelException.malformed(
                    Checks.quote(text) + " is not a datetime; use RFC 3339, as in 2024-05-17T09:30:00Z");
        }
        return instant;
    }

    /** Checks that {@code instant}, if present, has a four-digit year, as the syntax requires. */
    public static void check(@Nullable Instant instant) {
        if (instant != null && (instant.isBefore(MIN) || instant.isAfter(MAX))) {
            throw ModelException.invalid("datetime is " + instant + ", but its year must be from 0 to 9999");
        }
    }

    /** Returns the microseconds since the epoch, rounded down. Datetimes are compared at this precision. */
    public static long toMicros(Instant instant) {
        return instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1_000;
    }
}
