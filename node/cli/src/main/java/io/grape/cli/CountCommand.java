package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.collection.CountResult;
import io.grape.model.filter.Filter;
import io.grape.model.json.Trees;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code grape collection count}: counts points exactly. */
@Command(
        name = "count",
        mixinStandardHelpOptions = true,
        description = {"Counts the points in a collection, or those that match a filter."},
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape collection count words --consistency local",
            "  grape collection count films --where \"year < 2000\""
        })
final class CountCommand extends ClientCommand {
    @Mixin
    private final ShardKeyOptions shardKeys = new ShardKeyOptions();

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Mixin
    private final ConsistencyOptions consistency = new ConsistencyOptions();

    @Parameters(index = "0", paramLabel = "NAME", description = "Collection name or alias")
    private String name = "";

    @Override
    public Integer call() {
        Filter condition = filter.parse();
        try (GrapeClient client = options.connect()) {
            CountResult result = consistency.open(client, name, shardKeys).count(condition);
            printer()
                    .print(
                            () -> Trees.object()
                                    .put("points", result.points())
                                    .set("positions", ResultPrinter.positions(result.positions())),
                            () -> Stream.of(Long.toString(result.points())));
        }
        return ExitCode.OK;
    }
}
