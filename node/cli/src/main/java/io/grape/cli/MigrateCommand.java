package io.grape.cli;

import io.grape.cli.progress.ProgressLine;
import io.grape.client.ClientConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.IngestResult;
import io.grape.ingest.Migrate;
import io.grape.ingest.MigrateResult;
import io.grape.ingest.remote.PostgresSource;
import io.grape.ingest.remote.QdrantSource;
import io.grape.ingest.remote.RemoteCollection;
import io.grape.ingest.remote.RemoteSource;
import io.grape.model.ModelException;
import io.grape.model.json.Trees;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Names;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code grape migrate}: copies from another database. Exits with 1 if a collection is skipped, or its copy differs or cannot be verified. */
@Command(
        name = "migrate",
        description = {
            "Copies collections from a Qdrant-compatible server, or tables from PostgreSQL with pgvector.",
            "Only reads the source, and ends by comparing counts and sampled points.",
            "Run the same command again to resume. Collections that already exist are only compared."
        },
        footer = {
            "  grape migrate http://qdrant:6333",
            "  grape migrate postgresql://ann@db/shop --table items --as products"
        })
final class MigrateCommand extends ClientCommand {
    private static final int MAX_PRINTED_DIFFERENCES = 10;

    /** By collection, the sparse vectors that text queries may not find. */
    private final Map<String, TokenCheck> tokenChecks = new HashMap<>();

    @Parameters(
            paramLabel = "SOURCE",
            description = "http://HOST:PORT, https://HOST:PORT or postgresql://USER@HOST:PORT/DATABASE")
    private String source = "";

    @Option(
            names = {"-c", "--collection", "--table"},
            paramLabel = "NAME",
            description =
                    "Collection, table or view to copy; may be repeated. Default: all collections, or all tables with vectors")
    private List<String> names = new ArrayList<>();

    @Option(names = "--as", paramLabel = "NAME", description = "Name of the copy, if one collection is selected")
    private @Nullable String newName;

    @Option(
            names = "--source-key-file",
            paramLabel = "FILE",
            description = "Read the source's API key or password from the first line of this file. "
                    + "Default: the environment variable QDRANT_API_KEY or PGPASSWORD")
    private @Nullable Path keyFile;

    @Option(
            names = "--source-grpc-port",
            paramLabel = "PORT",
            description =
                    "The source's gRPC port, which is faster than REST. Default: 6334 is tried if the URL has port 6333 or none")
    private int grpcPort;

    @Option(
            names = "--id-column",
            paramLabel = "NAME",
            description = "PostgreSQL column of unique ids. Default: the primary key, or 'id'")
    private @Nullable String idColumn;

    @Option(
            names = "--metric",
            completionCandidates = MetricConverter.class,
            description = "Distance metric for PostgreSQL columns. Default: that of the column's index")
    private @Nullable Metric metric;

    @Option(
            names = "--bulk",
            description = "Write without waiting for indexing. Searches are slower until it has caught up")
    private boolean bulk;

    @Option(names = "--max-rate", paramLabel = "POINTS", description = "Maximum points per second. Default: no limit")
    private double maxRate = Double.POSITIVE_INFINITY;

    @Option(
            names = "--state",
            paramLabel = "DIRECTORY",
            description = "Directory for progress and rejected points. Default: $XDG_STATE_HOME/grape")
    private @Nullable Path state;

    @Override
    public Integer call() throws IOException {
        boolean isPostgres = source.matches("(jdbc:)?postgres(ql)?://.*");
        OptionRules.of(spec)
                .positive("--max-rate", "--source-grpc-port")
                .noEffectIf(names.size() != 1, "unless --collection is given once", "--as")
                .noEffectIf(isPostgres, "with PostgreSQL", "--source-grpc-port")
                .noEffectIf(!isPostgres, "unless the source is PostgreSQL", "--id-column", "--metric");
        ClientConfig config = options.config().bulkLoad(bulk).build();
        List<MigrateResult> results = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        Map<String, String> omitted;
        try (RemoteSource remote = connect(isPostgres)) {
            omitted = names.isEmpty() ? remote.omitted() : Map.of();
            for (String name : names.isEmpty() ? remote.names() : names) {
                RemoteCollection collection = open(remote, name);
                if (collection == null) {
                    skipped.add(name);
                } else {
                    results.add(migrate(collection, name, config));
                }
            }
        }
        omitted.forEach((name, reason) -> err().println("Skipped '" + name + "': " + reason));
        if (printer.isJson()) {
            List<String> notCopied =
                    Stream.concat(skipped.stream(), omitted.keySet().stream()).toList();
            out().println(Trees.toJson(Trees.object("collections", Trees.array(results, this::toJson))
                    .set("skipped", Trees.array(notCopied, Trees::scalar))));
        }
        if (!skipped.isEmpty()) {
            err().println("grape: not copied: " + String.join(", ", skipped));
            return ExitCode.CHECK_FAILED;
        }
        if (results.isEmpty() && omitted.isEmpty()) {
            err().println("grape: the source has no collections or tables with vectors; check its URL");
        }
        boolean matches =
                results.stream().allMatch(result -> result.differences().isEmpty())
                        && tokenChecks.values().stream()
                                .allMatch(check -> check.vectors(false).isEmpty());
        return matches && !results.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    /** Errors do not repeat the URL, which can hold a password. */
    private RemoteSource connect(boolean isPostgres) throws IOException {
        if (!isPostgres && !source.matches("https?://.*")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "SOURCE must start with http://, https:// or postgresql://; for files, use grape ingest");
        }
        String key = keyFile == null
                ? System.getenv().getOrDefault(isPostgres ? "PGPASSWORD" : "QDRANT_API_KEY", "")
                : Files.readString(keyFile).lines().findFirst().orElse("");
        try {
            URI url = new URI(source.replaceFirst("^jdbc:", ""));
            return isPostgres
                    ? PostgresSource.connect(url, key, idColumn, metric)
                    : new QdrantSource(url, key.strip(), grpcPort);
        } catch (URISyntaxException invalid) {
            throw new ParameterException(
                    spec.commandLine(),
                    "SOURCE is not a URL: " + invalid.getReason() + "; percent-encode special characters");
        }
    }

