package io.grape.benchmarks.visibility;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.RoleCpu;
import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.QdrantCluster;
import io.grape.benchmarks.qdrant.QdrantPeer;
import io.grape.benchmarks.report.Report;
import io.grape.cli.OptionRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Streams points into clusters of three nodes, one cluster at a time. Each rate gets a new collection. */
@Command(
        name = "visibility",
        description = {
            "Streams points to three nodes while searching, and measures the time until another node finds them.",
            "Qdrant is skipped if it is not found."
        },
        footerHeading = "%nExamples:%n",
        footer = "  grape bench visibility --quick")
public final class VisibilityBenchmark extends ClusterBenchmark {
    private static final int NODES = 3;
    private static final int PEAK_WINDOW = 4_096;
    private static final double LIMIT_MS = 50;

    /** A rate whose median is this many times the limit has overloaded the cluster, so no higher one is tried. */
    private static final int OVERLOAD_FACTOR = 10;

    @Option(names = "--rates", split = ",", paramLabel = "N", description = "Points per second, ascending.")
    private List<Integer> rates = List.of(500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000);

    @Option(names = "--searches", paramLabel = "N", description = "Filtered searches per second.")
    private int searchRate = 100;

    @Option(names = "--seconds", description = "Duration of each rate.")
    private double seconds = 15;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Time for which Grape first receives each of the two lowest rates and its peak.")
    private double warmUpSeconds = 10;

    @Option(names = "--no-peers", description = "Benchmark Grape only.")
    private boolean noPeers;

    @Mixin
    private QdrantPeer qdrant;

    private final Report report = new Report("Streaming to three nodes");
    private final Report cpuReport = new Report("CPU time per point by thread role");

    @Override
    protected void validate(OptionRules rules) {
        rules.positive("--searches", "--seconds", "--warm-up").excludes("--no-peers", "--qdrant");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--rates", List.of(200), "--seconds", 0.5, "--warm-up", 0.1);
    }

    @Override
    protected void measure(Path home) throws IOException {
        report.metadata(
                        "points",
                        StreamTarget.DIMENSION + " dimensions and two fields, one of them indexed; " + seconds
                                + " s per rate")
                .metadata("searches", searchRate + " per second with a filter of 10 %, on another node than the writes")
                .metadata(
                        "visible",
                        "from when a point was due until a search by its id found it; " + Trial.PROBES_PER_SECOND
                                + " points per second are sought, with pauses of " + 1e3 * Trial.PROBE_PAUSE_SECONDS
                                + " ms")
                .metadata("peak", PEAK_WINDOW + " points in flight");
        try (BenchCluster cluster = BenchCluster.ofNodes(NODES).set("groups", 0).start(home)) {
            Supplier<StreamTarget> targets = () -> GrapeTarget.create(cluster.client());
            onNewCollection(targets, trial -> trial.peak(PEAK_WINDOW, warmUpSeconds, searchRate));
            rates.stream()
                    .limit(2)
                    .forEach(rate -> onNewCollection(targets, trial -> trial.run(rate, warmUpSeconds, searchRate)));
            measure(
                    "Grape",
                    targets,
                    cluster.processes().nodeIds().stream()
                            .map(node -> ApiServer.of(cluster, node))
                            .toList());
        }
        Path program = noPeers ? null : qdrant.program();
        if (program != null) {
            try (QdrantCluster peers = QdrantCluster.start(program, home, NODES)) {
                List<ApiServer> nodes = peers.nodes();
                report.metadata(
                        "Qdrant",
                        qdrant.describe(nodes.getFirst()) + "; one shard, default consistency, " + QdrantTarget.SENDERS
                                + " batches in flight");
                measure("Qdrant", () -> QdrantTarget.create(nodes), nodes);
            }
        } else if (!noPeers) {
            report.metadata("left out: Qdrant", "not on the PATH; use --qdrant");
        }
        publish(report, "visibility");
        publish(cpuReport, "visibility-cpu");
    }

    private void measure(String system, Supplier<StreamTarget> targets, List<ApiServer> nodes) {
        List<Long> pids = nodes.stream().flatMap(node -> node.pids().stream()).toList();
        Supplier<StreamTarget> whenQuiet = () -> {
            StreamTarget target = targets.get();
            if (!common.isQuick()) {
                nodes.forEach(ApiServer::awaitQuiet);
            }
            return target;
        };
        int highest = 0;
        for (int rate : rates) {
            Trial.Result result = measureRate(system + ", " + rate + "/s", rate, whenQuiet, pids);
            highest = result.visibleMs(99) <= LIMIT_MS ? rate : highest;
            if (result.visibleMs(50) > OVERLOAD_FACTOR * LIMIT_MS) {
                break;
            }
        }
        report.metadata(
                system + ": highest rate with a p99 of " + LIMIT_MS + " ms until visible",
                highest == 0 ? "none" : highest + "/s");
        double peak = onNewCollection(whenQuiet, trial -> trial.peak(PEAK_WINDOW, seconds, searchRate));
        report.row(system + ", peak").higher("points/s", 0, peak);
        measureRate(system + ", half of the peak", (int) Math.ceil(peak / 2), whenQuiet, pids);
    }

    private Trial.Result measureRate(String name, int rate, Supplier<StreamTarget> targets, List<Long> pids) {
        Trial.Result result = onNewCollection(targets, trial -> {
            Supplier<RoleCpu> cpu = RoleCpu.start(pids);
            Trial.Result measured = trial.run(rate, seconds, searchRate);
            cpu.get().addRound(cpuReport, name, measured.commits().responses());
            return measured;
        });
        progress("%s: visible after %.1f ms at p99", name, result.visibleMs(99));
        report.row(name)
                .higher("points/s", 0, result.commits().responsesPerSecond())
                .lower("commit p50 ms", 1, result.commits().percentileMs(50))
                .lower("commit p99 ms", 1, result.commits().percentileMs(99))
                .lower("visible p50 ms", 1, result.visibleMs(50))
                .lower("visible p99 ms", 1, result.visibleMs(99))
                .lower("search p50 ms", 1, result.searches().percentileMs(50))
                .lower("search p99 ms", 1, result.searches().percentileMs(99))
                .lower("failed searches", 0, (double) result.searches().failed());
        return result;
    }

    private static <T> T onNewCollection(Supplier<StreamTarget> targets, Function<Trial, T> run) {
        try (StreamTarget target = targets.get()) {
            return run.apply(new Trial(target));
        }
    }
}
