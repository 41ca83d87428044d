package io.grape.gateway.core;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.model.Checks;

/**
 * Puts the phrases of Qdrant that applications match on before Grape's explanations. If an error has no details, the
 * phrase appears without names and numbers.
 */
final class ErrorPhrases {
    private ErrorPhrases() {}

    static String unknownCollection(ErrorDetails details, String text) {
        return details.hint().isEmpty()
                ? "Collection doesn't exist: " + text
                : aboutCollection(details, "doesn't exist");
    }

    static String nameInUse(ErrorDetails details, String text) {
        return details.hint().isEmpty() ? text : aboutCollection(details, "already exists");
    }

    static String unknownPoint(ErrorDetails details, String text) {
        if (details.reason() == ErrorReason.QUERY_INPUT) {
            return text; // It starts with the phrase.
        }
        return "No point with id " + (details.subject().isEmpty() ? "" : details.subject() + " ") + "found: " + text;
    }

    static String unknownVector(ErrorDetails details, String text) {
        return "Not existing vector name error: " + Checks.abbreviate(details.subject()) + "; " + text;
    }

    static String wrongDimension(ErrorDetails details, String text) {
        String values = details.expected() == null
                ? ""
                : "expected dim: " + details.expected() + ", got " + details.actual() + "; ";
        return "Vector dimension error: " + values + text;
    }

    private static String aboutCollection(ErrorDetails details, String phrase) {
        String hint = details.hint();
        return "Collection `" + details.subject() + "` " + phrase + "! " + Character.toUpperCase(hint.charAt(0))
                + hint.substring(1);
    }
}
