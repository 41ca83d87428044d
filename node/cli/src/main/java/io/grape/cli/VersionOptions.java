package io.grape.cli;

import io.grape.model.update.Update;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --if-version} option shared by commands that write points. */
final class VersionOptions {
    @Option(
            names = "--if-version",
            paramLabel = "VERSION",
            description = "Compare-and-set on one point: fail unless it has this version, or is absent if that is 0")
    private @Nullable Long version;

    /** Adds the condition, if there is one, to an operation. */
    Update guard(Update update) {
        Long expected = version;
        return expected == null ? update : ArgumentException.parsing("--if-version", () -> update.ifVersion(expected));
    }
}
