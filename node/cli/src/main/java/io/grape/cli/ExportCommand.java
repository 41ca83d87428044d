package io.grape.cli;

import com.github.luben.zstd.ZstdOutputStream;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.ingest.IngestProgress;
import io.grape.ingest.format.ExportFile;
import io.grape.model.filter.Filter;
import io.grape.model.json.Trees;
import io.grape.model.query.Hit;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape export}: writes a collection's points to a file that {@code grape ingest} reads back exactly. */
@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        description = {
            "Exports points to a Parquet or JSON Lines file.",
            "The file includes the schema, so that ingest --create reproduces the collection."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape export -c films films.parquet",
            "  grape export -c films old.jsonl.gz --where \"year < 2000\""
        })
final class ExportCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Option(
            names = {"-c", "--collection"},
            required = true,
            description = "Collection name or alias")
    private String collection = "";

    @Parameters(
            paramLabel = "FILE",
            description = "File to create or replace: .parquet, .jsonl, .jsonl.gz or .jsonl.zst")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        if (!name.matches(".*\\.(parquet|(jsonl|ndjson)(\\.gz|\\.zst)?)")) {
            throw new ArgumentException(
                    "cannot export to '" + file + "'; use the extension .parquet, .jsonl, .jsonl.gz or .jsonl.zst");
        }
        Filter condition = filter.parse();
        // A failed export must not leave a file that looks complete.
        Path partial = file.resolveSibling(
                "." + file.getFileName() + "." + ProcessHandle.current().pid());
        partial.toFile().deleteOnExit();
        try (GrapeClient client = options.connect()) {
            CollectionInfo info = client.collection(collection);
            IngestProgress progress = new IngestProgress(spec.commandLine().getErr(), false, System.nanoTime());
            int groups = client.shards().table().groups().size();
            long total = client.on(info).count(condition).points();
            Iterable<Hit> points = () -> new ExportCursor(client.on(info), condition, groups, total, progress);
            long count = name.endsWith(".parquet")
                    ? ExportFile.writeParquet(partial, info.schema(), points)
                    : ExportFile.writeJsonLines(writer(partial, name), info.schema(), points);
            try (FileChannel written = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            new ResultPrinter(spec, output)
                    .print(
                            () -> Trees.object()
                                    .put("file", file.toString())
                                    .put("collection", collection)
                                    .put("points", count),
                            () -> Stream.of(String.format(
                                    Locale.ROOT, "Exported %,d points from '%s' to %s", count, collection, file)));
        } finally {
            Files.deleteIfExists(partial);
        }
        return ExitCode.OK;
    }

    private static Writer writer(Path path, String name) throws IOException {
        OutputStream out = new BufferedOutputStream(Files.newOutputStream(path), 1 << 16);
        return new OutputStreamWriter(
                name.endsWith(".gz")
                        ? new GZIPOutputStream(out)
                        : name.endsWith(".zst") ? new ZstdOutputStream(out) : out,
                StandardCharsets.UTF_8);
    }
}
