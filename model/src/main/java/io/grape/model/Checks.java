package io.grape.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Argument checks shared by the model's packages. A failed check throws {@link ModelException#invalid}. */
public final class Checks {
    private static final int MAX_QUOTED_CHARS = 80;

    private Checks() {}

    /** Checks that {@code value} is from {@code min} to {@code max}, inclusive. */
    public static void range(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw ModelException.invalid(name + " is " + value + ", but must be from " + min + " to " + max);
        }
    }

    /** Checks that {@code value}, if present, is neither NaN nor infinite. */
    public static void finite(String name, @Nullable Number value) {
        if (value != null && !Double.isFinite(value.doubleValue())) {
            throw ModelException.invalid(name + " is " + value + ", but must be a finite number");
        }
    }

    /** Returns an immutable copy of {@code values}, after checking that there is at least one. */
    public static <T> List<T> notEmpty(String name, List<T> values) {
        if (values.isEmpty()) {
            throw ModelException.invalid(name + " is empty, but needs at least one element");
        }
        return List.copyOf(values);
    }

    /** Returns an immutable copy ordered by key, so that every replica iterates over it in the same order. */
    public static <K extends Comparable<K>, V> Map<K, V> sorted(Map<K, ? extends V> values) {
        return values.size() < 2 ? Map.copyOf(values) : Collections.unmodifiableMap(new TreeMap<K, V>(values));
    }

    /** Returns {@code text} in quotes for an error message, shortened if it is long. */
    public static String quote(String text) {
        return '"' + abbreviate(text) + '"';
    }

    /** Shortens a text from a request for an error message. */
    public static String abbreviate(String text) {
        return abbreviate(text, MAX_QUOTED_CHARS);
    }

    /** Cuts a text that is longer than {@code maxChars}, and marks the cut. */
    public static String abbreviate(String text, int maxChars) {
        return text.length() > maxChars ? text.substring(0, maxChars) + "..." : text;
    }
}
