package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command in an {@code sh} block of a Markdown page. A {@code text} or {@code json} block that directly follows shows
 * the output of the block's last command. To skip a block, precede it with {@code <!-- not run in the tests: reason -->}.
 *
 * @param words the program and its arguments
 * @param shownOutput the output on the page, in which {@code ...} stands for any text, or null if there is none
 */
record DocsExample(List<String> words, @Nullable String shownOutput) {
    private static final Pattern BLOCK = Pattern.compile(
            "^(?<skip><!-- not run in the tests: [^\n]+-->\n)?```sh\n(?<commands>.*?)^```$"
                    + "(?:\n\n```(?:text|json)\n(?<output>.*?)^```$)?",
            Pattern.MULTILINE | Pattern.DOTALL);

    /** Versions, durations and rates, which differ between runs. */
    private static final Pattern VARIABLE_NUMBER =
            Pattern.compile("(\"time\":|version\"?:?) *\\d[\\d.E-]*|\\d[\\d.,]* (ms|s|\\w+/s)\\b");

    /** Compared after rounding, because the last digits of a score depend on the processor. */
    private static final Pattern DECIMAL = Pattern.compile("\\d+\\.\\d+");

    /** Returns the commands of a page in order, without those that are skipped. */
    static List<DocsExample> parse(String markdown) {
        List<DocsExample> examples = new ArrayList<>();
        Matcher block = BLOCK.matcher(markdown);
        while (block.find()) {
            if (block.group("skip") == null) {
                List<List<String>> commands = splitCommands(block.group("commands"));
                List<String> last = commands.removeLast();
                commands.forEach(words -> examples.add(new DocsExample(words, null)));
                examples.add(new DocsExample(last, block.group("output")));
            }
        }
        return examples;
    }

    private static List<List<String>> splitCommands(String script) {
        List<List<String>> commands = new ArrayList<>();
        StringBuilder command = new StringBuilder();
        for (String line : script.lines().filter(text -> !text.isBlank()).toList()) {
            List<String> words =
                    ShellWords.split(command.append(line).append('\n').toString());
            if (words != null && !line.endsWith("\\")) {
                commands.add(words);
                command.setLength(0);
            }
        }
        assertThat(command).as("unfinished command").isEmpty();
        return commands;
    }

    /** Returns whether the page agrees with the output, apart from white space and numbers that vary between runs. */
    boolean agreesWith(String output) {
        if (shownOutput == null) {
            return true;
        }
        String pattern = Stream.of(shownOutput.split("\\.\\.\\.", -1))
                .map(part -> Pattern.quote(normalize(part)))
                .collect(Collectors.joining(".*"));
        return normalize(output).matches(pattern);
    }

    private static String normalize(String output) {
        String stable = VARIABLE_NUMBER.matcher(output).replaceAll("$1$2");
        return DECIMAL.matcher(stable)
                .replaceAll(number -> String.format(Locale.ROOT, "%.3f", Double.parseDouble(number.group())))
                .replaceAll("\\s", "");
    }
}
