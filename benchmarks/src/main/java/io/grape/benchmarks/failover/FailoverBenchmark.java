package io.grape.benchmarks.failover;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.model.schema.Metric;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Measures failover with default timeouts by repeatedly killing (SIGKILL), isolating or pausing (SIGSTOP) a group's
 * leader. Records the time until a new leader is elected and the longest gap between a client's acknowledged writes.
 */
public final class FailoverBenchmark {
    private static final int NODES = 3;
    private static final int DIMENSION = 16;
    private static final String COLLECTION = "failover";
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Settling time after the preferred leader regains its group, which happens two seconds after it rejoins. */
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final List<Column> COLUMNS = List.of(
            new Column("times", 0),
            Column.lowerIsBetter("election, p50 ms", 0),
            Column.lowerIsBetter("election, max ms", 0),
            Column.lowerIsBetter("write gap, p50 ms", 0),
            Column.lowerIsBetter("write gap, max ms", 0),
            Column.lowerIsBetter("writes given up", 0),
            new Column("fault injection, p50 ms", 0));

    private final FaultyCluster cluster;
    private final GrapeClient client;
    private final ClusterMonitor monitor;
    private final PrintWriter progress;
    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(1);

    /**
     * Benchmark parameters.
     *
     * @param repetitions number of repetitions of each fault
     * @param groups number of data groups, or 0 for one per node
     * @param idleSeconds time without writes before each fault, which lets groups hibernate
     */
    public record Settings(int repetitions, int groups, double idleSeconds) {}

    /** The fault injected into the leader. */
    private enum LeaderFault {
        KILLED("killed"),
        ISOLATED("isolated"),
        PAUSED("paused");

        private final String label;

        LeaderFault(String label) {
            this.label = label;
        }
    }

    private record Samples(
            List<Double> electionMs, List<Double> writeGapMs, long failedWrites, List<Double> injectionMs) {}

