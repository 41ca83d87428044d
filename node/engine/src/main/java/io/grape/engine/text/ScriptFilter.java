package io.grape.engine.text;

import com.ibm.icu.lang.UScript;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.icu.segmentation.ICUTokenizer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.jspecify.annotations.Nullable;

/**
 * Splits tokens in scripts that do not separate words. A run of Chinese, Japanese or Korean characters becomes one token,
 * and Thai, Lao, Khmer and Burmese are split with ICU's dictionaries. Not thread-safe.
 */
final class ScriptFilter extends TokenFilter {
    /** Letters of Japanese that Unicode assigns to no script. */
    private static final String SHARED_CJK_LETTERS = "ー〆〱〲〳〴〵〼";

    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
    private final Queue<String> pending = new ArrayDeque<>();
    private @Nullable ICUTokenizer dictionary;

    private enum Kind {
        CJK,
        SOUTHEAST_ASIAN,
        OTHER
    }

    ScriptFilter(TokenStream input) {
        super(input);
    }

    static boolean isCjk(int codePoint) {
        return kindOf(codePoint) == Kind.CJK;
    }

    @Override
    public boolean incrementToken() throws IOException {
        while (pending.isEmpty()) {
            if (!input.incrementToken()) {
                return false;
            }
            split(term.toString());
        }
        clearAttributes();
        term.append(pending.remove());
        return true;
    }

    @Override
    public void reset() throws IOException {
        super.reset();
        pending.clear();
    }

    private void split(String token) throws IOException {
        for (int end = 0; end < token.length(); ) {
            int start = end;
            Kind kind = kindOf(token.codePointAt(start));
            while (end < token.length() && continues(kind, token.codePointAt(end))) {
                end = token.offsetByCodePoints(end, 1);
            }
            if (kind == Kind.SOUTHEAST_ASIAN) {
                splitByDictionary(token.substring(start, end));
            } else {
                pending.add(token.substring(start, end));
            }
        }
    }

    private void splitByDictionary(String run) throws IOException {
        if (dictionary == null) {
            dictionary = new ICUTokenizer();
        }
        // The dictionary would attach the Thai and Lao repetition signs to their words.
        dictionary.setReader(new StringReader(run.replace('ๆ', ' ').replace('ໆ', ' ')));
        try (TokenStream words = dictionary) {
            CharTermAttribute word = words.getAttribute(CharTermAttribute.class);
            words.reset();
            while (words.incrementToken()) {
                pending.add(word.toString());
            }
            words.end();
        }
    }

    private static boolean continues(Kind kind, int codePoint) {
        return kindOf(codePoint) == kind || WordTokenizer.isMark(codePoint);
    }

    private static Kind kindOf(int codePoint) {
        if (codePoint < 0x80 || Character.isDigit(codePoint)) {
            return Kind.OTHER;
        }
        return switch (UScript.getScript(codePoint)) {
            case UScript.HAN, UScript.HIRAGANA, UScript.KATAKANA, UScript.HANGUL, UScript.BOPOMOFO -> Kind.CJK;
            case UScript.THAI, UScript.LAO, UScript.KHMER, UScript.MYANMAR -> Kind.SOUTHEAST_ASIAN;
            default -> SHARED_CJK_LETTERS.indexOf(codePoint) >= 0 ? Kind.CJK : Kind.OTHER;
        };
    }
}
