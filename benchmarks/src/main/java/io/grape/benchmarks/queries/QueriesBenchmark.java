package io.grape.benchmarks.queries;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Datasets;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.QdrantPeer;
import io.grape.benchmarks.qdrant.QdrantProcess;
import io.grape.benchmarks.report.RatioChart;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.GlossModel;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import io.grape.cli.OptionRules;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import tools.jackson.databind.json.JsonMapper;

/** Sends the same requests to Grape and to two configurations of Qdrant. All stay up, so that their rounds alternate. */
@Command(
        name = "queries",
        description = {
            "Compares each kind of request with Qdrant, over REST and gRPC, at equal recall.",
            "Qdrant is skipped if it is not found."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape bench queries --quick",
            "  grape bench queries --suite features --rows 1024",
            "  grape bench queries --kinds 'nearest|filter' --protocols rest --keep target/bench/qdrant"
        })
public final class QueriesBenchmark extends ClusterBenchmark {
    private static final String GRAPE = "Grape";
    private static final String RATIO = "ratio";
    private static final String CPU_RATIO = "CPU ratio";

    /** Qdrant is compiled ahead of time, so only its caches and this client need to warm up. */
    private static final int PEER_WARM_UP_DIVISOR = 10;

    /** Plain searches come first, and compile the code that all kinds share. */
    private static final int FIRST_WARM_UP_FACTOR = 4;

    @Option(
            names = "--suite",
            description =
                    "common: the usual requests, on short texts. features: every other read, filter and write, on synthetic documents.")
    private Suite suite = Suite.COMMON;

    @Option(
            names = "--set",
            description = Datasets.NAMES
                    + " By default minilm-384, or latent-384 if that is missing; for the features, latent-1024.")
    private @Nullable String datasetName;

    @Option(names = "--rows", description = "Points to store. By default 100,000, or 50,000 for the features.")
    private @Nullable Integer rows;

    @Option(
            names = "--kinds",
            paramLabel = "REGEX",
            description = "Measure the kinds of request whose name contains a match.")
    private Pattern kindPattern = Pattern.compile(".*");

    @Option(names = "--protocols", split = ",", description = "Any of rest and grpc.")
    private List<Protocol> protocols = List.of(Protocol.values());

    @Option(names = "--configurations", split = ",", description = "Qdrant's configurations: any of default and int8.")
    private List<Configuration> configurations = List.of(Configuration.values());

    @Option(names = "--rounds", description = "Rounds of each kind of request.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Duration of a round with one connection, and again with four.")
    private double seconds = 1;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Grape's warm-up for each kind and protocol.")
    private double warmUpSeconds = 4;

    @Option(names = "--recall", description = "Recall to which the ef of every system is tuned.")
    private double targetRecall = 0.95;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Save Qdrant's indexed data there, or start from a copy of it.")
    private @Nullable Path keptDirectory;

    @Option(names = "--qdrant-url", split = ",", paramLabel = "URL", description = "A running Qdrant" + QdrantPeer.URLS)
    private @Nullable List<URI> qdrantUrls;

    @Option(names = "--grape-url", split = ",", paramLabel = "URL", description = "A running Grape" + QdrantPeer.URLS)
    private @Nullable List<URI> grapeUrls;

    @Mixin
    private QdrantPeer qdrant;

    @Mixin
    private Datasets datasets;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<Contender> contenders = new ArrayList<>();
    private final Report servers = new Report("Loading over REST, and memory after the workload");
    private final Report recalls =
            new Report("The smallest ef that reaches the recall; other kinds use that of nearest");
    private final Report results = new Report("Kinds of request");
    private Workload workload;
    private @Nullable List<MemorySegment> batches;

    @SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
    enum Suite {
        COMMON(100_000, GlossWorkload.MIN_POINTS, List.of(GlossKinds.ALL)),
        FEATURES(50_000, 1_024, List.of(ReadKinds.QUERIES, FilterKinds.ALL, ReadKinds.OPERATIONS, WriteKinds.ALL));

        final int defaultRows;
        final int minRows;
        final List<RequestKind> kinds;

        Suite(int defaultRows, int minRows, List<List<RequestKind>> kinds) {
            this.defaultRows = defaultRows;
            this.minRows = minRows;
            this.kinds = kinds.stream().flatMap(List::stream).toList();
        }
    }

