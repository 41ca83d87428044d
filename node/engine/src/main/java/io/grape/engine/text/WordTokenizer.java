package io.grape.engine.text;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UProperty;
import io.grape.model.TextAnalysis;
import java.io.IOException;
import org.apache.lucene.analysis.util.CharTokenizer;

/**
 * Splits text into words. As in rule WB4 of Unicode Standard Annex 29, combining marks and invisible characters continue a
 * word but do not start one, so that canonically equivalent texts have the same words. Not thread-safe.
 */
final class WordTokenizer extends CharTokenizer {
    /** In chars. A longer word is split, which bounds the heap for normalizing it. */
    private static final int MAX_WORD_LENGTH = 1 << 16;

    private static final int ZERO_WIDTH_SPACE = 0x200B;

    private final TextAnalysis.Tokenizer kind;
    private boolean isInWord;

    WordTokenizer(TextAnalysis.Tokenizer kind) {
        super(DEFAULT_TOKEN_ATTRIBUTE_FACTORY, MAX_WORD_LENGTH);
        this.kind = kind;
    }

    static boolean isMark(int codePoint) {
        int type = Character.getType(codePoint);
        return type == Character.NON_SPACING_MARK
                || type == Character.COMBINING_SPACING_MARK
                || type == Character.ENCLOSING_MARK;
    }

    static boolean isInvisible(int codePoint) {
        return codePoint >= 0x80 && UCharacter.hasBinaryProperty(codePoint, UProperty.DEFAULT_IGNORABLE_CODE_POINT);
    }

    /** Returns the text after the last visible separator. */
    static String trailingWord(String text) {
        int start = text.length();
        while (start > 0) {
            int codePoint = text.codePointBefore(start);
            if (!startsWord(codePoint) && !isMark(codePoint) && !isInvisible(codePoint)) {
                break;
            }
            start -= Character.charCount(codePoint);
        }
        return text.substring(start);
    }

    private static boolean startsWord(int codePoint) {
        return TextAnalysis.isAlphanumeric(codePoint) || TextAnalysis.isRadical(codePoint);
    }

    /** Lucene calls this once for each code point, in order. */
    @Override
    protected boolean isTokenChar(int codePoint) {
        if (codePoint == ZERO_WIDTH_SPACE) {
            isInWord = false;
        } else if (kind == TextAnalysis.Tokenizer.WHITESPACE) {
            isInWord = !TextAnalyzer.isWhitespace(codePoint);
        } else if (!isMark(codePoint) && !isInvisible(codePoint)) {
            isInWord = startsWord(codePoint) || (codePoint == '_' && kind == TextAnalysis.Tokenizer.CODE);
        }
        return isInWord;
    }

    @Override
    public void reset() throws IOException {
        super.reset();
        isInWord = false;
    }
}
