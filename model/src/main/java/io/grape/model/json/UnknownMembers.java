package io.grape.model.json;

import io.grape.model.Checks;
import io.grape.model.NameSuggester;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Decides whether a member that no decoder reads could have been meant to restrict a request; see docs/design/architecture.md#unknown-members. Thread-safe. */
public final class UnknownMembers {
    /** Comparing names is slow, so an object may have only this many unknown members that hold a value. */
    static final int MAX_PER_OBJECT = 64;

    /** No real name resembles a longer one. */
    private static final int MAX_NAME_CHARS = 64;

    private static final int MAX_EDITS = 2;

    /** Shorter words, such as "id" and "key", are parts of too many harmless names. */
    private static final int MIN_WORD_CHARS = 5;

    /** Members that select what a caller may see. They are never ignored, even where a request does not take them. */
    private static final List<String> RESTRICTIONS = List.of("filter", "shard_key", "group_by");

    /** What other databases and Qdrant's gRPC messages call a member. The keys are in lower case, without separators. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("where", "filter"),
            Map.entry("expr", "filter"),
            Map.entry("must", "filter"),
            Map.entry("ids", "filter"),
            Map.entry("namespace", "shard_key"),
            Map.entry("shardid", "shard_key"),
            Map.entry("topk", "limit"),
            Map.entry("top", "limit"),
            Map.entry("minscore", "score_threshold"),
            Map.entry("maxdistance", "score_threshold"),
            Map.entry("vector", "query"),
            Map.entry("vectorname", "using"),
            Map.entry("ttl", "expiry_field"),
            Map.entry("ttlfield", "expiry_field"));

    /** What gRPC messages carry beside the members of a REST body. Most requests have one, so these are not compared. */
    private static final Set<String> ENVELOPE =
            Set.of("collection_name", "timeout", "read_consistency", "wait", "ordering");

    /** Ignoring one of these would answer with the present points. */
    private static final Set<String> EARLIER_TIMES = Set.of("at", "as_of", "asof", "at_time");

    private UnknownMembers() {}

    /** Returns whether a value says nothing, whatever its name. Clients send these for options that are not set. */
    static boolean isUnset(String name, JsonNode value) {
        // An empty list of shard keys or ids selects no points.
        return value.isNull()
                || (value.isContainer()
                        && value.isEmpty()
                        && !(value.isArray() && (name.contains("shard") || name.equals("ids"))));
    }

    /**
     * Returns whether a member or parameter with a string, a number or a boolean may be ignored.
     *
     * @param known the names that the request takes at this position
     * @param given the names that it has there
     */
    public static boolean isHarmless(String name, List<String> known, Collection<String> given) {
        String meant = ENVELOPE.contains(name) ? null : resembled(name, known);
        if (meant == null) {
            return !EARLIER_TIMES.contains(words(name));
        }
        // Beside "query", "query_id" is a label, and not another attempt at the same member.
        return given.contains(meant) && !RESTRICTIONS.contains(meant) && !isMisspelt(words(name), meant);
    }

    /** Returns the end of an error message about an unknown name: the name that was probably meant, or all valid ones. */
    public static String advice(String name, List<String> known) {
        String meant = resembled(name, known);
        if (meant != null && known.contains(meant)) {
            return "did you mean " + Checks.quote(meant) + "?";
        }
        String valid = known.isEmpty() ? "remove it" : "expected " + String.join(", ", known);
        return EARLIER_TIMES.contains(words(name)) ? valid + "; only a copy reads an earlier time" : valid;
    }

    private static @Nullable String resembled(String name, List<String> known) {
        if (name.length() > MAX_NAME_CHARS) {
            return null;
        }
        String words = words(name);
        String synonym = SYNONYMS.get(words.replace("_", ""));
        if (synonym != null && (known.contains(synonym) || RESTRICTIONS.contains(synonym))) {
            return synonym;
        }
        // In "query_filter", the restriction matters more than "query".
        Comparator<String> likeliest = Comparator.comparing((String real) -> !isMisspelt(words, real))
                .thenComparing(real -> !RESTRICTIONS.contains(real))
                .thenComparingInt(real -> NameSuggester.distance(words, real));
        return Stream.concat(known.stream(), RESTRICTIONS.stream())
                .filter(real -> isMisspelt(words, real) || hasWords(words, real) || hasWords(real, words))
                .min(likeliest)
                .orElse(null);
    }

    /** Allows other separators, two swapped letters, and one wrong letter, or two in a long name. */
    private static boolean isMisspelt(String words, String real) {
        String given = words.replace("_", "");
        String wanted = real.replace("_", "");
        if (Math.abs(given.length() - wanted.length()) > MAX_EDITS) {
            return false;
        }
        int shorter = Math.min(given.length(), wanted.length());
        int allowed = shorter < 3 ? 0 : shorter < 8 ? 1 : MAX_EDITS;
        int edits = NameSuggester.distance(given, wanted);
        return edits <= allowed || (edits == 2 && Arrays.equals(sorted(given), sorted(wanted)));
    }

    /** Returns whether the words of a part, or their plural, occur in a name. */
    private static boolean hasWords(String name, String part) {
        if (part.length() < MIN_WORD_CHARS || !name.contains(part)) {
            return false;
        }
        String padded = "_" + name + "_";
        return padded.contains("_" + part + "_") || padded.contains("_" + part + "s_");
    }

    /** Spells a name like the real ones: in lower case, with an underscore between words. */
    private static String words(String name) {
        StringBuilder words = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char character = name.charAt(i);
            if (i > 0 && Character.isUpperCase(character) && Character.isLowerCase(name.charAt(i - 1))) {
                words.append('_');
            }
            words.append(Character.isLetterOrDigit(character) ? Character.toLowerCase(character) : '_');
        }
        return words.toString();
    }

    private static int[] sorted(String text) {
        return text.chars().sorted().toArray();
    }
}
