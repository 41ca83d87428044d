package io.grape.model;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.YearMonth;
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
    private static final Pattern SYNTAX = Pattern.compile("(?i)(?<year>\\d{4})-(?<month>\\d\\d)-(?<day>\\d\\d)"
            + "(?:[T ](?<hour>[01]\\d|2[0-3]):(?<minute>[0-5]\\d)"
            + "(?::(?<second>[0-5]\\d)(?:\\.(?<fraction>\\d{1,9}+)\\d*+)?"
            + "(?:Z|(?<offset>[+-](?:18(?::?00)?|(?:0\\d|1[0-7])(?::?[0-5]\\d)?)))?)?)?");
    private static final Instant MIN = Instant.parse("0000-01-01T00:00:00Z");
    private static final Instant MAX = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private Datetimes() {}

    /** Parses a datetime; returns null for other text. */
    public static @Nullable Instant tryParse(String text) {
        Matcher matcher = SYNTAX.matcher(text);
        if (!matcher.matches()) {
            return null;
        }
        // A filter parses every stored string, so invalid ones must not cost an exception each.
        int year = number(matcher, "year");
        int month = number(matcher, "month");
        int day = number(matcher, "day");
        if (month < 1 || month > 12 || !YearMonth.of(year, month).isValidDay(day)) {
            return null;
        }
        String fraction = matcher.group("fraction");
        int nanos = fraction == null ? 0 : Integer.parseInt(fraction + "0".repeat(9 - fraction.length()));
        return LocalDateTime.of(
                        year,
                        month,
                        day,
                        number(matcher, "hour"),
                        number(matcher, "minute"),
                        number(matcher, "second"),
                        nanos)
                .toInstant(ZoneOffset.of(Objects.toString(matcher.group("offset"), "Z")));
    }

    private static int number(Matcher matcher, String group) {
        return Integer.parseInt(Objects.toString(matcher.group(group), "0"));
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
