package io.grape.engine.legacy;

import io.grape.codecs.FeatureVersion;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.filter.Filter;
import java.util.List;
import java.util.regex.Pattern;

/** The conditions that meant something else at feature version 4. A committed write must select the same points on replay. */
public final class Version4Filters {
    private static final Pattern WHITESPACE = Pattern.compile("\\p{IsWhite_Space}+");

    private Version4Filters() {}

    /** Returns whether a condition matches an array that contains null. At version 4, it had to ask for that. */
    public static boolean searchesArrays(Filter.IsNull condition, int featureVersion) {
        return condition.inArrays() || featureVersion >= FeatureVersion.V5;
    }

    /** Returns whether {@link Filter.MatchExcept} considers values of all types, even if the field's index has only one. */
    public static boolean exceptIgnoresIndex(int featureVersion) {
        return featureVersion < FeatureVersion.V5;
    }

    /** Returns whether a text condition on a field without a text index looks for {@link #substrings} instead of words. */
    public static boolean matchesSubstrings(int featureVersion) {
        return featureVersion < FeatureVersion.V5;
    }

    /** Returns the texts of which a string must contain one. There are none if the condition has only white space. */
    public static List<String> substrings(Filter.MatchText condition) {
        String text = condition.text();
        if (text.codePoints().allMatch(TextAnalyzer::isWhitespace)) {
            return List.of();
        }
        if (condition.mode() != Filter.TextMode.ANY) {
            return List.of(text);
        }
        return WHITESPACE
                .splitAsStream(text)
                .filter(word -> !word.isEmpty())
                .distinct()
                .toList();
    }
}
