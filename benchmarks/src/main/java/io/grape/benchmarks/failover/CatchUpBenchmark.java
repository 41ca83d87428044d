package io.grape.benchmarks.failover;

import io.grape.benchmarks.cluster.BackgroundTask;
import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.client.PointBatch;
import io.grape.model.schema.Metric;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures how long a node takes to catch up after a restart, after a two-second partition, and after joining with an
 * empty disk. The cluster keeps accepting writes during catch-up.
 */
public final class CatchUpBenchmark {
    private static final int NODES = 3;

    private static final int DIMENSION = 100;
    private static final int WINDOW = 128;
    private static final int BACKGROUND_RATE = 200;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final double PARTITION_SECONDS = 2;
    private static final List<Column> COLUMNS = List.of(
            Column.lowerIsBetter("seconds", 2),
            Column.lowerIsBetter("first response, s", 2),
            new Column("entries missed", 0),
            Column.higherIsBetter("entries/s", 0),
            new Column("snapshots", 0),
            new Column("background writes/s", 0));

    private final FaultyCluster cluster;
    private final GrapeClient client;
    private final ClusterMonitor monitor;
    private final CollectionInfo collection;
    private final PointBatch batch = new PointBatch(DIMENSION);
    private final float[] vector = new float[DIMENSION];
    private long pointsWritten;

    /**
     * Benchmark parameters.
     *
     * @param entries number of entries written while the node is down
     * @param partitions number of two-second partitions
     */
    public record Settings(int entries, int partitions) {}

    private CatchUpBenchmark(FaultyCluster cluster, GrapeClient client) {
        this.cluster = cluster;
        this.client = client;
        this.monitor = new ClusterMonitor(cluster.processes(), client);
        this.collection = client.createCollection("catch-up", DIMENSION, Metric.EUCLIDEAN);
    }

