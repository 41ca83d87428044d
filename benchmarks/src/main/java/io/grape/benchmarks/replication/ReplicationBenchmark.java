package io.grape.benchmarks.replication;

import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
import io.grape.benchmarks.report.chart.LineChart.Point;
import io.grape.testbed.process.ChildJvm;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * Compares replication throughput and latency across systems, producing one report per entry size.
 *
 * <p>Rounds are interleaved (A B A B), and each uses new processes and empty directories. Tables show the median
 * across rounds; charts merge the histograms of all rounds.
 */
public final class ReplicationBenchmark {
    /** Comma-separated names of the systems that Grape can be compared with. */
    public static final String BASELINES = "log-only,bare-store,aeron-cluster";

    static final int MEMBERS = 3;

    /** All members use the same small heap, because bulk data is stored off-heap. */
    static final List<String> HEAP_OPTIONS = List.of("-Xms192m", "-Xmn128m", "-Xmx512m", "-XX:+UseSerialGC");

    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(2);
    private static final double[] PERCENTILES = {0, 25, 50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99};
    private static final List<Column> COLUMNS = List.of(
            Column.higherIsBetter("entries/s", 0),
            Column.lowerIsBetter("p50 us", 0),
            Column.lowerIsBetter("p99 us", 0),
            Column.lowerIsBetter("p99.9 us", 0),
            Column.lowerIsBetter("p99.99 us", 0),
            Column.lowerIsBetter("max ms", 1),
            Column.lowerIsBetter("not acknowledged", 0),
            Column.lowerIsBetter("CPU us/entry", 1),
            new Column("CPU steal %", 1));

    private record Key(SystemUnderTest.Launcher system, int size, LoadLevel level) {
        String rowName() {
            return system.name() + ", " + level.label();
        }
    }

    private final Path directory;
    private final Workload workload;
    private final int rounds;
    private final int groups;
    private final Map<Key, List<TrialResult>> results = new LinkedHashMap<>();

