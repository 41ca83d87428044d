package io.grape.cli;

import io.grape.client.GrapeClient;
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
        try (GrapeClient client = options.connect()) {
            CollectionReport.list(new ResultPrinter(spec, output), client.listCollections());
        }
        return ExitCode.OK;
    }
}
