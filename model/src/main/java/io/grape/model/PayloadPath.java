package io.grape.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A path into a payload: {@code a.b} enters an object, {@code a[2]} one array element and {@code a[]} every element.
 * A key with characters other than letters, digits, {@code _} and {@code -} needs double quotes: {@code a."x.y"}.
 *
 * @param steps the steps, of which the first is a {@link Key}
 */
public record PayloadPath(List<Step> steps) implements Comparable<PayloadPath> {
    /** Maximum number of steps. */
    public static final int MAX_STEPS = 64;

    private static final Pattern BARE_KEY = Pattern.compile("[\\p{IsAlphabetic}\\p{N}_-]++");
    private static final Pattern STEP = Pattern.compile("\\.(" + BARE_KEY + ")|\\.\"([^\"]*+)\"|\\[([0-9]{0,9})]");

    /** One step of a path. */
    public sealed interface Step {}
    /** Enters a member of an object. */
    public record Key(String name) implements Step {}

    /** Enters one element of an array, counted from 0. */
    public record Index(int index) implements Step {}

    /** Enters every element of an array. */
    public record Each() implements Step {}

    public PayloadPath {
        steps = List.copyOf(steps);
    }

    /** Returns the name of the payload's top-level member in which the path starts. */
    public String member() {
        return ((Key) steps.getFirst()).name();
    }

    /** Parses a path of at most {@link #MAX_STEPS} steps. */
    public static PayloadPath parse(String text) {
        return parse(text, MAX_STEPS);
    }

    /** Parses a path of any length, such as one from a stored schema. */
    public static PayloadPath parseStored(String text) {
        return parse(text, Integer.MAX_VALUE);
    }

    private static PayloadPath parse(String text, int maxSteps) {
        String dotted = "." + text;
        Matcher matcher = STEP.matcher(dotted);
        List<Step> steps = new ArrayList<>();
        for (int at = 0; at < dotted.length() && steps.size() <= maxSteps; at = matcher.end()) {
            if (!matcher.region(at, dotted.length()).lookingAt()) {
                throw ModelException.malformed("payload path " + Checks.quote(text) + " is invalid at character "
                        + Math.max(1, at) + "; write a.b, a[0] or a[], and put other keys in double quotes");
            }
            String index = matcher.group(3);
            if (index == null) {
                steps.add(new Key(matcher.group(matcher.group(1) != null ? 1 : 2)));
            } else {
                steps.add(index.isEmpty() ? new Each() : new Index(Integer.parseInt(index)));
            }
        }
        Checks.range("number of steps in a payload path", steps.size(), 1, maxSteps);
        return new PayloadPath(steps);
    }

    /** Parses several paths. */
    public static List<PayloadPath> list(String... paths) {
        return Arrays.stream(paths).map(PayloadPath::parse).toList();
    }

    /** Returns the path of the first {@code count} steps. */
    public PayloadPath first(int count) {
        return new PayloadPath(steps.subList(0, count));
    }

    /** Returns the path without its first {@code count} steps. */
    public PayloadPath after(int count) {
        return new PayloadPath(steps.subList(count, steps.size()));
    }

    /** Returns the values at this path in document order. A step that does not fit its value yields nothing. */
    public List<JsonNode> values(JsonNode payload) {
        List<JsonNode> values = new ArrayList<>(1);
        collect(payload, 0, values);
        return values;
    }

    private void collect(@Nullable JsonNode node, int step, List<JsonNode> values) {
        if (node == null) {
            return;
        }
        if (step == steps.size()) {
            values.add(node);
        } else if (steps.get(step) instanceof Key key) {
            collect(node.get(key.name()), step + 1, values);
        } else if (steps.get(step) instanceof Index index) {
            collect(node.get(index.index()), step + 1, values);
        } else if (node.isArray()) {
            for (JsonNode element : node) {
                collect(element, step + 1, values);
            }
        }
    }

    @Override
    public int compareTo(PayloadPath other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Step step : steps) {
            text.append(
                    switch (step) {
                        case Key(String name) -> isBare(name) ? "." + name : ".\"" + name + '"';
                        case Index(int index) -> "[" + index + "]";
                        case Each() -> "[]";
                    });
        }
        return text.substring(1);
    }

    /** Tests the usual names without the pattern, because sorting paths calls this often. */
    private static boolean isBare(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c != '_' && (c < 'a' || c > 'z')) {
                return BARE_KEY.matcher(name).matches();
            }
        }
        return !name.isEmpty();
    }
}