    private FailoverBenchmark(FaultyCluster cluster, GrapeClient client, PrintWriter progress) {
        this.cluster = cluster;
        this.client = client;
        this.monitor = new ClusterMonitor(cluster.processes(), client);
        this.progress = progress;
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
                runDirectory,
                NODES,
                FaultyCluster.Options.defaults(BenchCluster.DEFAULT_JVM_OPTIONS, settings.groups()))) {
            try (GrapeClient client =
                    ClusterMonitor.connect(cluster.processes(), BenchCluster.TIMEOUT, BenchCluster.TIMEOUT)) {
                return new FailoverBenchmark(cluster, client, progress).measure(runDirectory, settings);
            }
        } finally {
            Directories.deleteRecursively(runDirectory);
        }
    }

    private Report measure(Path runDirectory, Settings settings) throws IOException {
        int repetitions = settings.repetitions();
        CollectionInfo collection = client.createCollection(COLLECTION, DIMENSION, Metric.EUCLIDEAN);
        Report report = new Report("Leader failover", COLUMNS)
                .metadata(MachineInfo.describe(runDirectory))
                .metadata("nodes", NODES + " processes on this machine, policy force, default timeouts")
                .metadata(
                        "groups",
                        client.groupIds().size() + ", idle for " + settings.idleSeconds() + " s before each loss")
                .metadata("election", "time from the fault until another node reports leadership in a higher term")
                .metadata(
                        "write gap", "longest time between two acknowledged writes of one client with default settings")
                .metadata(
                        "fault injection",
                        "for a kill, time until the process exits; the OS closes its port slightly earlier")
                .metadata("isolated", "all Raft messages are dropped; clients can still reach the node");
        for (LeaderFault fault : LeaderFault.values()) {
            Samples samples = measureFault(fault, collection, settings);
            report.addRow(
                    "leader " + fault.label,
                    repetitions,
                    quantile(samples.electionMs(), 0.5),
                    quantile(samples.electionMs(), 1),
                    quantile(samples.writeGapMs(), 0.5),
                    quantile(samples.writeGapMs(), 1),
                    (double) samples.failedWrites(),
                    quantile(samples.injectionMs(), 0.5));
        }
        return report;
    }

    /** Returns the value at a quantile between 0 and 1. */
    static double quantile(List<Double> samples, double quantile) {
        List<Double> sorted = samples.stream().sorted().toList();
        return sorted.get((int) Math.round(quantile * (sorted.size() - 1)));
    }

    private Samples measureFault(LeaderFault fault, CollectionInfo collection, Settings settings) throws IOException {
        List<Double> electionMs = new ArrayList<>();
        List<Double> writeGapMs = new ArrayList<>();
        List<Double> injectionMs = new ArrayList<>();
        long failedWrites = 0;
        List<Integer> groups = client.groupIds();
        for (int i = 0; i < settings.repetitions(); i++) {
            int groupId = groups.get(i % groups.size());
            try (SteadyWriter writer = new SteadyWriter(
                    cluster.processes().endpoints(), COLLECTION, findPointInGroup(collection, groupId))) {
                Await.until("writes", BenchCluster.TIMEOUT, () -> writer.acknowledged() > 100);
                NodeStatus leader = findLeader(groupId).orElseThrow();
                if (settings.idleSeconds() > 0) {
                    writer.pause();
                    LockSupport.parkNanos(Math.round(settings.idleSeconds() * 1e9));
                }
                // Randomize the fault's timing within the heartbeat interval.
                LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(100)));
                writer.resetMaxGap();
                long startNs = System.nanoTime();
                inject(fault, leader.nodeId());
                writer.resume();
                injectionMs.add((System.nanoTime() - startNs) / 1e6);
                electionMs.add(awaitNewLeaderNs(groupId, leader, startNs) / 1e6);
                long acknowledgedBefore = writer.acknowledged();
                Await.until(
                        "writes to resume",
                        BenchCluster.TIMEOUT,
                        () -> writer.acknowledged() > acknowledgedBefore + 50);
                writeGapMs.add(writer.maxGapNs() / 1e6);
                failedWrites += writer.failedWrites();
            }
            progress.printf(
                    Locale.ROOT,
                    "%s %d of %d: group %d, election %.0f ms, write gap %.0f ms%n",
                    fault.label,
                    i + 1,
                    settings.repetitions(),
                    groupId,
                    electionMs.getLast(),
                    writeGapMs.getLast());
            progress.flush();
            recover();
        }
        return new Samples(electionMs, writeGapMs, failedWrites, injectionMs);
    }

    private long findPointInGroup(CollectionInfo collection, int groupId) {
        var table = client.shards().table();
        long id = 1;
        while (table.groupOf(table.shardOf(collection.id(), 0, id)) != groupId) {
            id++;
        }
        return id;
    }

    private void inject(LeaderFault fault, int node) throws IOException {
        switch (fault) {
            case KILLED -> cluster.processes().kill(node);
            case ISOLATED -> cluster.isolate(node, true, true);
            case PAUSED -> cluster.pause(node);
        }
    }

    private long awaitNewLeaderNs(int groupId, NodeStatus oldLeader, long startNs) {
        long deadlineNs = startNs + BenchCluster.TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNs < 0) {
            for (int node = 1; node <= NODES; node++) {
                if (node != oldLeader.nodeId()) {
                    Optional<NodeStatus> status = monitor.status(node, groupId);
                    if (status.isPresent()
                            && status.get().isLeader()
                            && status.get().term() > oldLeader.term()) {
                        return System.nanoTime() - startNs;
                    }
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
        throw new IllegalStateException("no new leader in group " + groupId + " after " + BenchCluster.TIMEOUT);
    }

    private Optional<NodeStatus> findLeader(int groupId) {
        for (int node = 1; node <= NODES; node++) {
            Optional<NodeStatus> status = monitor.status(node, groupId).filter(NodeStatus::isLeader);
            if (status.isPresent()) {
                return status;
            }
        }
        return Optional.empty();
    }

    /** Heals the cluster and waits until the replicas converge and every group has its preferred leader. */
    private void recover() throws IOException {
        cluster.heal();
        monitor.awaitConvergence(BenchCluster.TIMEOUT);
        Await.until("preferred leaders to be restored", BenchCluster.TIMEOUT, () -> {
            for (int groupId : client.groupIds()) {
                int preferred = (groupId - 1) % NODES + 1;
                if (findLeader(groupId)
                        .filter(status -> status.nodeId() == preferred)
                        .isEmpty()) {
                    return false;
                }
            }
            return true;
        });
        LockSupport.parkNanos(SETTLE_NS);
    }
}
