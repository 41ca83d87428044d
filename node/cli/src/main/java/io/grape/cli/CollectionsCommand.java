package io.grape.cli;

import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code grape collections}: shorthand for {@code grape collection list}. */
@Command(
        name = "collections",
        mixinStandardHelpOptions = true,
        description = "Lists all collections (same as 'collection list').")
final class CollectionsCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (GrapeClient client = options.connect()) {
            List<CollectionInfo> collections = client.listCollections();
            if (output.isJson()) {
                OutputOptions.print(out, json -> CollectionCommand.write(json, collections, true));
            } else {
                collections.forEach(collection -> out.println(CollectionCommand.formatRow(collection)));
            }
        }
        out.flush();
        return ExitCode.OK;
    }
}
