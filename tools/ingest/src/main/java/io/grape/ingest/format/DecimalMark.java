package io.grape.ingest.format;

import java.math.BigInteger;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.NumberInput;

/** The character before the fraction of a number in a CSV or TSV file. The other one may separate thousands. */
public enum DecimalMark {
    /** As in 1,234.5. */
    POINT('.', ','),
    /** As in 1.234,5. */
    COMMA(',', '.');

    private static final int MAX_LONG_CHARS = 18;

    /** Longer integers are identifiers. */
    private static final int MAX_INTEGER_CHARS = 20;

    private final char mark;
    private final Pattern groupSeparator;

    /** Numbers with a plus sign or leading zeros are codes, such as telephone numbers, and remain text. */
    private final Pattern number;

    DecimalMark(char mark, char thousands) {
        this.mark = mark;
        this.groupSeparator = Pattern.compile("[" + thousands + " '\u2019\u00a0\u202f]");
        this.number = Pattern.compile("[-\u2212]?(?:0|[1-9]\\d*+|([1-9]\\d{0,2}+(?:" + groupSeparator + "\\d{3})++))"
                + "((?:[" + mark + "]\\d++)?(?:[eE][-+]?\\d{1,3})?)");
    }

    /** Returns a function that gives null for a text that is not such a number. It is not thread-safe. */
    Function<String, @Nullable Object> newParser() {
        Matcher matcher = number.matcher("");
        return text -> matcher.reset(text).matches() ? value(text, matcher) : null;
    }

    private @Nullable Object value(String text, Matcher match) {
        String ungrouped =
                match.start(1) < 0 ? text : groupSeparator.matcher(text).replaceAll("");
        String plain = (this == POINT ? ungrouped : ungrouped.replace(mark, '.')).replace('\u2212', '-');
        if (match.start(2) < text.length()) {
            return NumberInput.parseDouble(plain, true);
        }
        if (plain.length() > MAX_INTEGER_CHARS) {
            return null;
        }
        return plain.length() <= MAX_LONG_CHARS ? Long.valueOf(plain) : new BigInteger(plain);
    }
}
