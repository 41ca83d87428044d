package io.grape.ingest.format;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How to read a date such as 03/04/2026. One that starts with its year, or names its month, is the same in either order. */
public enum DateOrder {
    /** The day comes first. */
    DMY,
    /** The month comes first. */
    MDY,
    /** Dates are stored as they are written. */
    TEXT;

    /** As in POSIX, years of two digits are from this one on. */
    static final int FIRST_SHORT_YEAR = 1969;

    private static final Pattern PARTS = Pattern.compile(
            "(\\w{1,9})[-/. ] ?(\\w{1,9})(?:[-/. ]|\\. |, )(\\d{1,4})(?:,?( \\d\\d?:[\\d:.]++(?:.[APap][Mm])?))?");

    private static final DateTimeFormatter YEAR_FIRST = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[uuuu/]")
            .optionalStart()
            .appendValueReduced(ChronoField.YEAR, 2, 2, FIRST_SHORT_YEAR)
            .appendLiteral("//")
            .optionalEnd()
            .appendPattern("[MMMM][MMM][M]/d[ h:mm[:ss] a][ H:mm[:ss[.SSS]]]")
            .toFormatter(Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);

    /** Returns a date, with its time if it has one, in the form of ISO 8601. Returns null for any other text. */
    @Nullable
    String toIso(String text) {
        Matcher parts = PARTS.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        String first = parts.group(1);
        String second = parts.group(2);
        String third = parts.group(3);
        boolean isMonthFirst = !isDigit(first) || (this == MDY && isDigit(second));
        String date = startsWithYear(parts)
                ? first + "/" + second + "/" + third
                : third
                        + (third.length() == 2 ? "//" : "/")
                        + (isMonthFirst ? first + "/" + second : second + "/" + first);
        String time = Objects.requireNonNullElse(parts.group(4), "").replace('\u202f', ' ');
        try {
            TemporalAccessor parsed = YEAR_FIRST.parseBest(date + time, LocalDateTime::from, LocalDate::from);
            return (time.isEmpty() ? DateTimeFormatter.ISO_LOCAL_DATE : DateTimeFormatter.ISO_LOCAL_DATE_TIME)
                    .format(parsed);
        } catch (DateTimeException invalid) {
            return null;
        }
    }

    /** Returns whether a date leaves out its century. */
    static boolean hasShortYear(String date) {
        Matcher parts = PARTS.matcher(date);
        return parts.matches() && !startsWithYear(parts) && parts.group(3).length() == 2;
    }

    private static boolean startsWithYear(Matcher parts) {
        return parts.group(1).length() == 4 && isDigit(parts.group(1));
    }

    private static boolean isDigit(String part) {
        return Character.isDigit(part.charAt(0));
    }
}
