package io.grape.model;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The datetime syntax of payloads and filters: RFC 3339, and what Java, Python, JavaScript and PostgreSQL print by default. The
 * forms are listed in {@code docs/reference/filters.md}. A datetime without an offset is in UTC.
 *
 * <p>Replicas must agree on the result, so it depends on neither the locale nor the time zone database, and a new form needs a
 * feature version. Thread-safe.
 */
public final class Datetimes {
    private static final List<String> MONTHS =
            List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");

    private static final String WEEKDAY = "(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)";
    private static final String MONTH_DAY = WEEKDAY + " (?<month>[a-z]{3}) {1,2}(?<day>\\d\\d?) ";
    private static final String YEAR = "(?<year>[+-]?\\d{4,6}+)";
    private static final String TIME = "(?<hour>[01]\\d|2[0-3])(?::(?<minute>[0-5]\\d)"
            + "(?::(?<second>[0-5]\\d|60)(?:[.,](?<fraction>\\d{1,9}+)\\d*+)?)?)?";
    private static final String OFFSET = "[+-](?:18(?::?00)?|(?:0\\d|1[0-7])(?:(?::[0-5]\\d){1,2}|(?:[0-5]\\d){1,2})?)";
    /** A name in brackets (RFC 9557) or parentheses adds nothing to the offset before it. */
    private static final String ZONE = "(?: ?(?:(?:GMT|UTC)(?=[+-]))?(?<offset>" + OFFSET + "|(?!BC)[a-z]{1,4}+)"
            + "(?:(?:\\[[^\\]]++]){1,2}| \\(.{1,80}\\))?)?";

    private static final List<Pattern> NUMERIC_FORMS = List.of(
            // The offset of a date needs its colon, so that 2024-05-17-01 is not a datetime.
            form(YEAR + "-(?<month>\\d\\d)-(?<day>\\d\\d)(?:(?:[T ]" + TIME + "|(?=Z|[+-]\\d\\d:))" + ZONE
                    + ")?(?-i: BC)?"),
            // The basic format of ISO 8601
            form("(?<year>\\d{4})(?<month>\\d\\d)(?<day>\\d\\d)T(?<hour>[01]\\d|2[0-3])(?<minute>[0-5]\\d)"
                    + "(?:(?<second>[0-5]\\d|60)(?:[.,](?<fraction>\\d{1,9}+)\\d*+)?)?" + ZONE));
    private static final List<Pattern> WEEKDAY_FORMS = List.of(
            // RFC 1123, and JavaScript's toUTCString
            form(WEEKDAY + ", (?<day>\\d\\d?) (?<month>[a-z]{3}) " + YEAR + " " + TIME + ZONE),
            // JavaScript's toString and toDateString
            form(MONTH_DAY + YEAR + "(?: " + TIME + ZONE + ")?"),
            // java.util.Date, and Python's ctime
            form(MONTH_DAY + TIME + ZONE + " " + YEAR),
            // PostgreSQL's traditional style
            form(MONTH_DAY + TIME + " " + YEAR + ZONE));

    private static final int MIN_LENGTH = "2024-05-17".length();
    /** Keeps the microseconds within a long. */
    private static final int MAX_STORED_YEAR = 290_000;

    private static final Instant MIN = Instant.parse("0000-01-01T00:00:00Z");
    private static final Instant MAX = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private Datetimes() {}

    private static Pattern form(String syntax) {
        return Pattern.compile(syntax, Pattern.CASE_INSENSITIVE);
    }

    /** Parses a datetime; returns null for other text. */
    public static @Nullable Instant tryParse(String text) {
        Matcher matcher = match(text);
        return matcher == null ? null : toInstant(matcher, text);
    }

    /** Returns whether a datetime has a time of day without a zone, which its writer may have meant as local time. */
    public static boolean lacksZone(String text) {
        Matcher matcher = match(text);
        return matcher != null && matcher.start("hour") >= 0 && matcher.start("offset") < 0;
    }

