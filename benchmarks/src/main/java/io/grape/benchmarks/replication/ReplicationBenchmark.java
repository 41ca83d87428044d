package io.grape.benchmarks.replication;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Fork;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.RoleCpu;
import io.grape.benchmarks.replication.Workload.Trial;
import io.grape.benchmarks.report.LineChart;
import io.grape.benchmarks.report.LineChart.Axis;
import io.grape.benchmarks.report.Report;
import io.grape.cli.OptionRules;
import io.grape.platform.JavaCommand;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.NodeLaunchCommand;
import io.grape.transport.Channels;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Compares replication throughput and latency across systems, producing one report per entry size.
 *
 * <p>Rounds are interleaved (A B A B), and each uses new processes and empty directories. Tables show the median
 * across rounds; charts merge the histograms of all rounds.
 */
@Command(
        name = "replication",
        description = "Compares commit latency and throughput on three nodes with Aeron Cluster.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench replication --no-peers --quick")
public final class ReplicationBenchmark extends ClusterBenchmark {
    static final int MEMBERS = 3;

    /** All members use the same small heap, because bulk data is stored off-heap. */
    static final List<String> HEAP_OPTIONS = List.of("-Xms192m", "-Xmn128m", "-Xmx512m", "-XX:+UseSerialGC");

    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(2);
    private static final double[] PERCENTILES = {0, 25, 50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99};
    private static final List<String> PEERS = List.of("log-only", "bare-store", "aeron-cluster");

    @Option(names = "--rates", split = ",", paramLabel = "N", description = "Open-loop rates in entries per second.")
    private List<Integer> rates = List.of(5000);

    @Option(
            names = "--windows",
            split = ",",
            paramLabel = "N",
            description = "Closed-loop limits on entries in flight.")
    private List<Integer> windows = List.of(1024);

    @Option(
            names = "--load-percent",
            split = ",",
            description = "Open-loop rates as percentages of each system's peak.")
    private List<Integer> loadPercents = List.of(50);

    @Option(names = "--sizes", split = ",", paramLabel = "BYTES", description = "Entry sizes.")
    private List<Integer> sizes = List.of(512);

    @Option(names = "--policies", split = ",", description = "Sync policies: force (fsync) or none (page cache).")
    private List<String> policies = List.of("force");

    @Option(
            names = "--peers",
            split = ",",
            paramLabel = "NAME",
            description = "Any of log-only, bare-store and aeron-cluster.")
    private List<String> peers = List.of("log-only", "aeron-cluster");

    @Option(names = "--no-peers", description = "Benchmark Grape only.")
    private boolean noPeers;

    @Option(
            names = "--groups",
            description = "Grape's data groups: 1 matches the peers' single log; 0 is one per node.")
    private int groups = 1;

    @Option(names = "--rounds", description = "Number of rounds per system.")
    private int rounds = 3;

    @Option(names = "--rate-seconds", description = "Duration of the measurement at each of --rates.")
    private double rateSeconds = 60;

    @Option(names = "--seconds", description = "Duration of each other measurement.")
    private double seconds = 10;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time before the first measurement.")
    private double warmUpSeconds = 30;

    @Option(names = "--idle", description = "Idle strategy: backoff, yield or busy-spin.")
    private String idleStrategy = "backoff";

