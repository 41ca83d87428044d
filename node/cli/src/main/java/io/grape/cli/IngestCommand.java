package io.grape.cli;

import io.grape.cli.progress.ProgressLine;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.Import;
import io.grape.ingest.ImportFiles;
import io.grape.ingest.IngestResult;
import io.grape.ingest.format.DateOrder;
import io.grape.ingest.format.DecimalMark;
import io.grape.ingest.format.InputFormat;
import io.grape.ingest.format.ReadOptions;
import io.grape.mapping.MappingOptions;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code grape ingest}: imports vectors from a file into a collection. Exits with 1 if any row was rejected. */
@Command(
        name = "ingest",
        description = {
            "Imports vectors from a file into a collection.",
            "Reads Parquet, CSV, TSV, JSON, JSONL, npy, npz, HDF5, FAISS, fvecs, fbin, GloVe and related formats.",
            "The id and the vectors are inferred, and all other columns become the payload.",
            "With --text-column and --model, the node computes the vectors from a text.",
            "If an import is interrupted, run the same command again to resume it "
                    + "without losing or duplicating rows."
        },
        footer = {
            "  grape ingest parts/ --dry-run",
            "  grape ingest notes.csv -c notes --create --text-column text --model minilm",
            "  grape ingest words.npy --collection words --create --metric cosine",
            "  grape ingest words.npy --collection words --resume --max-search-p99 2ms"
        })
final class IngestCommand extends BaseCommand implements Callable<Integer> {
    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Parameters(
            paramLabel = "FILE",
            arity = "1..*",
            description =
                    "Files or directories to import, or - for standard input. May be compressed with gzip or zstd")
    private List<Path> files = new ArrayList<>();

    @Option(names = "--dry-run", description = "Print the mapping and the first rows, without connecting")
    private boolean dryRun;

    @Option(
            names = {"-c", "--collection"},
            paramLabel = "NAME",
            description = "Destination collection; required unless --dry-run is given")
    private String collection = "";

    @Option(names = "--create", description = "Create the collection if it does not exist")
    private boolean create;

    @Option(
            names = "--delete-missing",
            description = "Afterwards, show how many points have an id that is in no row, and delete them. "
                    + "With shard keys, this affects only those of the rows")
    private boolean deleteMissing;

    @Option(
            names = "--metric",
            completionCandidates = MetricConverter.class,
            description = "Distance metric: dot, cosine, euclidean or manhattan. An existing collection must match. "
                    + "Default: the one that the file declares, or cosine")
    private @Nullable Metric metric;

    @ArgGroup(exclusive = false, heading = "%nInput options:%n")
    private InputOptions input = new InputOptions();

    @ArgGroup(exclusive = false, heading = "%nThroughput options:%n")
    private ThroughputOptions throughput = new ThroughputOptions();

    @ArgGroup(exclusive = false, heading = "%nResume and output options:%n")
    private RunOptions runOptions = new RunOptions();

    /** Options for parsing the input file. */
    static final class InputOptions {
        @Option(
                names = "--format",
                description = "File format: ${COMPLETION-CANDIDATES}. Default: detected from content and extension")
        private @Nullable InputFormat format;

        @Option(
                names = "--id-column",
                paramLabel = "NAME",
                description = "Name or 1-based number of the id column. Default: 'id' if present, otherwise generated")
        private @Nullable String idColumn;

        @Option(
                names = "--vector-column",
                paramLabel = "[NAME=]COLUMN",
                description = "Column, or range FIRST..LAST of numeric columns, that holds a vector. "
                        + "Repeat for named vectors. Default: inferred")
        private List<String> vectorColumns = new ArrayList<>();

        @Option(
                names = "--text-column",
                paramLabel = "NAME",
                description =
                        "Column, or payload.FIELD of an export, whose text each --model embeds. It stays in the payload")
        private @Nullable String textColumn;

        @Option(
                names = "--model",
                paramLabel = "[VECTOR=]MODEL",
                description = "An embedding model of the node, or bm25, and the vector that it fills; may be repeated. "
                        + "Default vector: the unnamed one, or 'bm25'")
        private List<String> models = new ArrayList<>();

        @Option(names = "--drop-column", paramLabel = "NAME", description = "Column to leave out; may be repeated")
        private List<String> droppedColumns = new ArrayList<>();

        @Option(names = "--generate-ids", description = "Generate ids, and keep any id column in the payload")
        private boolean generateIds;

        @Option(
                names = "--header",
                negatable = true,
                description = "Whether the first row of a CSV or TSV file holds names. Default: inferred")
        private @Nullable Boolean header;

        @Option(
                names = "--decimal-mark",
                paramLabel = "MARK",
                description = "Whether a CSV or TSV file has a decimal 'point' or 'comma'. Default: inferred")
        private @Nullable DecimalMark decimalMark;