    private static @Nullable Matcher match(String text) {
        if (text.length() < MIN_LENGTH) {
            return null;
        }
        boolean hasWeekday = text.charAt(3) == ' ' || text.charAt(3) == ',';
        for (Pattern form : hasWeekday ? WEEKDAY_FORMS : NUMERIC_FORMS) {
            Matcher matcher = form.matcher(text);
            if (matcher.matches()) {
                return matcher;
            }
        }
        return null;
    }

    private static @Nullable Instant toInstant(Matcher matcher, String text) {
        int year = text.endsWith(" BC") ? 1 - number(matcher, text, "year") : number(matcher, text, "year");
        int month = month(matcher, text);
        int day = number(matcher, text, "day");
        ZoneOffset offset = offset(matcher.group("offset"));
        // A filter parses every stored string, so invalid ones must not cost an exception each.
        if (offset == null
                || Math.abs(year) > MAX_STORED_YEAR
                || month < 1
                || month > 12
                || !YearMonth.of(year, month).isValidDay(day)) {
            return null;
        }
        // A leap second repeats the second before it, as in Instant.parse.
        int second = Math.min(number(matcher, text, "second"), 59);
        String fraction = matcher.group("fraction");
        int nanos = fraction == null ? 0 : Integer.parseInt(fraction + "0".repeat(9 - fraction.length()));
        return LocalDateTime.of(
                        year, month, day, number(matcher, text, "hour"), number(matcher, text, "minute"), second, nanos)
                .toInstant(offset);
    }

    private static int month(Matcher matcher, String text) {
        return Character.isDigit(text.charAt(matcher.start("month")))
                ? number(matcher, text, "month")
                : MONTHS.indexOf(matcher.group("month").toUpperCase(Locale.ROOT)) + 1;
    }

    private static @Nullable ZoneOffset offset(@Nullable String text) {
        if (text == null) {
            return ZoneOffset.UTC;
        }
        if (!Character.isLetter(text.charAt(0))) {
            return ZoneOffset.of(text);
        }
        String offset = offsetOfZone(text.toUpperCase(Locale.ROOT));
        return offset == null ? null : ZoneOffset.of(offset);
    }

    /** Omits abbreviations with several common meanings, such as CST, IST and BST. */
    private static @Nullable String offsetOfZone(String abbreviation) {
        return switch (abbreviation) {
            case "HST" -> "-10:00";
            case "AKST" -> "-09:00";
            case "AKDT", "PST" -> "-08:00";
            case "MST", "PDT" -> "-07:00";
            case "MDT" -> "-06:00";
            case "EST" -> "-05:00";
            case "EDT" -> "-04:00";
            case "NST" -> "-03:30";
            case "BRT", "ART" -> "-03:00";
            case "NDT" -> "-02:30";
            case "BRST" -> "-02:00";
            case "Z", "UTC", "GMT", "WET" -> "+00:00";
            case "WEST", "CET", "WAT" -> "+01:00";
            case "CEST", "EET", "CAT", "SAST" -> "+02:00";
            case "EEST", "MSK", "TRT", "EAT" -> "+03:00";
            case "PKT" -> "+05:00";
            case "NPT" -> "+05:45";
            case "ICT", "WIB" -> "+07:00";
            case "HKT", "SGT", "MYT", "PHT", "AWST" -> "+08:00";
            case "JST", "KST" -> "+09:00";
            case "ACST" -> "+09:30";
            case "AEST" -> "+10:00";
            case "ACDT" -> "+10:30";
            case "AEDT" -> "+11:00";
            case "NZST" -> "+12:00";
            case "NZDT" -> "+13:00";
            default -> null;
        };
    }

    private static int number(Matcher matcher, String text, String group) {
        int start = matcher.start(group);
        return start < 0 ? 0 : Integer.parseInt(text, start, matcher.end(group), 10);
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

    /** Checks that {@code instant}, if present, has a four-digit year, as RFC 3339 requires. */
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
