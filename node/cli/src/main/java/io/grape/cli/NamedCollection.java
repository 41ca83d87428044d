package io.grape.cli;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A collection that is named by the first argument, as in a copy, or by {@code -c}, as in most commands. */
final class NamedCollection {
    @Parameters(arity = "0..1", paramLabel = "COLLECTION", description = "Collection name or alias")
    private @Nullable String argument;

    @Option(
            names = {"-c", "--collection"},
            paramLabel = "NAME",
            description = "The same as COLLECTION")
    private @Nullable String option;

    String name() {
        if ((argument == null) == (option == null)) {
            throw new ArgumentException("name one collection, as the argument or with -c");
        }
        return Objects.requireNonNullElse(argument, option);
    }
}
