package io.grape.gateway.core;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts the phrases of Qdrant that applications match on before Grape's explanations. A rejection carries only a code and a
 * text, so names and numbers come from the text. If it has none, the phrase appears without them.
 */
final class ErrorPhrases {
    private static final Pattern COLLECTION = Pattern.compile("(?s)^collection ['\"](.*)['\"] does not exist; (.)(.*)");
    private static final Pattern USED_NAME =
            Pattern.compile("(?s)^cannot create '(.*)', which already exists; (.)(.*)");
    private static final Pattern POINT = Pattern.compile("point ([0-9a-f-]+) ");
    private static final Pattern VECTOR = Pattern.compile("(?s)no vector named \"(.*?)\"; use one of");
    private static final Pattern DIMENSIONS = Pattern.compile("(?s) (\\d+) dimensions, but .* expects (\\d+)");

    private ErrorPhrases() {}

    static String unknownCollection(String text) {
        Matcher parts = COLLECTION.matcher(text);
        return parts.find() ? aboutCollection(parts, "doesn't exist") : "Collection doesn't exist: " + text;
    }

    static String nameInUse(String text) {
        Matcher parts = USED_NAME.matcher(text);
        return parts.find() ? aboutCollection(parts, "already exists") : text;
    }

    /** Returns whether a name is in use by an alias, not by a collection. */
    static boolean isUsedByAlias(String text) {
        return text.contains("; choose another name or delete that alias of '");
    }

    /** Recognizes the only violation of strict mode by a request's content that the client cannot find before it sends a part. */
    static boolean isTextTooLong(String text) {
        return !text.startsWith("Limit exceeded: collection '") && text.contains("max_length");
    }

    static String unknownPoint(String text) {
        if (text.startsWith("No point with id")) {
            return text;
        }
        Matcher id = POINT.matcher(text);
        return "No point with id " + (id.find() ? id.group(1) + " " : "") + "found: " + text;
    }

    static String unknownVector(String text) {
        Matcher name = VECTOR.matcher(text);
        return "Not existing vector name error: " + (name.find() ? name.group(1) : "") + "; " + text;
    }

    static String wrongDimension(String text) {
        Matcher sizes = DIMENSIONS.matcher(text);
        String values = sizes.find() ? "expected dim: " + sizes.group(2) + ", got " + sizes.group(1) + "; " : "";
        return "Vector dimension error: " + values + text;
    }

    /** The groups are the name, the first letter of the remedy, and its remainder. */
    private static String aboutCollection(Matcher parts, String phrase) {
        return "Collection `" + parts.group(1) + "` " + phrase + "! "
                + Character.toUpperCase(parts.group(2).charAt(0)) + parts.group(3);
    }
}