        @Option(
                names = "--date-order",
                paramLabel = "ORDER",
                description = "Read 03/04/2026 as 'dmy' or 'mdy', or keep dates as 'text'. Default: inferred")
        private @Nullable DateOrder dateOrder;

        @Option(
                names = "--payload-column",
                paramLabel = "NAME",
                description = "Column whose members become top-level payload fields. Default: 'payload'")
        private @Nullable String payloadColumn;

        @Option(
                names = "--dataset",
                paramLabel = "PATH",
                description = "Array to read from an HDF5, npz or JSON file. Default: 'train', or all")
        private @Nullable String dataset;

        @Option(
                names = "--first-id",
                description = "First id to assign when the file has no ids. "
                        + "Default: 0 in a new collection without shard keys, otherwise rows get UUIDs")
        private @Nullable Long firstId;

        @Option(
                names = "--shard-key",
                paramLabel = "KEY",
                description = "Shard key of all rows, which is created if it does not exist")
        private @Nullable ShardKey shardKey;

        @Option(
                names = "--shard-key-column",
                paramLabel = "NAME",
                description = "Column that holds the shard key of each row. Missing keys are created")
        private @Nullable String shardKeyColumn;

        ReadOptions toReadOptions() {
            return new ReadOptions(
                    format,
                    new MappingOptions(
                            idColumn,
                            generateIds,
                            vectorColumns,
                            payloadColumn,
                            droppedColumns,
                            shardKeyColumn,
                            textColumn),
                    dataset,
                    header,
                    firstId,
                    shardKey,
                    decimalMark,
                    dateOrder);
        }
    }

    /** Options for batching and rate limiting. */
    static final class ThroughputOptions {
        @Option(
                names = "--bulk",
                description = "Write without waiting for indexing, then show its progress until it has caught up. "
                        + "Searches stay correct meanwhile, but are slower")
        private boolean bulk;

        @Option(
                names = "--batch",
                paramLabel = "POINTS",
                defaultValue = "1024",
                description = "Maximum points per write, subject to the server's message size limit. "
                        + "Default: ${DEFAULT-VALUE}")
        private int batch = 1024;

        @Option(
                names = "--in-flight",
                paramLabel = "WRITES",
                defaultValue = "16",
                description = "Maximum concurrent writes, 1 to 128; at least one per Raft group is used. "
                        + "Default: ${DEFAULT-VALUE}")
        private int inFlight = 16;

        @Option(
                names = "--max-rate",
                paramLabel = "POINTS",
                description = "Maximum points per second. Default: no limit")
        private double maxRate = Double.POSITIVE_INFINITY;

        @Option(
                names = "--max-search-p99",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "Run probe searches and throttle the import when their p99 latency exceeds this value, "
                        + "such as 500us, 2ms or 1s")
        private @Nullable Duration maxSearchP99;

        @Option(
                names = "--stall-timeout",
                paramLabel = "SECONDS",
                defaultValue = "60",
                description = "Fail if the import makes no progress for this long. Default: ${DEFAULT-VALUE}")
        private int stallTimeoutSeconds = 60;
    }

    /** Options for resuming and for reporting results. */
    static final class RunOptions {
        @Option(names = "--resume", description = "Resume an interrupted import; fail if there is none")
        private boolean resume;

        @Option(names = "--restart", description = "Discard saved progress and import from the first row")
        private boolean restart;

        @Option(
                names = "--state",
                paramLabel = "FILE",
                description = "File that records progress. Default: FILE.COLLECTION.ingest")
        private @Nullable Path state;

        @Option(
                names = "--rejects",
                paramLabel = "FILE",
                description = "File that lists rejected rows. Default: FILE.COLLECTION.rejects.jsonl")
        private @Nullable Path rejects;

        @Option(names = "--json", description = "Print the result as JSON")
        private boolean json;
    }

    /** Parses durations such as {@code 500us}, {@code 2ms} and {@code 1.5s}. */
    static final class DurationConverter implements ITypeConverter<Duration> {
        private static final Pattern PATTERN = Pattern.compile("(\\d+(?:\\.\\d+)?)(us|ms|s)");

        @Override
        public Duration convert(String text) {
            Matcher matcher = PATTERN.matcher(text);
            if (!matcher.matches()) {
                throw new TypeConversionException(
                        "expected a duration such as 500us, 2ms or 1s, but got '" + text + "'");
            }
            double unitNs = switch (matcher.group(2)) {
                case "us" -> 1e3;
                case "ms" -> 1e6;
                default -> 1e9;
            };
            return Duration.ofNanos((long) (Double.parseDouble(matcher.group(1)) * unitNs));
        }
    }

