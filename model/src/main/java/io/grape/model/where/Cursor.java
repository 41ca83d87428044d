package io.grape.model.where;

import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A position in an expression, with the lexical rules and the error format. White space is skipped automatically. */
final class Cursor {
    private static final Pattern WORD = Pattern.compile("[\\p{IsAlphabetic}\\p{N}_-]++");
    private static final Pattern KEY = Pattern.compile(WORD + "|\"[^\"]*+\"");
    private static final Pattern STEP = Pattern.compile("\\.(?:" + KEY + ")|\\[[0-9]{0,9}]");
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?+(?:\\d++(?:\\.\\d*+)?+|\\.\\d++)(?:[eE][+-]?\\d++)?+(?![\\w.-])");

    /** Characters shown on each side of an error. */
    private static final int CONTEXT = 60;

    private final String text;
    private int position;

    Cursor(String text) {
        this.text = text;
    }

    /** Returns the offset of the next token. */
    int position() {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
        return position;
    }

    boolean atEnd() {
        return position() == text.length();
    }

    /** Returns whether the next tokens are the given keywords or symbols, without consuming them. */
    boolean peek(String... tokens) {
        int start = position;
        boolean found = accept(tokens);
        position = start;
        return found;
    }

    /** Consumes all of the given keywords or symbols, or nothing. Keywords are case-insensitive. */
    boolean accept(String... tokens) {
        int start = position;
        for (String token : tokens) {
            int end = position() + token.length();
            if (!text.regionMatches(true, position, token, 0, token.length())
                    || (Character.isLetter(token.charAt(0)) && (end(WORD, end) > end || end(STEP, end) > end))) {
                position = start;
                return false;
            }
            position = end;
        }
        return true;
    }

    void expect(String token) {
        if (!accept(token)) {
            throw expected("'" + token + "'");
        }
    }

    PayloadPath path() {
        int start = position();
        for (int end = end(KEY, start); end > position; end = end(STEP, end)) {
            position = end;
        }
        if (position == start) {
            throw expected("a field name");
        }
        return at(start, () -> PayloadPath.parse(text.substring(start, position)));
    }

    /** Consumes a number and returns its text, or returns null. */
    @Nullable
    String acceptNumber() {
        int start = position();
        position = end(NUMBER, start);
        return position == start ? null : text.substring(start, position);
    }

    boolean atString() {
        return peek("'") || peek("\"");
    }

    /** Consumes a string, in which a doubled quote stands for the quote. */
    String string() {
        if (!atString()) {
            throw expected("a string in quotes");
        }
        int start = position();
        String quote = text.substring(start, start + 1);
        do {
            position = text.indexOf(quote, position + 1) + 1;
            if (position == 0) {
                throw error(start, "the string has no closing " + quote);
            }
        } while (text.startsWith(quote, position));
        return text.substring(start + 1, position - 1).replace(quote + quote, quote);
    }

    /** Parses or checks a model value, and reports its errors at an offset. The supplier must not use this cursor. */
    <T> T at(int offset, Supplier<T> value) {
        try {
            return value.get();
        } catch (ModelException cause) {
            throw error(offset, String.valueOf(cause.getMessage()));
        }
    }

    ModelException expected(String what) {
        return error(position(), "expected " + what + (atEnd() ? ", but the expression ends" : ""));
    }

    ModelException error(int offset, String problem) {
        int before = text.codePointCount(0, offset);
        int after = text.codePointCount(offset, text.length());
        String left = (before > CONTEXT ? "..." : "")
                + text.substring(text.offsetByCodePoints(offset, -Math.min(before, CONTEXT)), offset);
        String right = text.substring(offset, text.offsetByCodePoints(offset, Math.min(after, CONTEXT)))
                + (after > CONTEXT ? "..." : "");
        return ModelException.malformed("invalid filter at character " + (before + 1) + ": " + problem + "\n  "
                + (left + right).replaceAll("\\p{Cc}", " ") + "\n  " + " ".repeat(left.codePointCount(0, left.length()))
                + "^");
    }

    /** Returns the end of a match at {@code offset}, or {@code offset} if there is none. */
    private int end(Pattern pattern, int offset) {
        Matcher matcher = pattern.matcher(text).region(offset, text.length());
        return matcher.lookingAt() ? matcher.end() : offset;
    }
}
