package io.grape.benchmarks.groups;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Wanted;
import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.NodeYaml;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.report.chart.Axis;
import io.grape.benchmarks.report.chart.BarChart;
import io.grape.benchmarks.report.chart.BarChart.Bar;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.codecs.sbe.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Three processes whose points are divided among so many groups: left alone, written to at once and at a rate; one is stopped and started. */
public final class GroupsBenchmark {
    private static final int DIMENSION = 16;

    private static final int WINDOW = 256;
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);
    private static final String JOURNALED = "grape_journal_sync_seconds_count";
    private static final String CHECKPOINTS = "grape_checkpoints_total";
    private static final Column IDLE = Column.lower("idle, % of a core, a node", 2);
    private static final List<Column> COLUMNS = List.of(
            Column.higher("writes/s, " + WINDOW + " in flight", 0),
            Column.lower("p50 ms", 2),
            Column.lower("p99 ms", 2),
            new Column("forces/s of a node", 0),
            Column.lower("p50 ms at the rate", 2),
            Column.lower("p99 ms at the rate", 2),
            Column.lower("p99.9 ms at the rate", 2),
            new Column("checkpoints of a node meanwhile", 0),
            Column.lower("not acknowledged", 0),
            IDLE,
            Column.lower("resident MiB, a node", 0),
            Column.lower("seconds to form", 1),
            Column.lower("to stop a node", 1),
            Column.lower("until it is back", 1));

    /**
     * How much of it.
     *
     * @param groups      numbers of groups, a row each
     * @param ids         of the points, which are written in turn
     * @param seconds     of the closed loop
     * @param rate        writes a second, open loop
     * @param rateSeconds at that rate
     * @param idleSeconds over which idle nodes are watched
     * @param restSeconds before that, after the graphs are complete, in which the groups come to rest
     */
    public record Settings(
            List<Integer> groups,
            int ids,
            double seconds,
            int rate,
            double rateSeconds,
            double idleSeconds,
            double restSeconds) {
        /** Copies the list. */
        public Settings {
            groups = List.copyOf(groups);
        }
    }

    private GroupsBenchmark() {}

    /**
     * Runs it.
     *
     * @param directory on the disk to measure; what is made there is removed
     * @throws IOException if a process fails
     */
    public static Report run(Path directory, Settings settings) throws IOException {
        Directories.fresh(directory);
        try {
            return measure(directory, settings);
        } finally {
            Directories.remove(directory);
        }
    }

    private static Report measure(Path directory, Settings settings) throws IOException {
        Report report = new Report("Groups on three nodes", COLUMNS)
                .facts(Machine.describe(directory))
                .fact("nodes", "3 processes on this machine, policy force, default idle strategy")
                .fact(
                        "writes",
                        "one point of " + DIMENSION + " components, " + settings.ids()
                                + " ids in turn, over all groups")
                .fact(
                        "rate",
                        settings.rate() + "/s for " + settings.rateSeconds()
                                + " s, open loop, latency from the intended time")
                .fact("closed loop", settings.seconds() + " s")
                .fact(
                        "idle",
                        settings.idleSeconds() + " s without a client, before the loads, after "
                                + settings.restSeconds() + " s of rest");
        List<double[]> rows = new ArrayList<>();
        for (int groups : settings.groups()) {
            double[] figures = measure(directory, groups, settings);
            rows.add(figures);
            report.row(groups + (groups == 1 ? " group" : " groups"), figures);
        }
        List<String> names =
                settings.groups().stream().map(count -> count + " groups").toList();
        report.chart(new BarChart(
                "Writes a second, " + WINDOW + " in flight",
                Axis.linear("writes/s"),
                names,
                List.of(new BarChart.Series("throughput", bars(rows, 0)))));
        report.chart(new BarChart(
                "Processor time of an idle node",
                Axis.linear("% of a core"),
                names,
                List.of(new BarChart.Series("idle", bars(rows, COLUMNS.indexOf(IDLE))))));
        return report;
    }

    private static List<Bar> bars(List<double[]> rows, int column) {
        return rows.stream().map(row -> new Bar(row[column])).toList();
    }

    private static double[] measure(Path directory, int groups, Settings settings) throws IOException {
        long beginNs = System.nanoTime();
        try (BenchCluster cluster = BenchCluster.start(
                directory.resolve("nodes"), Wanted.THREE.withGroups(groups).withYaml(NodeYaml.limitsFor(groups)))) {
            CollectionInfo points;
            try (GrapeClient client = cluster.connectBusy(REQUEST_TIMEOUT)) {
                points = cluster.collection(client, "points", DIMENSION, Metric.EUCLIDEAN);
                // Every group must have a leader and its store before anything is timed.
                cluster.awaitWritable(client, points, settings.ids());
            }
            double formed = (System.nanoTime() - beginNs) / 1e9;
            double idle = idle(cluster, settings);
            Outcome most;
            Outcome steady;
            double forces;
            double checkpoints;
            try (GrapeClient client = cluster.connectBusy(REQUEST_TIMEOUT)) {
                PointBatch batch = new PointBatch(DIMENSION);
                float[] vector = new float[DIMENSION];
                ClosedLoop loop = new ClosedLoop(WINDOW, n -> write(client, points, batch, vector, n % settings.ids()));
                loop.run(settings.seconds());
                double forcesBefore = mean(cluster, JOURNALED);
                most = loop.run(settings.seconds());
                forces = (mean(cluster, JOURNALED) - forcesBefore) / most.seconds();
                double checkpointsBefore = mean(cluster, CHECKPOINTS);
                steady = new OpenLoop(settings.rate(), n -> write(client, points, batch, vector, n % settings.ids()))
                        .run(settings.rateSeconds());
                checkpoints = mean(cluster, CHECKPOINTS) - checkpointsBefore;
            }
            double residentMib = cluster.usage().residentBytes() / (double) (1 << 20) / cluster.size();
            return new double[] {
                most.perSecond(),
                most.millis(50),
                most.millis(99),
                forces,
                steady.millis(50),
                steady.millis(99),
                steady.millis(99.9),
                checkpoints,
                (double) most.failed() + steady.failed(),
                idle,
                residentMib,
                formed,
                stop(cluster),
                startAgain(cluster)
            };
        }
    }

    private static double mean(BenchCluster cluster, String metric) throws IOException {
        return BenchCluster.sum(cluster.scrape(), metric) / cluster.size();
    }

    /** A node that stops takes a checkpoint of every group. Returns seconds. */
    private static double stop(BenchCluster cluster) throws IOException {
        long beginNs = System.nanoTime();
        boolean hasEnded = cluster.processes().stop(1, BenchCluster.PATIENCE) >= 0;
        double seconds = (System.nanoTime() - beginNs) / 1e9;
        // The exit code is that of the signal, whatever happened.
        List<String> errors = Files.readAllLines(cluster.processes().log(1)).stream()
                .filter(line -> line.contains(" ERROR "))
                .limit(3)
                .toList();
        if (!hasEnded || !errors.isEmpty()) {
            throw new IOException("node 1 did not stop cleanly: " + errors);
        }
        return seconds;
    }

    /** Returns seconds until it has the state of the others. */
    private static double startAgain(BenchCluster cluster) throws IOException {
        long beginNs = System.nanoTime();
        cluster.processes().start(1);
        try (GrapeClient client = cluster.connect(REQUEST_TIMEOUT)) {
            cluster.awaitSameState(client);
        }
        return (System.nanoTime() - beginNs) / 1e9;
    }

    /** Before the loads, which leave nodes with graphs to complete for minutes. Returns percent of a core. */
    private static double idle(BenchCluster cluster, Settings settings) throws IOException {
        cluster.awaitLinked(BenchCluster.PATIENCE);
        LockSupport.parkNanos((long) (settings.restSeconds() * 1e9));
        double before = cluster.usage().cpuSeconds();
        long beginNs = System.nanoTime();
        LockSupport.parkNanos((long) (settings.idleSeconds() * 1e9));
        double used = cluster.usage().cpuSeconds() - before;
        return 100 * used / ((System.nanoTime() - beginNs) / 1e9) / cluster.size();
    }

    private static CompletableFuture<?> write(
            GrapeClient client, CollectionInfo points, PointBatch batch, float[] vector, long id) {
        vector[0]++;
        batch.clear();
        return client.upsertAsync(points, batch.add(id, vector));
    }
}
