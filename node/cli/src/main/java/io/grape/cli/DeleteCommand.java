package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.PointIds;
import io.grape.client.WriteResult;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape delete}: deletes points by id. Ids that do not exist are ignored. */
@Command(
        name = "delete",
        mixinStandardHelpOptions = true,
        description = {
            "Deletes points by id.",
            "Ids that do not exist are ignored. The deletion is atomic within each Raft group."
        },
        footerHeading = "%nExamples:%n",
        footer = "  grape delete --collection words 17 18 19")
final class DeleteCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(
            names = {"-c", "--collection"},
            required = true,
            description = "Collection name")
    private String collectionName = "";

    @Parameters(
            arity = "1..*",
            paramLabel = "ID",
            description = "Point ids: unsigned integers or UUIDs",
            converter = PointIdConverter.class)
    private UUID[] ids = {};

    @Override
    public Integer call() {
        try (GrapeClient client = options.connect()) {
            WriteResult result = client.on(client.collection(collectionName)).delete(PointIds.of(ids));
            if (output.isJson()) {
                OutputOptions.print(spec.commandLine().getOut(), json -> {
                    json.writeStartObject();
                    json.writeNumberProperty("removed", result.changed());
                    json.writeNumberProperty("group", result.position().groupId());
                    json.writeNumberProperty("index", result.position().index());
                    json.writeEndObject();
                });
            } else {
                spec.commandLine().getOut().println("Deleted " + result.changed() + " of " + ids.length + " points");
            }
        }
        return ExitCode.OK;
    }
}
