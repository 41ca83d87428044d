package io.grape.engine.text;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;

/**
 * Splits identifiers at underscores into segments, and those at changes of case into parts. It can also yield each segment of
 * several parts, and the concatenation of several segments. A number such as {@code 0xFF_00} only loses its underscores.
 * The tokens equal those of Qdrant's code tokenizer, which Lucene's word delimiter filter cannot reproduce. Not thread-safe.
 */
final class IdentifierFilter extends TokenFilter {
    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
    private final Queue<String> pending = new ArrayDeque<>();
    private final boolean concatenates;
    private String identifier = "";
    private int position;
    private int segmentStart;
    private int segments;

    IdentifierFilter(TokenStream identifiers, boolean concatenates) {
        super(identifiers);
        this.concatenates = concatenates;
    }

    @Override
    public boolean incrementToken() throws IOException {
        while (pending.isEmpty()) {
            if (position < identifier.length()) {
                readPart();
            } else if (input.incrementToken()) {
                begin(term.toString());
            } else {
                return false;
            }
        }
        clearAttributes();
        term.append(pending.remove());
        return true;
    }

    @Override
    public void reset() throws IOException {
        super.reset();
        pending.clear();
        identifier = "";
    }

    private void begin(String next) {
        boolean isNumber = next.charAt(0) >= '0' && next.charAt(0) <= '9';
        if (isNumber) {
            pending.add(next.replace("_", ""));
        }
        identifier = isNumber ? "" : next;
        position = 0;
        segmentStart = 0;
        segments = 0;
    }

    private void readPart() {
        int start = position;
        if (endsSegment(start)) {
            segmentStart = ++position;
        } else {
            int last;
            do {
                last = position;
                position = next(last);
            } while (!endsSegment(position) && !startsPart(last, position));
            pending.add(identifier.substring(start, position));
            segments += start == segmentStart ? 1 : 0;
            if (concatenates && start > segmentStart && endsSegment(position)) {
                pending.add(identifier.substring(segmentStart, position));
            }
        }
        if (concatenates && segments > 1 && position == identifier.length()) {
            pending.add(identifier.replace("_", ""));
        }
    }

    private boolean endsSegment(int index) {
        return index == identifier.length() || identifier.charAt(index) == '_';
    }

    /** A capital starts a part, unless it continues an acronym such as {@code HTTP} or {@code URLs}. */
    private boolean startsPart(int previous, int index) {
        if (!isCapital(index)) {
            return false;
        }
        int following = next(index);
        boolean isPlural = identifier.startsWith("s", following) && !isSmallLetter(next(following));
        return !isCapital(previous) || (isSmallLetter(following) && !isPlural);
    }

    private boolean isCapital(int index) {
        return Character.isUpperCase(identifier.codePointAt(index));
    }

    /** Letters without case count as small ones. */
    private boolean isSmallLetter(int index) {
        return index < identifier.length()
                && Character.isAlphabetic(identifier.codePointAt(index))
                && !isCapital(index);
    }

    /** Skips a character with its combining marks, so that composed and decomposed text split alike. */
    private int next(int index) {
        int next = index;
        do {
            next += Character.charCount(identifier.codePointAt(next));
        } while (next < identifier.length() && WordTokenizer.isMark(identifier.codePointAt(next)));
        return next;
    }
}
