package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.GrapeCli;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks that the help of every command includes an example, and that all examples parse. */
@Tag("extended")
class HelpExamplesTest {
    /** Matches the program name as a separate word, but not as part of a file name. */
    private static final Pattern PROGRAM = Pattern.compile("(?<![\\w/.-])(?:\\./)?grape(?=\\s|$)");

    private static final int MIN_COMMANDS = 40;

    private static List<CommandLine> commands(CommandLine command) {
        List<CommandLine> all = new ArrayList<>(List.of(command));
        new HashSet<>(command.getSubcommands().values())
                .stream()
                        .filter(subcommand ->
                                !subcommand.getCommandSpec().usageMessage().hidden())
                        .forEach(subcommand -> all.addAll(commands(subcommand)));
        return all;
    }

    private static CommandLine rootCommand() {
        return GrapeCli.allCommands().setCaseInsensitiveEnumValuesAllowed(true);
    }

    private static List<String> examples(CommandLine command) {
        return Arrays.stream(command.getCommandSpec().usageMessage().footer())
                .map(String::strip)
                .filter(line -> line.contains("grape "))
                .toList();
    }

    @Test
    void everyCommandHasHelpExample() {
        List<CommandLine> all = commands(rootCommand());
        assertThat(all).hasSizeGreaterThan(MIN_COMMANDS);
        Set<String> missingExamples = new HashSet<>();
        for (CommandLine command : all) {
            String name = command.getCommandSpec().qualifiedName();
            if (examples(command).stream().noneMatch(line -> line.contains(name))) {
                missingExamples.add(name);
            }
        }
        assertThat(missingExamples)
                .as("commands without an example; add one to the footer")
                .isEmpty();
    }

    @Test
    void everyExampleParses() {
        for (CommandLine command : commands(rootCommand())) {
            for (String line : examples(command)) {
                String[] arguments = Objects.requireNonNull(ShellWords.split(PROGRAM.split(line)[1]), line)
                        .toArray(String[]::new);
                assertThat(rootCommand().parseArgs(arguments).errors()).as(line).isEmpty();
            }
        }
    }
}
