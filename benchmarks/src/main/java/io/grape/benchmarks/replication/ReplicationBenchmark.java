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
 * Runs contenders in turns, A B A B, each round with new processes on empty directories, and makes one report for each size of
 * entries. A figure is the median of the rounds; the pictures are of all rounds together.
 */
public final class ReplicationBenchmark {
    /** The names of all peers, with commas between them. */
    public static final String PEERS = "aeron-cluster,sofa-jraft,ratis";

    static final int MEMBERS = 3;

    /** The same small heap for every member; what is large lies outside of it. */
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
            Column.lower("processor us an entry", 1),
            new Column("kept by the host %", 1));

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
     * Runs everything.
     *
     * @param directory  on the disk to measure; what is made there is removed
     * @param policy     force or none
     * @param peers      beside ours, of {@link #PEERS}
     * @param groups     of ours
     * @return by the names of their files: a report for each size
     * @throws IOException if a process fails; with what it printed last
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
                .orElseThrow(() -> new IOException("no peer '" + name + "'; there are " + PEERS));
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
                .fact("idle strategy", load.idle() + ", of members and clients alike")
                .fact(
                        "datagrams",
                        "up to " + load.mtuLength()
                                + " B for ours and Aeron Cluster, with the same socket buffers and window")
                .fact("rates", "open loop; latency counts from the intended time")
                .fact("windows", "closed loop; that many entries in flight")
                .fact(
                        "saturation",
                        "the most that a contender took with any window in that round; open loop at a share of it")
                .fact("rounds", rounds + " in turns, " + load.seconds() + " s a cell, new processes each")
                .fact("groups of ours", groups == 0 ? "one for each node" : Integer.toString(groups))
                .fact(
                        "ours",
                        "an upsert of one vector of that many bytes, answered after commit and apply; no graph is built")
                .fact("Aeron Cluster", "a message of that many bytes, answered with 8 by the clustered service")
                .fact(
                        "SOFAJRaft, Apache Ratis",
                        "an entry of that many bytes over its own RPC, answered by a state machine that does nothing;"
                                + " its threads wait as they do by default")
                .fact("processor time", "of the three members and the client, in the kernel and outside of it")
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
                Axis.logarithmic("us from the intended time"),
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
