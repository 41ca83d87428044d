package io.grape.model.filter;

import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * Builds conditions on one payload field; obtained from {@link Filter#field}.
 *
 * @param path path of the field
 */
public record Field(PayloadPath path) {
    /** Matches an equal string; case-sensitive. */
    public Filter eq(String value) {
        return new Filter.Match(path, value);
    }
    /** Matches an equal number, such as a stored {@code 1} or {@code 1.0}. Use {@link #between} for fractions. */
    public Filter eq(long value) {
        return new Filter.Match(path, value);
    }
    /** Matches an equal number; for unsigned integers up to 2^64-1. */
    public Filter eq(BigInteger value) {
        return new Filter.Match(path, value);
    }
    /** Matches an equal boolean. */
    public Filter eq(boolean value) {
        return new Filter.Match(path, value);
    }
    /** Matches the lower-case, hyphenated form of a UUID; with a UUID index, matches every spelling. */
    public Filter eq(UUID value) {
        return new Filter.Match(path, value);
    }
    /** Matches any of the strings. */
    public Filter in(String... values) {
        return in(List.of(values));
    }
    /** Matches any of the integers. */
    public Filter in(long... values) {
        return in(Arrays.stream(values).boxed().toList());
    }
    /** Matches any of the values, which are all strings or all integers. */
    public Filter in(Collection<?> values) {
        return new Filter.MatchAny(path, List.copyOf(values));
    }
    /** Matches a value other than these. Unlike {@code not(in(...))}, it rejects points without a value. */
    public Filter except(String... values) {
        return except(List.of(values));
    }
    /** Matches a non-null value other than these integers. */
    public Filter except(long... values) {
        return except(Arrays.stream(values).boxed().toList());
    }
    /** Matches a non-null value other than these, which are all strings or all integers. */
    public Filter except(Collection<?> values) {
        return new Filter.MatchExcept(path, List.copyOf(values));
    }
    /** Matches a string that starts with {@code prefix}. */
    public Filter startsWith(String prefix) {
        return new Filter.MatchPrefix(path, prefix);
    }
    /** Matches a string that contains {@code substring}; case-sensitive. */
    public Filter substring(String substring) {
        return new Filter.MatchSubstring(path, substring);
    }

    /** Matches all tokens of {@code text}; see {@link Filter.TextMode}. */
    public Filter text(String text) {
        return new Filter.MatchText(path, text, Filter.TextMode.ALL);
    }
    /** Matches any token of {@code text}. */
    public Filter textAny(String text) {
        return new Filter.MatchText(path, text, Filter.TextMode.ANY);
    }
    /** Matches the tokens of {@code text} in sequence. */
    public Filter phrase(String text) {
        return new Filter.MatchText(path, text, Filter.TextMode.PHRASE);
    }
    /** Matches a number greater than {@code bound}. */
    public Filter gt(double bound) {
        return new Filter.Range(path, new Bounds<>(bound, null, null, null));
    }
    /** Matches a number greater than {@code bound}, without rounding. */
    public Filter gt(long bound) {
        return new Filter.Range(path, new Bounds<>(bound, null, null, null));
    }
    /** Matches a number greater than {@code bound}, without rounding. */
    public Filter gt(BigInteger bound) {
        return new Filter.Range(path, new Bounds<>(bound, null, null, null));
    }
    /** Matches a datetime after {@code bound}. */
    public Filter gt(Instant bound) {
        return new Filter.DatetimeRange(path, new Bounds<>(bound, null, null, null));
    }
    /** Matches a number of at least {@code bound}. */
    public Filter gte(double bound) {
        return new Filter.Range(path, new Bounds<>(null, bound, null, null));
    }
    /** Matches a number of at least {@code bound}, without rounding. */
    public Filter gte(long bound) {
        return new Filter.Range(path, new Bounds<>(null, bound, null, null));
    }
    /** Matches a number of at least {@code bound}, without rounding. */
    public Filter gte(BigInteger bound) {
        return new Filter.Range(path, new Bounds<>(null, bound, null, null));
    }
    /** Matches a datetime at or after {@code bound}. */
    public Filter gte(Instant bound) {
        return new Filter.DatetimeRange(path, new Bounds<>(null, bound, null, null));
    }
    /** Matches a number less than {@code bound}. */
    public Filter lt(double bound) {
        return new Filter.Range(path, new Bounds<>(null, null, bound, null));
    }
    /** Matches a number less than {@code bound}, without rounding. */
    public Filter lt(long bound) {
        return new Filter.Range(path, new Bounds<>(null, null, bound, null));
    }
    /** Matches a number less than {@code bound}, without rounding. */
    public Filter lt(BigInteger bound) {
        return new Filter.Range(path, new Bounds<>(null, null, bound, null));
    }
    /** Matches a datetime before {@code bound}. */
    public Filter lt(Instant bound) {
        return new Filter.DatetimeRange(path, new Bounds<>(null, null, bound, null));
    }
    /** Matches a number of at most {@code bound}. */
    public Filter lte(double bound) {
        return new Filter.Range(path, new Bounds<>(null, null, null, bound));
    }
    /** Matches a number of at most {@code bound}, without rounding. */
    public Filter lte(long bound) {
        return new Filter.Range(path, new Bounds<>(null, null, null, bound));
    }
    /** Matches a number of at most {@code bound}, without rounding. */
    public Filter lte(BigInteger bound) {
        return new Filter.Range(path, new Bounds<>(null, null, null, bound));
    }
    /** Matches a datetime at or before {@code bound}. */
    public Filter lte(Instant bound) {
        return new Filter.DatetimeRange(path, new Bounds<>(null, null, null, bound));
    }
    /** Matches a number from {@code min} to {@code max}, inclusive. */
    public Filter between(double min, double max) {
        return new Filter.Range(path, new Bounds<>(null, min, null, max));
    }
    /** Matches a number from {@code min} to {@code max}, inclusive, without rounding. */
    public Filter between(long min, long max) {
        return new Filter.Range(path, new Bounds<>(null, min, null, max));
    }
    /** Matches a number from {@code min} to {@code max}, inclusive, without rounding. */
    public Filter between(BigInteger min, BigInteger max) {
        return new Filter.Range(path, new Bounds<>(null, min, null, max));
    }
    /** Matches a datetime from {@code min} to {@code max}, inclusive. */
    public Filter between(Instant min, Instant max) {
        return new Filter.DatetimeRange(path, new Bounds<>(null, min, null, max));
    }
    /** Matches a field with {@code min} to {@code max} values, inclusive. */
    public Filter countBetween(long min, long max) {
        return new Filter.ValuesCount(path, new Bounds<>(null, min, null, max));
    }
    /** Matches a field that is missing, null or an empty array. */
    public Filter isEmpty() {
        return new Filter.IsEmpty(path);
    }
    /** Matches a field that is null or an array that contains null, but not a missing one. */
    public Filter isNull() {
        return new Filter.IsNull(path, false);
    }
    /** Matches a location strictly inside a circle. */
    public Filter withinRadius(GeoPoint center, double radiusMeters) {
        return new Filter.GeoRadius(path, center, radiusMeters);
    }
    /** Matches a location strictly inside a box. */
    public Filter withinBox(GeoPoint topLeft, GeoPoint bottomRight) {
        return new Filter.GeoBox(path, topLeft, bottomRight);
    }
    /** Matches a location strictly inside a ring, whose last point equals its first. */
    public Filter withinPolygon(GeoPoint... ring) {
        return new Filter.GeoPolygon(path, List.of(ring), List.of());
    }
    /** Matches an array in which one object meets the whole filter, whose paths are relative to that object. */
    public Filter nested(Filter filter) {
        return new Filter.Nested(path, filter);
    }
}
