package io.grape.benchmarks.gates;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits example commands into arguments. Supports quotes, but no expansions. */
final class ShellWords {
    private ShellWords() {}

    /** Returns the words before the first comment, pipe or redirection, or null if a quote is still open. */
    static @Nullable List<String> split(String command) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        char quote = 0;
        String text = command.replace("\\\n", "") + " ";
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean endsCommand = "|>#)".indexOf(next) >= 0;
            if (next == quote) {
                quote = 0;
            } else if (quote == 0 && (next == '\'' || next == '"')) {
                quote = next;
            } else if (quote != 0 || !(endsCommand || Character.isWhitespace(next))) {
                word.append(next);
            } else {
                if (!word.isEmpty()) {
                    words.add(word.toString());
                    word.setLength(0);
                }
                if (endsCommand) {
                    break;
                }
            }
        }
        return quote == 0 ? words : null;
    }
}
