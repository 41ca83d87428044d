package io.grape.cli;

import io.grape.client.GrapeClient;
import picocli.CommandLine.Command;

/** {@code grape collections}: shorthand for {@code grape collection list}. */
@Command(
        name = "collections",
        description = "Lists all collections (same as 'collection list').",
        footer = "  grape collections --json")
final class CollectionsCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (GrapeClient client = options.connect()) {
            CollectionReport.list(printer, client.listCollections());
        }
        return ExitCode.OK;
    }
}