    /** Returns null for an unsuitable collection that the user did not name, so that the others are still copied. */
    private @Nullable RemoteCollection open(RemoteSource remote, String name) {
        err().println("Reading '" + name + "'");
        try {
            requireValid(newName == null ? name : newName);
            return remote.open(name);
        } catch (GrapeException failure) {
            if (!names.isEmpty() || failure.code() == ErrorCode.IO_FAILURE) {
                throw failure;
            }
            err().println("  Skipped: " + failure.getMessage());
            return null;
        }
    }

    private static void requireValid(String collection) {
        try {
            Names.checkCollection(collection);
        } catch (ModelException invalid) {
            throw ModelException.badRequest(invalid.getMessage() + "; copy it alone, and give a valid name with --as");
        }
    }

    private MigrateResult migrate(RemoteCollection collection, String name, ClientConfig config) throws IOException {
        ProgressLine progress = ProgressLine.start(err());
        collection.description().notes().forEach(note -> progress.onNote("  " + note));
        MigrateResult result;
        try {
            result = Migrate.from(collection)
                    .maxRate(maxRate)
                    .stateDirectory(state)
                    .listener(progress)
                    .run(config, newName == null ? name : newName);
        } finally {
            progress.finish();
        }
        tokenChecks.put(result.collection(), new TokenCheck(collection));
        if (!printer.isJson()) {
            print(result, out());
        }
        return result;
    }

    private void print(MigrateResult result, PrintWriter out) {
        IngestResult copied = result.copied();
        if (copied != null) {
            if (copied.resumedFromRow() > 0) {
                out.printf(Locale.ROOT, "Resumed after %,d points%n", copied.resumedFromRow());
            }
            out.printf(
                    Locale.ROOT,
                    "Copied %,d points into '%s' in %.1f s (%,.0f points/s)%n",
                    copied.runPoints(),
                    result.collection(),
                    copied.elapsedNs() / 1e9,
                    copied.pointsPerSecond());
        }
        List<String> differences = result.differences();
        TokenCheck tokens = Objects.requireNonNull(tokenChecks.get(result.collection()));
        List<String> vectors = tokens.vectors(false);
        if (differences.isEmpty()) {
            out.printf(
                    Locale.ROOT,
                    "%s '%s': both sides have %,d points, and %,d sampled points match%n",
                    vectors.isEmpty() ? "Verified" : "Compared",
                    result.collection(),
                    result.points(),
                    result.sampledPoints());
        } else {
            out.println("Collection '" + result.collection() + "' differs from its source:");
            differences.stream().limit(MAX_PRINTED_DIFFERENCES).forEach(line -> out.println("  " + line));
            if (differences.size() > MAX_PRINTED_DIFFERENCES) {
                out.println("  and " + (differences.size() - MAX_PRINTED_DIFFERENCES) + " more");
            }
            out.println(
                    "To copy it again, stop writes to the source, and drop the copy or choose another name with --as.");
        }
        for (String name : vectors) {
            out.println("BM25 text queries may not find the sparse vector '" + name
                    + "', because Grape cannot reproduce its"
                    + " tokens from the payloads. If Qdrant's multilingual tokenizer made them, upsert the texts again."
                    + " Nothing is wrong if the application computes its query vectors, or stores the texts elsewhere"
                    + " and uses another tokenizer.");
        }
        for (String name : tokens.vectors(true)) {
            out.println("Grape reproduces the tokens of the sparse vector '" + name + "'. That does not cover Qdrant's"
                    + " multilingual tokenizer: if the application asks for it, upsert the texts again.");
        }
    }

    private JsonNode toJson(MigrateResult result) {
        ObjectNode json = Trees.object()
                .put("collection", result.collection())
                .put("sourcePoints", result.sourcePoints())
                .put("points", result.points())
                .put("sampledPoints", result.sampledPoints())
                .set("differences", Trees.array(result.differences(), Trees::scalar))
                .set(
                        "unverifiedVectors",
                        Trees.array(
                                Objects.requireNonNull(tokenChecks.get(result.collection()))
                                        .vectors(false),
                                Trees::scalar));
        IngestResult copied = result.copied();
        return copied == null
                ? json
                : json.put("rejected", copied.rejected())
                        .put("resumedFromRow", copied.resumedFromRow())
                        .put("runPoints", copied.runPoints())
                        .put("seconds", copied.elapsedNs() / 1e9)
                        .put("pointsPerSecond", copied.pointsPerSecond());
    }
}
