package io.grape.engine.text;

import com.ibm.icu.text.BreakIterator;
import com.ibm.icu.util.ULocale;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the Chinese and Japanese text of a query into words with ICU's dictionary. Thread-safe. */
final class CjkWords {
    private static final String LETTER = "[\\p{L}&&[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}]]";

    /**
     * ICU chooses a dictionary by the first character. For one without a script, such as ー, its choice depends on what the
     * process has split before, so replicas could disagree.
     */
    private static final Pattern SPAN = Pattern.compile(LETTER + "[" + LETTER + "ー]{2,}");

    private CjkWords() {}

    /**
     * Returns the consecutive parts of a run. Adjacent single characters stay together: they are often a name that the
     * dictionary lacks, and would otherwise match anywhere and in any order.
     */
    static List<String> split(String run) {
        List<String> words = new ArrayList<>();
        BreakIterator boundaries = BreakIterator.getWordInstance(ULocale.ROOT);
        int wordStart = 0;
        for (Matcher spans = SPAN.matcher(run); spans.find(); ) {
            String span = spans.group();
            boundaries.setText(span);
            boolean followsSingle = false;
            for (int start = 0; start < span.length(); ) {
                int end = boundaries.next();
                boolean isSingle = span.codePointCount(start, end) == 1;
                if (start > 0 && !(isSingle && followsSingle)) {
                    words.add(run.substring(wordStart, spans.start() + start));
                    wordStart = spans.start() + start;
                }
                followsSingle = isSingle;
                start = end;
            }
        }
        words.add(run.substring(wordStart));
        return words;
    }
}
