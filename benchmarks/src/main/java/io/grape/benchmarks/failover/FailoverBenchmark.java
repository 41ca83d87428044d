package io.grape.benchmarks.failover;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.ClusterWatch;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.codecs.sbe.Metric;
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
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Settling time after the preferred leader regains its group, which happens two seconds after it rejoins. */
    private static final long SETTLES_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final List<Column> COLUMNS = List.of(
            new Column("times", 0),
            Column.lower("election, p50 ms", 0),
            Column.lower("election, max ms", 0),
            Column.lower("write gap, p50 ms", 0),
            Column.lower("write gap, max ms", 0),
            Column.lower("writes given up", 0),
            new Column("fault injection, p50 ms", 0));

    private final ChaosCluster cluster;
    private final GrapeClient client;
    private final ClusterWatch watch;
    private final PrintWriter progress;
    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(1);

    /**
     * Benchmark parameters.
     *
     * @param times number of repetitions of each fault
     * @param groups number of data groups, or 0 for one per node
     * @param idleSeconds time without writes before each fault, which lets groups hibernate
     */
    public record Settings(int times, int groups, double idleSeconds) {}

    /** The fault injected into the leader. */
    private enum Loss {
        KILLED("killed"),
        CUT_OFF("isolated"),
        PAUSED("paused");

        private final String text;

        Loss(String text) {
            this.text = text;
        }
    }

    private record Figures(List<Double> leaderMs, List<Double> writesMs, long refused, List<Double> faultMs) {}

    private FailoverBenchmark(ChaosCluster cluster, GrapeClient client, PrintWriter progress) {
        this.cluster = cluster;
        this.client = client;
        this.watch = new ClusterWatch(cluster.processes(), client);
        this.progress = progress;
    }

    /**
     * Runs the benchmark.
     *
     * @param directory temporary directory on the disk under test; deleted afterwards
     * @throws IOException if a process fails unexpectedly
     */
    public static Report run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path home = Directories.fresh(directory.toAbsolutePath());
        try (ChaosCluster cluster = ChaosCluster.start(
                home, NODES, ChaosCluster.Build.shipped(BenchCluster.DEFAULT_HEAP, settings.groups()))) {
            try (GrapeClient client =
                    ClusterWatch.connect(cluster.processes(), BenchCluster.PATIENCE, BenchCluster.PATIENCE)) {
                return new FailoverBenchmark(cluster, client, progress).measure(home, settings);
            }
        } finally {
            Directories.remove(home);
        }
    }

    private Report measure(Path home, Settings settings) throws IOException {
        int times = settings.times();
        CollectionInfo collection = client.createCollection(COLLECTION, DIMENSION, Metric.EUCLIDEAN);
        Report report = new Report("Leader failover", COLUMNS)
                .facts(Machine.describe(home))
                .fact("nodes", NODES + " processes on this machine, policy force, default timeouts")
                .fact(
                        "groups",
                        client.groupIds().size() + ", idle for " + settings.idleSeconds() + " s before each loss")
                .fact(
                        "election",
                        "time from the fault until another node reports leadership in a higher term")
                .fact(
                        "write gap",
                        "longest time between two acknowledged writes of one client with default settings")
                .fact(
                        "fault injection",
                        "for a kill, time until the process exits; the OS closes its port slightly earlier")
                .fact("isolated", "all Raft messages are dropped; clients can still reach the node");
        for (Loss loss : Loss.values()) {
            Figures figures = repeat(loss, collection, settings);
            report.row(
                    "leader " + loss.text,
                    times,
                    at(figures.leaderMs(), 0.5),
                    at(figures.leaderMs(), 1),
                    at(figures.writesMs(), 0.5),
                    at(figures.writesMs(), 1),
                    (double) figures.refused(),
                    at(figures.faultMs(), 0.5));
        }
        return report;
    }

    /** Returns the value at a quantile between 0 and 1. */
    static double at(List<Double> figures, double quantile) {
        List<Double> sorted = figures.stream().sorted().toList();
        return sorted.get((int) Math.round(quantile * (sorted.size() - 1)));
    }

    private Figures repeat(Loss loss, CollectionInfo collection, Settings settings) throws IOException {
        List<Double> leaderMs = new ArrayList<>();
        List<Double> writesMs = new ArrayList<>();
        List<Double> faultMs = new ArrayList<>();
        long refused = 0;
        List<Integer> groups = client.groupIds();
        for (int i = 0; i < settings.times(); i++) {
            int groupId = groups.get(i % groups.size());
            try (SteadyWriter writer =
                    new SteadyWriter(cluster.processes().endpoints(), COLLECTION, pointOf(collection, groupId))) {
                Await.until("writes", BenchCluster.PATIENCE, () -> writer.acknowledged() > 100);
                NodeStatus leader = leader(groupId).orElseThrow();
                if (settings.idleSeconds() > 0) {
                    writer.hold();
                    LockSupport.parkNanos(Math.round(settings.idleSeconds() * 1e9));
                }
                // Randomize the fault's timing within the heartbeat interval.
                LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(100)));
                writer.begin();
                long beginNs = System.nanoTime();
                hurt(loss, leader.nodeId());
                writer.release();
                faultMs.add((System.nanoTime() - beginNs) / 1e6);
                leaderMs.add(untilAnotherLeads(groupId, leader, beginNs) / 1e6);
                long before = writer.acknowledged();
                Await.until("writes to resume", BenchCluster.PATIENCE, () -> writer.acknowledged() > before + 50);
                writesMs.add(writer.longestNs() / 1e6);
                refused += writer.refused();
            }
            progress.printf(
                    Locale.ROOT,
                    "%s %d of %d: group %d, election %.0f ms, write gap %.0f ms%n",
                    loss.text,
                    i + 1,
                    settings.times(),
                    groupId,
                    leaderMs.getLast(),
                    writesMs.getLast());
            progress.flush();
            recover();
        }
        return new Figures(leaderMs, writesMs, refused, faultMs);
    }

    private long pointOf(CollectionInfo collection, int groupId) {
        var table = client.shards().table();
        long id = 1;
        while (table.groupOf(table.shardOf(collection.id(), 0, id)) != groupId) {
            id++;
        }
        return id;
    }

    private void hurt(Loss loss, int node) throws IOException {
        switch (loss) {
            case KILLED -> cluster.processes().kill(node);
            case CUT_OFF -> cluster.cutFrom(node, true, true);
            case PAUSED -> cluster.pause(node);
        }
    }

    private long untilAnotherLeads(int groupId, NodeStatus old, long beginNs) {
        long deadlineNs = beginNs + BenchCluster.PATIENCE.toNanos();
        while (System.nanoTime() - deadlineNs < 0) {
            for (int node = 1; node <= NODES; node++) {
                if (node != old.nodeId()) {
                    Optional<NodeStatus> status = watch.status(node, groupId);
                    if (status.isPresent()
                            && status.get().isLeader()
                            && status.get().term() > old.term()) {
                        return System.nanoTime() - beginNs;
                    }
                }
            }
            LockSupport.parkNanos(LOOK_NS);
        }
        throw new IllegalStateException("no new leader in group " + groupId + " after " + BenchCluster.PATIENCE);
    }

    private Optional<NodeStatus> leader(int groupId) {
        for (int node = 1; node <= NODES; node++) {
            Optional<NodeStatus> status = watch.status(node, groupId).filter(NodeStatus::isLeader);
            if (status.isPresent()) {
                return status;
            }
        }
        return Optional.empty();
    }

    /** Heals the cluster and waits until the replicas converge and every group has its preferred leader. */
    private void recover() throws IOException {
        cluster.heal();
        watch.awaitSameState(BenchCluster.PATIENCE);
        Await.until("preferred leaders to be restored", BenchCluster.PATIENCE, () -> {
            for (int groupId : client.groupIds()) {
                int preferred = (groupId - 1) % NODES + 1;
                if (leader(groupId)
                        .filter(status -> status.nodeId() == preferred)
                        .isEmpty()) {
                    return false;
                }
            }
            return true;
        });
        LockSupport.parkNanos(SETTLES_NS);
    }
}
