package io.grape.benchmarks.failover;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.report.Report;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.model.schema.Metric;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long a node takes to catch up after a restart, after a two-second partition, and after joining with an
 * empty disk. The cluster keeps accepting writes during catch-up.
 */
final class CatchUpBenchmark {
    private static final int NODES = 3;

    private static final int DIMENSION = 100;
    private static final int WINDOW = 128;
    private static final int BACKGROUND_RATE = 200;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final double PARTITION_SECONDS = 2;

    private final FaultyCluster cluster;
    private final GrapeClient client;
    private final ClusterMonitor monitor;
    private final BenchCluster nodes;
    private final BenchCollection collection;
    private final Report report = new Report("Follower catch-up");
    private long pointsWritten;

    CatchUpBenchmark(FaultyCluster cluster, BenchCluster nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.client = nodes.client();
        this.monitor = new ClusterMonitor(cluster.processes(), client);
        this.collection = nodes.createCollection("catch-up", DIMENSION, Metric.EUCLIDEAN);
    }

    /** Measures a restart after {@code entries} missed writes, a number of partitions, and a new node. */
    Report measure(int entries, int partitions) throws IOException {
        report.metadata("nodes", NODES + " processes on this machine, policy force, default timeouts and checkpoints")
                .metadata("entries", "one " + DIMENSION + "-dimensional point each, spread across all groups")
                .metadata("background load", BACKGROUND_RATE + " background writes/s")
                .metadata(
                        "seconds",
                        "time from process start, or the end of the partition, until the node has applied"
                                + " all entries committed at that point");
        fill(entries / 10);
        monitor.awaitConvergence(BenchCluster.TIMEOUT);
        measureRestart(entries);
        for (int i = 0; i < partitions; i++) {
            measurePartition(1 + i % NODES);
        }
        measureNewNode();
        return report;
    }

    private void fill(int entries) {
        Load.closed(WINDOW, _ -> write()).runRequests(entries).requireSuccess();
    }

    private CompletableFuture<?> write() {
        long id = ++pointsWritten;
        return collection.write(id, id);
    }

    private void measureRestart(int entries) throws IOException {
        int node = NODES;
        cluster.processes().kill(node);
        long initialCommitted = totalCommitted(node);
        fill(entries);
        double initialSnapshots = countSnapshots(node);
        long startNs = System.nanoTime();
        Map<Integer, Long> targetIndexes = commitIndexes(node);
        cluster.start(node);
        Report.Row row = report.row("missed " + entries + " entries while down");
        measureCatchUp(row, node, targetIndexes, startNs, sum(targetIndexes) - initialCommitted, initialSnapshots);
    }

    private void measurePartition(int node) throws IOException {
        cluster.isolate(node, true, true);
        long initialCommitted = totalCommitted(0);
        double initialSnapshots = countSnapshots(node);
        Load.open(BACKGROUND_RATE, _ -> write()).run(PARTITION_SECONDS);
        Map<Integer, Long> targetIndexes = commitIndexes(0);
        cluster.heal();
        Report.Row row = report.round("isolated for 2 s");
        measureCatchUp(
                row, node, targetIndexes, System.nanoTime(), sum(targetIndexes) - initialCommitted, initialSnapshots);
        monitor.awaitConvergence(BenchCluster.TIMEOUT);
    }

    /** A wiped node cannot rejoin under its old id, so this removes it and adds a new node. */
    private void measureNewNode() throws IOException {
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
        measureCatchUp(report.row("a new node, empty disk"), node, targetIndexes, startNs, sum(targetIndexes), 0);
    }

    /** Reads the node's log, which spans restarts, because nodes with injectable faults serve no metrics. */
    private int countSnapshots(int node) {
        return nodes.logged(node, "Snapshot installed").size();
    }

    /** Background writes use a separate thread, because polling blocks while the node is unresponsive. */
    private void measureCatchUp(
            Report.Row row,
            int node,
            Map<Integer, Long> targetIndexes,
            long startNs,
            long missedEntries,
            double initialSnapshots) {
        double[] firstResponseSeconds = {Double.NaN};
        try (var writes = Load.open(BACKGROUND_RATE, _ -> write()).start()) {
            while (!hasApplied(node, targetIndexes, startNs, firstResponseSeconds)) {
                if (System.nanoTime() - startNs > BenchCluster.TIMEOUT.toNanos()) {
                    throw new IllegalStateException("node " + node + " did not catch up in " + BenchCluster.TIMEOUT);
                }
                LockSupport.parkNanos(POLL_INTERVAL_NS);
            }
            double seconds = (System.nanoTime() - startNs) / 1e9;
            row.lower("seconds", 2, seconds)
                    .lower("first response, s", 2, firstResponseSeconds[0])
                    .info("entries missed", 0, (double) missedEntries)
                    .higher("entries/s", 0, missedEntries / seconds)
                    .info("snapshots", 0, countSnapshots(node) - initialSnapshots)
                    .info("background writes/s", 0, writes.finish().responsesPerSecond());
        }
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