    @Override
    public Integer call() throws IOException {
        OptionRules.of(spec)
                .excludes("--id-column", "--first-id", "--generate-ids")
                .excludes("--bulk", "--max-search-p99")
                .excludes("--shard-key", "--shard-key-column")
                .excludes("--dry-run", "--bulk", "--delete-missing")
                .notNegative("--first-id")
                .positive("--stall-timeout");
        Import prepared = dryRun ? null : prepare();
        try (ImportFiles inputs = ImportFiles.open(files, input.toReadOptions(), System.in)) {
            if (prepared == null) {
                IngestPreview.print(inputs, out(), runOptions.json);
                return ExitCode.OK;
            }
            PrintWriter log = runOptions.json ? err() : out();
            inputs.describe().forEach(log::println);
            return ingest(prepared, inputs);
        }
    }

    private Import prepare() {
        if (collection.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Missing required option: '--collection=<collection>'");
        }
        Import prepared;
        try {
            prepared = Import.into(collection);
        } catch (ModelException invalid) {
            throw new ParameterException(
                    spec.commandLine(),
                    "invalid collection name '" + collection + "': " + invalid.getMessage(),
                    invalid);
        }
        if (runOptions.resume && runOptions.restart) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "--resume and --restart are mutually exclusive; remove one");
        }
        if (runOptions.resume || runOptions.restart) {
            prepared.resume(runOptions.resume ? Import.Resume.REQUIRED : Import.Resume.NEVER);
        }
        for (String option : input.models) {
            int equals = option.indexOf('=');
            String model = option.substring(equals + 1);
            String usualVector = PointCodec.isBm25(model) ? "bm25" : Vector.DEFAULT_NAME;
            prepared.embed(equals < 0 ? usualVector : option.substring(0, equals), model);
        }
        return prepared.create(create)
                .deleteMissing(deleteMissing)
                .metric(metric)
                .batch(throughput.batch)
                .inFlight(throughput.inFlight)
                .maxRate(throughput.maxRate)
                .maxSearchP99(throughput.maxSearchP99)
                .stallTimeout(Duration.ofSeconds(throughput.stallTimeoutSeconds))
                .stateFile(runOptions.state)
                .rejectsFile(runOptions.rejects);
    }

    private int ingest(Import prepared, ImportFiles inputs) throws IOException {
        ProgressLine progress = ProgressLine.start(err());
        ClientConfig config = options.config().bulkLoad(throughput.bulk).build();
        IngestResult result;
        try {
            result = prepared.listener(progress).run(config, inputs);
        } finally {
            progress.finish();
        }
        if (runOptions.json) {
            out().println(Trees.toJson(json(result)));
        } else {
            print(result, out());
        }
        if (throughput.bulk) {
            try (GrapeClient client = options.connect()) {
                new IndexingWait(client.collection(collection)::describe, progress)
                        .run(Duration.ofSeconds(throughput.stallTimeoutSeconds));
            }
        }
        return result.rejected() == 0 ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private void print(IngestResult result, PrintWriter out) {
        out.printf(
                "Imported %,d of %,d rows into '%s' (this run: %,d points in %.1f s, %,.0f points/s)%n",
                result.points(),
                result.rows(),
                collection,
                result.runPoints(),
                result.elapsedNs() / 1e9,
                result.pointsPerSecond());
        out.printf(
                "%,d inserted, %,d replaced, %,d rejected%n", result.inserted(), result.replaced(), result.rejected());
        if (deleteMissing) {
            out.printf("%,d deleted%n", result.deleted());
        }
        if (result.resumedFromRow() > 0) {
            out.printf("Resumed from row %,d%n", result.resumedFromRow());
        }
        if (result.lastP99Ns() > 0) {
            out.printf("Search p99 latency in the last second: %.2f ms%n", result.lastP99Ns() / 1e6);
        }
        if (result.rejected() > 0) {
            out.printf("Rejected %,d rows; see %s for details%n", result.rejected(), result.rejectsFile());
        }
    }

    private JsonNode json(IngestResult result) {
        ObjectNode json = Trees.object()
                .put("file", files.getFirst().toString())
                .put("collection", collection)
                .put("rows", result.rows())
                .put("points", result.points())
                .put("rejected", result.rejected());
        if (result.rejected() > 0) {
            json.put("rejects", result.rejectsFile().toString());
        }
        if (deleteMissing) {
            json.put("deleted", result.deleted());
        }
        json.put("inserted", result.inserted())
                .put("replaced", result.replaced())
                .put("batches", result.batches())
                .put("duplicates", result.duplicates())
                .put("resumedFromRow", result.resumedFromRow())
                .put("runPoints", result.runPoints())
                .put("seconds", result.elapsedNs() / 1e9)
                .put("pointsPerSecond", result.pointsPerSecond());
        return result.lastP99Ns() > 0 ? json.put("searchP99Ms", result.lastP99Ns() / 1e6) : json;
    }
}
