package io.grape.cli;

import picocli.CommandLine.Option;

/** A command that reads or writes the points of one collection. */
abstract class PointsCommand extends ClientCommand {
    @Option(
            names = {"-c", "--collection"},
            required = true,
            paramLabel = "NAME",
            description = "Collection name or alias")
    String name = "";
}