    private ReplicationBenchmark(Path directory, Workload workload, int rounds, int groups) {
        this.groups = groups;
        this.directory = directory;
        this.workload = workload;
        this.rounds = rounds;
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; files created in it are deleted afterwards
     * @param policy sync policy: force or none
     * @param baselines systems to compare Grape with, from {@link #BASELINES}
     * @param groups number of Grape data groups, or 0 for one per node
     * @return one report per entry size, keyed by file name
     * @throws IOException if a process fails; the message includes its last output
     */
    public static Map<String, Report> run(
            Path directory, String policy, List<String> baselines, int groups, Workload workload, int rounds)
            throws IOException {
        List<SystemUnderTest.Launcher> systems = new ArrayList<>();
        systems.add(
                new GrapeSystem.GrapeLauncher(policy, workload.idleStrategy(), workload.mtuLength(), groups, false));
        for (String baseline : baselines) {
            systems.add(baselineLauncher(baseline, policy, groups, workload));
        }
        ReplicationBenchmark benchmark = new ReplicationBenchmark(directory, workload, rounds, groups);
        Map<String, String> machine = machine(directory);
        for (int round = 0; round < rounds; round++) {
            for (SystemUnderTest.Launcher system : systems) {
                benchmark.runRound(system, round);
            }
        }
        Map<String, Report> reports = new LinkedHashMap<>();
        for (int size : workload.entrySizes()) {
            reports.put("replication-" + policy + "-" + size, benchmark.report(policy, size, machine));
        }
        return reports;
    }

    private static SystemUnderTest.Launcher baselineLauncher(String name, String policy, int groups, Workload workload)
            throws IOException {
        boolean sync = policy.equals("force");
        if (name.equals(LogOnlyNode.NAME)) {
            return new GrapeSystem.GrapeLauncher(policy, workload.idleStrategy(), workload.mtuLength(), groups, true);
        }
        if (name.equals(BareLogSystem.NAME)) {
            return new BareLogSystem.BareLauncher(sync);
        }
        if (name.equals(AeronSystem.NAME)) {
            return new AeronSystem.AeronLauncher(sync ? 1 : 0, workload.idleStrategy(), workload.mtuLength());
        }
        throw new IOException("unknown system '" + name + "'; expected one of " + BASELINES);
    }

    private static Map<String, String> machine(Path directory) throws IOException {
        Files.createDirectories(directory);
        return MachineInfo.describe(directory);
    }

    private void runRound(SystemUnderTest.Launcher launcher, int round) throws IOException {
        Path home = Directories.recreate(directory.toAbsolutePath().resolve(launcher.kind() + "-" + round));
        try (SystemUnderTest system = launcher.start(home)) {
            String processIds =
                    system.processIds().stream().map(String::valueOf).collect(Collectors.joining(","));
            List<String> arguments = new ArrayList<>(List.of(launcher.kind(), system.address(), processIds));
            arguments.addAll(workload.toArguments());
            Path log = home.resolve("client.log");
            List<String> options = new ArrayList<>(AeronTuning.jvmOptions(workload.mtuLength()));
            options.addAll(launcher.clientOptions());
            try (ChildJvm client =
                    ChildJvm.start(ClientMain.class.getName(), launcher.clientClassPath(), options, log, arguments)) {
                client.awaitExit(CONNECT_TIMEOUT.plusMillis((long) (workload.totalSeconds() * 2_000)));
                for (String line : client.outputLines()) {
                    TrialResult.parse(line)
                            .ifPresent(trial -> results.computeIfAbsent(
                                            new Key(launcher, trial.entryBytes(), trial.level()),
                                            key -> new ArrayList<>())
                                    .add(trial));
                }
            }
        }
        Directories.deleteRecursively(home);
    }

    private Report report(String policy, int size, Map<String, String> machine) {
        Report report = new Report("Replication, entries of " + size + " B, durability " + policy, COLUMNS)
                .metadata(machine)
                .metadata("members", MEMBERS + " processes and one client process, loopback")
                .metadata("idle strategy", workload.idleStrategy() + ", for both members and clients")
                .metadata(
                        "datagrams",
                        "up to " + workload.mtuLength()
                                + " B for Grape and Aeron Cluster, with the same socket buffers and window")
                .metadata("rates", "open loop; latency measured from the scheduled send time")
                .metadata("windows", "closed loop; number of entries in flight")
                .metadata(
                        "saturation",
                        "a system's highest closed-loop throughput in the round; percentages of it run open loop")
                .metadata(
                        "rounds",
                        rounds + " interleaved, " + workload.seconds() + " s per trial, new processes in each round")
                .metadata("Grape groups", groups == 0 ? "one per node" : Integer.toString(groups))
                .metadata(
                        "Grape",
                        "upsert of one vector of the entry size, acknowledged after commit and apply; no indexing")
                .metadata(
                        "Aeron Cluster",
                        "message of the entry size, acknowledged with 8 bytes by the clustered service")
                .metadata("processor time", "user and system time of the three members and the client")
                .metadata("warm-up", workload.warmUpSeconds() + " s");
        List<LineChart.Series> latencies = new ArrayList<>();
        results.forEach((key, trials) -> {
            if (key.size() == size) {
                report.addRounds(
                        key.rowName(),
                        trials.stream().map(ReplicationBenchmark::rowValues).toList());
                if (key.level().kind() == LoadLevel.Kind.RATE) {
                    latencies.add(percentiles(key.rowName(), trials));
                }
            }
        });
        report.addChart(new LineChart(
                "Commit round trip, " + size + " B, " + policy,
                Axis.percentiles(),
                Axis.logarithmic("latency from scheduled time (us)"),
                latencies));
        return report;
    }

    private static LineChart.Series percentiles(String name, List<TrialResult> trials) {
        Histogram merged = trials.getFirst().latencyNs().copy();
        trials.subList(1, trials.size()).forEach(line -> merged.add(line.latencyNs()));
        List<Point> points = new ArrayList<>();
        for (double percentile : PERCENTILES) {
            points.add(new Point(Axis.percentile(percentile), merged.getValueAtPercentile(percentile) / 1e3));
        }
        return new LineChart.Series(name, points);
    }

    private static double[] rowValues(TrialResult trial) {
        Histogram latency = trial.latencyNs();
        return new double[] {
            trial.perSecond(),
            latency.getValueAtPercentile(50) / 1e3,
            latency.getValueAtPercentile(99) / 1e3,
            latency.getValueAtPercentile(99.9) / 1e3,
            latency.getValueAtPercentile(99.99) / 1e3,
            latency.getMaxValue() / 1e6,
            trial.failed(),
            trial.cpuMicrosPerEntry(),
            trial.cpuUsage().stealPercent()
        };
    }
}