    @Option(names = "--mtu", paramLabel = "BYTES", description = "Maximum datagram size; 1408 models a real network.")
    private int mtuLength = Channels.LOOPBACK_MTU_LENGTH;

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--no-peers", "--peers");
        if (!PEERS.containsAll(peers)) {
            throw new ParameterException(spec.commandLine(), "--peers must be among " + PEERS + ", but is " + peers);
        }
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of(
                "--sizes",
                List.of(512),
                "--rates",
                List.of(100),
                "--windows",
                List.of(4),
                "--load-percent",
                List.of(50),
                "--rate-seconds",
                0.3,
                "--seconds",
                0.3,
                "--warm-up",
                0.3,
                "--rounds",
                1);
    }

    @Override
    protected void measure(Path home) throws IOException {
        List<String> systems = new ArrayList<>(noPeers ? List.of() : peers);
        systems.addFirst("grape");
        Workload workload =
                new Workload(sizes, rates, windows, loadPercents, rateSeconds, seconds, warmUpSeconds, idleStrategy);
        Duration timeout = CONNECT_TIMEOUT.plusSeconds(Math.round(2 * workload.totalSeconds()));
        for (String policy : policies) {
            Map<String, List<Trial>> trials = new LinkedHashMap<>();
            for (int round = 0; round < rounds; round++) {
                for (String name : systems) {
                    try (SystemUnderTest system = start(name, policy, Directories.recreate(home))) {
                        var client = workload.task(system.connector(), system.pids());
                        trials.computeIfAbsent(system.name(), _ -> new ArrayList<>())
                                .addAll(Fork.call(client, AeronTuning.jvmOptions(mtuLength), home, timeout));
                    }
                }
            }
            for (int size : sizes) {
                publish(report(policy, size, trials), "replication-" + policy + "-" + size);
                publish(cpuReport(size, trials), "replication-" + policy + "-" + size + "-cpu");
            }
        }
    }

    private SystemUnderTest start(String name, String policy, Path home) throws IOException {
        List<String> options = AeronTuning.jvmOptions(mtuLength);
        boolean sync = policy.equals("force");
        return switch (name) {
            case "aeron-cluster" -> SystemUnderTest.aeronCluster(home, sync ? 1 : 0, idleStrategy, options);
            case "bare-store" -> SystemUnderTest.bareLog(home, sync, options);
            case "log-only" ->
                startGrape("Grape without storage", JavaCommand.of(LogOnlyNode.class.getName(), options), policy, home);
            default -> startGrape("Grape", NodeLaunchCommand.of(options), policy, home);
        };
    }

    /** Indexing is disabled, because the other systems only replicate and acknowledge. */
    private SystemUnderTest startGrape(String name, List<String> program, String policy, Path home) throws IOException {
        BenchCluster cluster = BenchCluster.ofNodes(MEMBERS)
                .program(program)
                .syncPolicy(policy)
                .set("groups", groups == 0 ? MEMBERS : groups)
                .yaml("aeron: {idle: " + idleStrategy + "}")
                .yaml("index: {enabled: false}")
                .start(home);
        return SystemUnderTest.grape(name + ", " + policy, cluster, idleStrategy);
    }

    private Report report(String policy, int size, Map<String, List<Trial>> trialsBySystem) {
        Report report = new Report("Replication, entries of " + size + " B, durability " + policy)
                .metadata("members", MEMBERS + " processes and one client process, loopback")
                .metadata("idle strategy", idleStrategy + ", for both members and clients")
                .metadata(
                        "datagrams",
                        "up to " + mtuLength
                                + " B for Grape and Aeron Cluster, with the same socket buffers and window")
                .metadata("rates", "open loop; latency measured from the scheduled send time")
                .metadata("windows", "closed loop; number of entries in flight")
                .metadata(
                        "saturation",
                        "a system's highest closed-loop throughput in the round; percentages of it run open loop")
                .metadata(
                        "rounds",
                        rounds + " interleaved, " + rateSeconds + " s per fixed rate, " + seconds
                                + " s per other trial, new processes in each round")
                .metadata("Grape groups", groups == 0 ? "one per node" : Integer.toString(groups))
                .metadata(
                        "Grape",
                        "upsert of one new point of the entry size, acknowledged after commit and apply; no indexing")
                .metadata(
                        "Aeron Cluster",
                        "message of the entry size, acknowledged with 8 bytes by the clustered service")
                .metadata("processor time", "user and system time of the three members together")
                .metadata("warm-up", warmUpSeconds + " s");
        Map<String, Outcome> atFixedRates = new LinkedHashMap<>();
        trialsBySystem.forEach((system, trials) -> {
            for (Trial trial : trials) {
                if (trial.entryBytes() == size) {
                    String name = system + ", " + trial.level();
                    addRound(report.round(name), trial.outcome(), trial.cpu());
                    if (name.endsWith("/s")) {
                        atFixedRates.merge(name, trial.outcome(), Outcome::plus);
                    }
                }
            }
        });
        LineChart chart = report.chart(
                "Commit round trip, " + size + " B, " + policy,
                Axis.logarithmic("exceeded by one request in"),
                Axis.logarithmic("latency from scheduled time (us)"));
        atFixedRates.forEach((name, outcome) -> {
            for (double percentile : PERCENTILES) {
                chart.add(name, 100 / (100 - percentile), outcome.percentileUs(percentile));
            }
        });
        addTimeline(report, size, trialsBySystem);
        return report;
    }

    private static void addTimeline(Report report, int size, Map<String, List<Trial>> trialsBySystem) {
        LineChart chart = report.chart(
                "Commit latency over time",
                Axis.linear("seconds, with the rounds one after another"),
                Axis.logarithmic("p99 of each second (ms)"));
        Map<String, Integer> elapsedSeconds = new HashMap<>();
        trialsBySystem.forEach((system, trials) -> {
            for (Trial trial : trials) {
                if (trial.entryBytes() == size && trial.level().endsWith("/s")) {
                    String name = system + ", " + trial.level();
                    trial.latencyNsBySecond().stream()
                            .filter(second -> second.getTotalCount() > 0)
                            .forEach(second -> chart.add(
                                    name,
                                    elapsedSeconds.merge(name, 1, Integer::sum),
                                    second.getValueAtPercentile(99) / 1e6));
                }
            }
        });
    }

    private static Report cpuReport(int size, Map<String, List<Trial>> trialsBySystem) {
        Report report = new Report("CPU time by thread role, entries of " + size + " B");
        trialsBySystem.forEach((system, trials) -> trials.stream()
                .filter(trial -> trial.entryBytes() == size)
                .forEach(trial -> trial.cpu()
                        .addRound(
                                report,
                                system + ", " + trial.level(),
                                trial.outcome().responses())));
        return report;
    }

    private static void addRound(Report.Row row, Outcome outcome, RoleCpu cpu) {
        row.higher("entries/s", 0, outcome.responsesPerSecond())
                .lower("p50 us", 0, outcome.percentileUs(50))
                .lower("p99 us", 0, outcome.percentileUs(99))
                .lower("p99.9 us", 0, outcome.percentileUs(99.9))
                .lower("p99.99 us", 0, outcome.percentileUs(99.99))
                .lower("max ms", 1, outcome.percentileMs(100))
                .lower("not acknowledged", 0, (double) outcome.failed())
                .lower("server CPU us/entry", 1, 1e6 * cpu.serverSeconds() / outcome.responses())
                .lower("client CPU us/entry", 1, 1e6 * cpu.clientSeconds() / outcome.responses())
                .info("CPU steal %", 1, outcome.stealPercent());
    }
}
