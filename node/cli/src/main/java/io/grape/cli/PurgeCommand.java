package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.admin.PurgeResult;
import io.grape.model.json.Trees;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code grape purge}: erases deleted data from the files of every node. */
@Command(
        name = "purge",
        description = {
            "Erases a collection's deleted data from every node's files.",
            "Also removes dropped collections of that name for good, and the change feed's history for all collections. Fails while a node keeps a snapshot of the collection. Backups are not changed."
        },
        footer = "  grape purge -c words")
final class PurgeCommand extends ClientCommand {
    private static final String NOTE =
            "Backups, exports and downloaded snapshots are not changed, and may still hold the data."
                    + " So may a node's memory and network buffers, until it restarts.";

    @Option(
            names = {"-c", "--collection"},
            paramLabel = "NAME",
            description = "Name of a live or dropped collection")
    private String option = "";

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The same as --collection")
    private String argument = "";

    @Override
    public Integer call() {
        if (option.isEmpty() == argument.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "name one collection, as in 'grape purge -c words'");
        }
        String name = option + argument;
        try (GrapeClient client = options.connect()) {
            PurgeResult result = client.admin().purge(name);
            printer.print(() -> json(name, result), () -> Stream.of(summary(name, result), NOTE));
        }
        return ExitCode.OK;
    }

    private static JsonNode json(String name, PurgeResult result) {
        ObjectNode json = Trees.object()
                .put("collectionExists", result.collectionExists())
                .put("removedCollections", result.removedCollections())
                .put("message", summary(name, result) + " " + NOTE);
        result.nodeIds().forEach(json.putArray("nodes")::add);
        return json;
    }

    private static String summary(String name, PurgeResult result) {
        if (!result.collectionExists() && result.removedCollections() == 0) {
            return "Warning: no live or dropped collection is named '" + name
                    + "'; check the spelling, unless it has already been removed. Only the remains of permanently dropped collections were erased, on nodes "
                    + result.nodeIds() + ".";
        }
        return "Purged " + name + " on nodes " + result.nodeIds() + ". Dropped collections removed: "
                + result.removedCollections() + "."
                + (result.collectionExists() ? "" : " No live collection has this name.");
    }
}