    /**
     * Runs the benchmark.
     *
     * @param directory temporary directory on the disk under test; deleted afterwards
     * @throws IOException if a process fails unexpectedly
     */
    public static Report run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path runDirectory = Directories.recreate(directory.toAbsolutePath());
        try (FaultyCluster cluster = FaultyCluster.start(
                runDirectory, NODES, FaultyCluster.Options.defaults(BenchCluster.DEFAULT_JVM_OPTIONS, 0))) {
            try (GrapeClient client =
                    ClusterMonitor.connect(cluster.processes(), BenchCluster.TIMEOUT, BenchCluster.TIMEOUT)) {
                return new CatchUpBenchmark(cluster, client).measure(runDirectory, settings, progress);
            }
        } finally {
            Directories.deleteRecursively(runDirectory);
        }
    }

    private Report measure(Path runDirectory, Settings settings, PrintWriter progress) throws IOException {
        Report report = new Report("Follower catch-up", COLUMNS)
                .metadata(MachineInfo.describe(runDirectory))
                .metadata("nodes", NODES + " processes on this machine, policy force, default timeouts and checkpoints")
                .metadata("entries", "one " + DIMENSION + "-dimensional point each, spread across all groups")
                .metadata("background load", BACKGROUND_RATE + " background writes/s")
                .metadata(
                        "seconds",
                        "time from process start, or the end of the partition, until the node has applied"
                                + " all entries committed at that point");
        fill(Math.max(1, settings.entries() / 10));
        monitor.awaitConvergence(BenchCluster.TIMEOUT);
        report.addRow("missed " + settings.entries() + " entries while down", measureRestart(settings.entries()));
        progress.println("Finished catch-up after " + settings.entries() + " missed entries");
        progress.flush();
        List<double[]> partitions = new ArrayList<>();
        for (int i = 0; i < settings.partitions(); i++) {
            partitions.add(measurePartition(1 + i % NODES));
        }
        report.addRounds("isolated for 2 s", partitions);
        progress.println("Finished catch-up after partitions");
        progress.flush();
        report.addRow("a new node, empty disk", measureNewNode());
        return report;
    }

    private void fill(int entries) {
        long end = pointsWritten + entries;
        ClosedLoop loop = new ClosedLoop(WINDOW, number -> write());
        while (pointsWritten < end) {
            loop.run(0.25);
        }
    }

    private CompletableFuture<?> write() {
        vector[0] = ++pointsWritten;
        batch.clear();
        return client.upsertAsync(collection, batch.add(pointsWritten, vector));
    }

    private double[] measureRestart(int entries) throws IOException {
        int node = NODES;
        cluster.processes().kill(node);
        long initialCommitted = totalCommitted(node);
        fill(entries);
        double initialSnapshots = countSnapshots(node);
        long startNs = System.nanoTime();
        Map<Integer, Long> targetIndexes = commitIndexes(node);
        cluster.start(node);
        return measureCatchUp(node, targetIndexes, startNs, sum(targetIndexes) - initialCommitted, initialSnapshots);
    }

    private double[] measurePartition(int node) throws IOException {
        cluster.isolate(node, true, true);
        long initialCommitted = totalCommitted(0);
        double initialSnapshots = countSnapshots(node);
        new OpenLoop(BACKGROUND_RATE, number -> write()).run(PARTITION_SECONDS);
        Map<Integer, Long> targetIndexes = commitIndexes(0);
        cluster.heal();
        double[] results = measureCatchUp(
                node, targetIndexes, System.nanoTime(), sum(targetIndexes) - initialCommitted, initialSnapshots);
        monitor.awaitConvergence(BenchCluster.TIMEOUT);
        return results;
    }

    /** A wiped node cannot rejoin under its old id, so this removes it and adds a new node. */
    private double[] measureNewNode() throws IOException {
        int removedNode = NODES;
        cluster.processes().kill(removedNode);
        cluster.processes().retire(removedNode);
        client.admin().forceRemoveNode(removedNode);
        int node = cluster.addJoiningNode();
        client.admin().addNode(node, cluster.processes().endpoint(node));
        Map<Integer, Long> targetIndexes = commitIndexes(removedNode);
        long startNs = System.nanoTime();
        cluster.start(node);
        Await.until("the new node to appear in the member list", BenchCluster.TIMEOUT, () -> {
            cluster.processes().requireRunning();
            return client.memberIds().contains(node);
        });
        return measureCatchUp(node, targetIndexes, startNs, sum(targetIndexes), 0);
    }

    /** Reads the node's log, which spans restarts, because nodes with injectable faults serve no metrics. */
    private long countSnapshots(int node) throws IOException {
        try (Stream<String> lines = Files.lines(cluster.processes().log(node))) {
            return lines.filter(line -> line.contains("Snapshot installed")).count();
        }
    }

    /** Background writes use a separate thread, because polling blocks while the node is unresponsive. */
    private double[] measureCatchUp(
            int node, Map<Integer, Long> targetIndexes, long startNs, long missedEntries, double initialSnapshots)
            throws IOException {
        AtomicReference<Outcome> writeOutcome = new AtomicReference<>(Outcome.EMPTY);
        OpenLoop writes = new OpenLoop(BACKGROUND_RATE, number -> write());
        double[] firstResponseSeconds = {Double.NaN};
        double seconds;
        try (BackgroundTask _ =
                BackgroundTask.run("writes", stopSignal -> writeOutcome.set(writes.runUntil(stopSignal::isStopped)))) {
            while (!hasApplied(node, targetIndexes, startNs, firstResponseSeconds)) {
                if (System.nanoTime() - startNs > BenchCluster.TIMEOUT.toNanos()) {
                    throw new IllegalStateException("node " + node + " did not catch up in " + BenchCluster.TIMEOUT);
                }
                LockSupport.parkNanos(POLL_INTERVAL_NS);
            }
            seconds = (System.nanoTime() - startNs) / 1e9;
        }
        double snapshotsInstalled = countSnapshots(node) - initialSnapshots;
        return new double[] {
            seconds,
            firstResponseSeconds[0],
            missedEntries,
            missedEntries / seconds,
            snapshotsInstalled,
            writeOutcome.get().responsesPerSecond()
        };
    }

    private boolean hasApplied(
            int node, Map<Integer, Long> targetIndexes, long startNs, double[] firstResponseSeconds) {
        boolean allApplied = true;
        for (Map.Entry<Integer, Long> group : targetIndexes.entrySet()) {
            Optional<NodeStatus> status = monitor.status(node, group.getKey());
            if (status.isPresent() && Double.isNaN(firstResponseSeconds[0])) {
                firstResponseSeconds[0] = (System.nanoTime() - startNs) / 1e9;
            }
            allApplied = allApplied
                    && status.filter(current -> current.appliedIndex() >= group.getValue())
                            .isPresent();
        }
        return allApplied;
    }

    private static long sum(Map<Integer, Long> indexes) {
        return indexes.values().stream().mapToLong(Long::longValue).sum();
    }

    private long totalCommitted(int excludedNode) {
        return sum(commitIndexes(excludedNode));
    }

    /** Returns each group's highest commit index among the responding nodes other than {@code excludedNode}. */
    private Map<Integer, Long> commitIndexes(int excludedNode) {
        Map<Integer, Long> commitIndexes = new HashMap<>();
        for (int groupId : client.groupIds()) {
            for (int node = 1; node <= NODES; node++) {
                if (node != excludedNode) {
                    monitor.status(node, groupId)
                            .ifPresent(
                                    status -> commitIndexes.merge(status.groupId(), status.commitIndex(), Math::max));
                }
            }
        }
        return commitIndexes;
    }
}
