package io.grape.cli;

import io.grape.cli.progress.ProgressLine;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.ingest.Export;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code grape export}: writes a collection's points to a file that {@code grape ingest} reads back exactly. */
@Command(
        name = "export",
        description = {
            "Exports points to a Parquet or JSON Lines file.",
            "The file includes the schema, so that ingest --create reproduces the collection."
        },
        footer = {
            "  grape export -c films films.parquet",
            "  grape export -c films old.jsonl.gz --where \"year < 2000\""
        })
final class ExportCommand extends PointsCommand {
    @Mixin
    private final ShardKeyOptions shardKeys = new ShardKeyOptions();

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Export an earlier time, " + TimeConverter.EXAMPLES)
    private @Nullable Instant time;

    @Parameters(
            paramLabel = "FILE",
            description = "File to create or replace: .parquet, .jsonl, .jsonl.gz or .jsonl.zst")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
        Export export;
        try {
            export = Export.to(file);
        } catch (GrapeException unsupported) {
            throw new ArgumentException(String.valueOf(unsupported.getMessage()), unsupported);
        }
        if (!shardKeys.keys().isEmpty()) {
            export.shardKeys(shardKeys.keys());
        }
        if (time != null) {
            export.at(time);
        }
        export.where(filter.parse()).listener(new ProgressLine(err(), false, System.nanoTime()));
        try (GrapeClient client = options.connect()) {
            long count = export.run(client, name);
            printer.print(
                    () -> Trees.object()
                            .put("file", file.toString())
                            .put("collection", name)
                            .put("points", count),
                    () -> Stream.of(
                            String.format(Locale.ROOT, "Exported %,d points from '%s' to %s", count, name, file)));
        }
        return ExitCode.OK;
    }
}