    private enum Configuration {
        DEFAULT,
        INT8
    }

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--qdrant-url", "--qdrant", "--keep").positive("--rounds", "--seconds", "--warm-up", "--recall");
        if (rows() < suite.minRows) {
            throw new ParameterException(
                    spec.commandLine(), "--rows must be at least " + suite.minRows + ", but is " + rows);
        }
        if (kinds().isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--kinds matches none of " + suite.kinds);
        }
    }

    private int rows() {
        return Objects.requireNonNullElse(rows, suite.defaultRows);
    }

    private List<RequestKind> kinds() {
        return suite.kinds.stream()
                .filter(kind -> kindPattern.matcher(kind.label()).find())
                .toList();
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of(
                "--set",
                "latent-8",
                "--rows",
                GlossWorkload.MIN_POINTS,
                "--rounds",
                1,
                "--seconds",
                0.02,
                "--warm-up",
                0.02);
    }

    @Override
    protected void measure(Path home) throws IOException {
        VectorSet set = dataset();
        workload = suite == Suite.COMMON
                ? new GlossWorkload(Corpus.open(set), VectorSets.texts(set, datasets.workDirectory()))
                : new DocumentWorkload(Corpus.open(set));
        note(
                "data",
                set.name() + ", " + set.rows() + " points with "
                        + workload.indexes().size() + " payload indexes, " + workload.describe());
        results.metadata(
                        "method",
                        "medians of " + rounds + " alternating rounds of " + seconds
                                + " s; latency and server CPU with one connection, requests/s with "
                                + Contender.CONNECTIONS)
                .metadata(RATIO, "Grape's requests/s over those of the better Qdrant configuration")
                .metadata(CPU_RATIO, "the server CPU per request of the better Qdrant configuration over Grape's");
        try {
            try (Arena arena = Arena.ofShared()) {
                prepareGrape(home, arena);
                prepareQdrant(home, arena);
            }
            measureKinds();
            for (Contender contender : contenders) {
                servers.row(contender.name)
                        .lower("anonymous MiB", 0, contender.server.memoryMib("RssAnon"))
                        .info("mapped files MiB", 0, contender.server.memoryMib("RssFile"));
            }
        } finally {
            CloseHelper.closeAll(resources);
        }
        String name = suite == Suite.COMMON ? "queries" : "features-" + set.rows();
        publish(servers, name + "-servers");
        publish(recalls, name + "-recall");
        publish(results, name);
    }

    private VectorSet dataset() throws IOException {
        if (suite == Suite.FEATURES) {
            return datasets.prepare(Objects.requireNonNullElse(datasetName, "latent-1024"), rows());
        }
        if (datasetName == null && !Files.exists(GlossModel.MINILM.glossFile(datasets.workDirectory()))) {
            note("synthetic data", "minilm-384 is missing; run grape convert glosses to measure real embeddings");
            return datasets.prepare("latent-384", rows());
        }
        return datasets.prepare(Objects.requireNonNullElse(datasetName, "minilm-384"), rows());
    }

    private void note(String name, String text) {
        progress("%s: %s", name, text);
        Stream.of(servers, recalls, results).forEach(report -> report.metadata(name, text));
    }

    private <T extends AutoCloseable> T register(T resource) {
        resources.push(resource);
        return resource;
    }

    private void prepareGrape(Path home, Arena arena) throws IOException {
        ApiServer server = grapeUrls != null
                ? ApiServer.at(grapeUrls)
                : ApiServer.of(register(BenchCluster.ofNodes(1).set("groups", 0).start(home)), 1);
        load(new Contender(GRAPE, server, false, workload), arena);
    }

    private void prepareQdrant(Path home, Arena arena) throws IOException {
        Path program = qdrant.program();
        if (qdrantUrls == null && program == null) {
            note("left out: Qdrant", "not on the PATH; use --qdrant or --qdrant-url");
            return;
        }
        for (Configuration configuration : configurations) {
            boolean isInt8 = configuration == Configuration.INT8;
            String name = isInt8 ? "Qdrant int8" : "Qdrant";
            if (qdrantUrls != null) {
                load(new Contender(name, ApiServer.at(qdrantUrls), isInt8, workload), arena);
                servers.metadata("memory of Qdrant", "of one running server, with all its collections");
            } else {
                startQdrant(name, isInt8, program, home, arena);
            }
        }
        note("Qdrant", qdrant.describe(contenders.getLast().server));
    }

    /** The server never runs on the kept data itself, because the writes of one run would slow the reads of the next. */
    private void startQdrant(String name, boolean isInt8, Path program, Path home, Arena arena) throws IOException {
        String collection = Contender.collection(workload, isInt8);
        Path directory = Files.createDirectories(home.resolve(collection));
        Path kept = keptDirectory == null ? null : keptDirectory.resolve(collection);
        Path times = kept == null ? null : kept.resolve("load.json");
        if (times != null && Files.exists(times)) {
            Directories.copy(QdrantProcess.storage(kept), QdrantProcess.storage(directory));
        }
        ApiServer server = register(QdrantProcess.start(program, directory)).api();
        Contender.LoadTime time = load(new Contender(name, server, isInt8, workload), arena);
        if (time == null) {
            addLoadTime(name, JsonMapper.shared().readValue(times, Contender.LoadTime.class));
        } else if (kept != null) {
            Directories.copy(QdrantProcess.storage(directory), QdrantProcess.storage(Directories.recreate(kept)));
            JsonMapper.shared().writeValue(times, time);
        }
    }

    /** Adds a contender, and returns the time of its load, or null if it had the points already. */
    private Contender.@Nullable LoadTime load(Contender contender, Arena arena) {
        contenders.add(contender);
        if (kinds().stream().anyMatch(RequestKind::isWrite)) {
            // A later run must not take the changed points for the original ones.
            register(contender::drop);
        }
        if (contender.isLoaded()) {
            servers.metadata(contender.name + ", load", "by an earlier run");
            return null;
        }
        progress("Loading %s", contender.name);
        if (batches == null) {
            batches = workload.encodeLoad(arena);
        }
        contenders.forEach(other -> other.server.awaitQuiet());
        Contender.LoadTime time = contender.load(batches);
        progress("Loaded after %.1f s, indexed after %.1f s", time.loadSeconds(), time.indexedSeconds());
        addLoadTime(contender.name, time);
        return time;
    }

    private void addLoadTime(String name, Contender.LoadTime time) {
        servers.row(name)
                .lower("load s", 1, time.loadSeconds())
                .lower("load and index s", 1, time.indexedSeconds())
                .lower("CPU s", 1, time.cpuSeconds());
    }

    private void measureKinds() throws IOException {
        Ratios rates = new Ratios(RATIO);
        Ratios costs = new Ratios(CPU_RATIO);
        RatioChart chart = results.ratioChart("Requests per second: Grape over the better Qdrant configuration");
        tune(RequestKind.NEAREST);
        for (RequestKind kind : kinds()) {
            if (!kind.equals(RequestKind.NEAREST)) {
                tune(kind);
            }
            for (Protocol protocol : protocols) {
                String name = protocol.label + ": " + kind.label();
                Report.Row row = results.round(name);
                measure(
                        kind,
                        protocol,
                        row,
                        kind.equals(kinds().getFirst()) ? FIRST_WARM_UP_FACTOR * warmUpSeconds : warmUpSeconds);
                double[] rate = values(row, Contender::rateColumn);
                double[] cpu = values(row, Contender::cpuColumn);
                progress(
                        "%s: %s per second, %s us of CPU",
                        name,
                        Arrays.stream(rate).mapToObj(Math::round).toList(),
                        Arrays.stream(cpu).mapToObj(ms -> Math.round(1e3 * ms)).toList());
                Arrays.stream(rate).skip(1).max().ifPresent(best -> {
                    rates.add(row, protocol, kind, rate[0] / best);
                    chart.add(protocol.label, kind.label(), rate[0] / best);
                });
                Arrays.stream(cpu).skip(1).min().ifPresent(best -> costs.add(row, protocol, kind, best / cpu[0]));
            }
        }
        rates.summarize(results, "losses");
        costs.summarize(results, "CPU losses");
    }

    private double[] values(Report.Row row, Function<Contender, String> column) {
        return contenders.stream().map(column).mapToDouble(row::value).toArray();
    }

    private void tune(RequestKind kind) throws IOException {
        Corpus truth = workload.truth(kind);
        if (truth != null) {
            contenders.forEach(contender -> contender.tune(kind, truth, targetRecall, recalls.row(kind.label())));
        }
    }

    private void measure(RequestKind kind, Protocol protocol, Report.Row row, double warmUp) {
        Map<Contender, Contender.Requests> prepared = new LinkedHashMap<>();
        contenders.forEach(contender -> prepared.put(contender, contender.prepare(kind, protocol)));
        if (!kind.isWrite()) {
            double[] sizes = prepared.values().stream()
                    .mapToDouble(Contender.Requests::resultSize)
                    .toArray();
            if ((sizes[0] == 0 && kind.returnsPoints()) || Arrays.stream(sizes).anyMatch(size -> size != sizes[0])) {
                results.metadata(
                        "unequal work: " + protocol.label + ": " + kind.label(),
                        "mean sizes of the results " + Arrays.toString(sizes));
            }
        }
        prepared.forEach((contender, requests) -> {
            boolean isGrape = contender.name.equals(GRAPE);
            requests.send(Contender.CONNECTIONS, isGrape ? warmUp : warmUp / PEER_WARM_UP_DIVISOR);
            settle(contender, isGrape || kind.isWrite());
        });
        for (int round = 0; round < rounds; round++) {
            prepared.forEach((contender, requests) -> {
                requests.measure(seconds, row);
                settle(contender, kind.isWrite());
            });
        }
    }

    /** Compiling and indexing must not take CPU time from the next server. */
    private void settle(Contender contender, boolean mayBeBusy) {
        if (mayBeBusy && !common.isQuick()) {
            contender.server.awaitQuiet();
        }
    }
}
