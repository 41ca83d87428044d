package io.grape.benchmarks.replication;

import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.process.ChildJvm;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.LineChart;
import io.grape.benchmarks.report.chart.LineChart.Point;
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
    public static final String PEERS = "aeron-cluster,sofa-jraft,ratis";

    static final int MEMBERS = 3;

    /** All members use the same small heap, because bulk data is stored off-heap. */
    static final List<String> HEAP = List.of("-Xms192m", "-Xmn128m", "-Xmx512m", "-XX:+UseSerialGC");
    private static final Duration CONNECTING = Duration.ofMinutes(2);
    private static final double[] PERCENTILES = {0, 25, 50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99};
    private static final List<Column> COLUMNS = List.of(
            Column.higher("entries/s", 0),
            Column.lower("p50 us", 0),
            Column.lower("p99 us", 0),
            Column.lower("p99.9 us", 0),
            Column.lower("p99.99 us", 0),
            Column.lower("max ms", 1),
            Column.lower("not acknowledged", 0),
            Column.lower("CPU us/entry", 1),
            new Column("CPU steal %", 1));

    private record Key(Contender.Launch contender, int size, Offer offer) {
        String row() {
            return contender.name() + ", " + offer.title();
        }
    }

    private final Path directory;
    private final Load load;
    private final int rounds;
    private final int groups;
    private final Map<Key, List<CellLine>> cells = new LinkedHashMap<>();

    private ReplicationBenchmark(Path directory, Load load, int rounds, int groups) {
        this.groups = groups;
        this.directory = directory;
        this.load = load;
        this.rounds = rounds;
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; files created in it are deleted afterwards
     * @param policy sync policy: force or none
     * @param peers systems to compare Grape with, from {@link #PEERS}
     * @param groups number of Grape data groups, or 0 for one per node
     * @return one report per entry size, keyed by file name
     * @throws IOException if a process fails; the message includes its last output
     */
    public static Map<String, Report> run(
            Path directory, String policy, List<String> peers, int groups, Load load, int rounds) throws IOException {
        List<Contender.Launch> contenders = new ArrayList<>();
        contenders.add(new GrapeContender.Ours(policy, load.idle(), load.mtuLength(), groups));
        boolean forces = policy.equals("force");
        for (String peer : peers) {
            contenders.add(peer(peer, forces, load, directory));
        }
        ReplicationBenchmark benchmark = new ReplicationBenchmark(directory, load, rounds, groups);
        Map<String, String> machine = machine(directory);
        for (int round = 0; round < rounds; round++) {
            for (Contender.Launch contender : contenders) {
                benchmark.round(contender, round);
            }
        }
        Map<String, Report> reports = new LinkedHashMap<>();
        for (int size : load.sizes()) {
            reports.put("replication-" + policy + "-" + size, benchmark.report(policy, size, machine));
        }
        return reports;
    }

    private static Contender.Launch peer(String name, boolean forces, Load load, Path directory) throws IOException {
        if (name.equals(AeronContender.NAME)) {
            return new AeronContender.Theirs(forces ? 1 : 0, load.idle(), load.mtuLength());
        }
        RaftLibrary library = RaftLibrary.named(name)
                .orElseThrow(() -> new IOException("unknown system '" + name + "'; expected one of " + PEERS));
        return new LibraryContender.Theirs(library, forces, directory.resolveSibling("peer-" + library.directory()));
    }

    private static Map<String, String> machine(Path directory) throws IOException {
        Files.createDirectories(directory);
        return Machine.describe(directory);
    }

    private void round(Contender.Launch launch, int round) throws IOException {
        Path home = Directories.fresh(directory.toAbsolutePath().resolve(launch.kind() + "-" + round));
        try (Contender contender = launch.start(home)) {
            String processIds =
                    contender.processIds().stream().map(String::valueOf).collect(Collectors.joining(","));
            List<String> arguments = new ArrayList<>(List.of(launch.kind(), contender.address(), processIds));
            arguments.addAll(load.arguments());
            Path log = home.resolve("client.log");
            List<String> options = new ArrayList<>(AeronTuning.jvmOptions(load.mtuLength()));
            options.addAll(launch.clientOptions());
            try (ChildJvm client =
                    ChildJvm.start(ClientMain.class.getName(), launch.clientClassPath(), options, log, arguments)) {
                client.await(CONNECTING.plusMillis((long) (load.totalSeconds() * 2_000)));
                for (String line : client.printed()) {
                    CellLine.parse(line)
                            .ifPresent(cell -> cells.computeIfAbsent(
                                            new Key(launch, cell.size(), cell.offer()), key -> new ArrayList<>())
                                    .add(cell));
                }
            }
        }
        Directories.remove(home);
    }

    private Report report(String policy, int size, Map<String, String> machine) {
        Report report = new Report("Replication, entries of " + size + " B, durability " + policy, COLUMNS)
                .facts(machine)
                .fact("members", MEMBERS + " processes and one client process, loopback")
                .fact("idle strategy", load.idle() + ", for both members and clients")
                .fact(
                        "datagrams",
                        "up to " + load.mtuLength() + " B for Grape and Aeron Cluster, with the same socket buffers and window")
                .fact("rates", "open loop; latency measured from the scheduled send time")
                .fact("windows", "closed loop; number of entries in flight")
                .fact(
                        "saturation",
                        "a system's highest closed-loop throughput in the round; percentages of it run open loop")
                .fact("rounds", rounds + " interleaved, " + load.seconds() + " s per trial, new processes in each round")
                .fact("Grape groups", groups == 0 ? "one per node" : Integer.toString(groups))
                .fact(
                        "ours",
                        "upsert of one vector of the entry size, acknowledged after commit and apply; no indexing")
                .fact("Aeron Cluster", "message of the entry size, acknowledged with 8 bytes by the clustered service")
                .fact(
                        "SOFAJRaft, Apache Ratis",
                        "entry sent over the library's RPC, acknowledged by a no-op state machine;" + " default wait strategies")
                .fact("processor time", "user and system time of the three members and the client")
                .fact("warm-up", load.warmUpSeconds() + " s");
        List<LineChart.Series> latencies = new ArrayList<>();
        cells.forEach((key, lines) -> {
            if (key.size() == size) {
                report.rounds(
                        key.row(),
                        lines.stream().map(ReplicationBenchmark::figures).toList());
                if (key.offer().kind() == Offer.Kind.RATE) {
                    latencies.add(percentiles(key.row(), lines));
                }
            }
        });
        report.chart(new LineChart(
                "Commit round trip, " + size + " B, " + policy,
                Axis.percentiles(),
                Axis.logarithmic("latency from scheduled time (us)"),
                latencies));
        return report;
    }

    private static LineChart.Series percentiles(String name, List<CellLine> lines) {
        Histogram all = lines.getFirst().latencyNs().copy();
        lines.subList(1, lines.size()).forEach(line -> all.add(line.latencyNs()));
        List<Point> points = new ArrayList<>();
        for (double percentile : PERCENTILES) {
            points.add(new Point(Axis.percentile(percentile), all.getValueAtPercentile(percentile) / 1e3));
        }
        return new LineChart.Series(name, points);
    }

    private static double[] figures(CellLine cell) {
        Histogram latency = cell.latencyNs();
        return new double[] {
            cell.perSecond(),
            latency.getValueAtPercentile(50) / 1e3,
            latency.getValueAtPercentile(99) / 1e3,
            latency.getValueAtPercentile(99.9) / 1e3,
            latency.getValueAtPercentile(99.99) / 1e3,
            latency.getMaxValue() / 1e6,
            cell.failed(),
            cell.processorMicros(),
            cell.conditions().stolenPercent()
        };
    }
}
