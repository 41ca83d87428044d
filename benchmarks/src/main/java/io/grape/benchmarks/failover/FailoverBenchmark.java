package io.grape.benchmarks.failover;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.report.Report;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.NodeStatus;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.schema.Metric;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures failover with default timeouts by repeatedly killing (SIGKILL), isolating or pausing (SIGSTOP) a group's
 * leader. Records the time until a new leader is elected and the longest gap between a client's acknowledged writes.
 */
@Command(
        name = "failover",
        description = "Measures election time and write downtime after a leader failure, and follower catch-up time.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench failover --times 20")
public final class FailoverBenchmark extends ClusterBenchmark {
    private static final int NODES = 3;
    private static final int DIMENSION = 16;
    private static final String COLLECTION = "failover";
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Settling time after the preferred leader regains its group, which happens two seconds after it rejoins. */
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    @Option(names = "--times", description = "Repetitions of each leader fault: kill, isolate and pause.")
    private int repetitions = 30;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "Data groups, or 0 for one per node. From 32, they hibernate.")
    private int groups;

    @Option(names = "--idle-seconds", description = "Time without writes before each leader fault.")
    private double idleSeconds;

    @Option(names = "--entries", description = "Number of entries written while a node is down.")
    private int entries = 100_000;

    @Option(names = "--partitions", description = "Number of two-second network partitions.")
    private int partitions = 10;

    private final RandomGenerator random = new SplittableRandom(1);
    private FaultyCluster cluster;
    private GrapeClient client;
    private ClusterMonitor monitor;

    private enum LeaderFault {
        KILLED,
        ISOLATED,
        PAUSED
    }

    private record Trial(double injectionMs, double electionMs, double writeGapMs, long failedWrites) {}

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--times", 1, "--entries", 500, "--partitions", 1);
    }

    @Override
    protected void measure(Path home) throws IOException {
        try (FaultyCluster faults = start(home.resolve("leaders"), groups);
                BenchCluster nodes = new BenchCluster(faults.processes())) {
            cluster = faults;
            client = nodes.client();
            monitor = new ClusterMonitor(nodes.processes(), client);
            publish(measureFailover(), "failover");
        }
        try (FaultyCluster faults = start(home.resolve("catch-up"), 0);
                BenchCluster nodes = new BenchCluster(faults.processes())) {
            publish(new CatchUpBenchmark(faults, nodes).measure(entries, partitions), "catch-up");
        }
    }

    private static FaultyCluster start(Path directory, int dataGroups) throws IOException {
        return FaultyCluster.start(directory, NODES, FaultyCluster.Options.defaults(List.of(), dataGroups));
    }

    private Report measureFailover() throws IOException {
        CollectionInfo collection =
                client.createCollection(COLLECTION, DIMENSION, Metric.EUCLIDEAN).info();
        Report report = new Report("Leader failover")
                .metadata("nodes", NODES + " processes on this machine, policy force, default timeouts")
                .metadata("groups", client.groupIds().size() + ", idle for " + idleSeconds + " s before each loss")
                .metadata("election", "time from the fault until another node reports leadership in a higher term")
                .metadata(
                        "write gap", "longest time between two acknowledged writes of one client with default settings")
                .metadata(
                        "fault injection",
                        "for a kill, time until the process exits; the OS closes its port slightly earlier")
                .metadata("isolated", "all Raft messages are dropped; clients can still reach the node");
        for (LeaderFault fault : LeaderFault.values()) {
            String name = "leader " + fault.name().toLowerCase(Locale.ROOT);
            List<Trial> trials = new ArrayList<>();
            for (int i = 0; i < repetitions; i++) {
                int groupId = client.groupIds().get(i % client.groupIds().size());
                Trial trial = runTrial(fault, groupId, findPointInGroup(collection, groupId));
                progress("%s: election %.0f ms, write gap %.0f ms", name, trial.electionMs(), trial.writeGapMs());
                trials.add(trial);
                recover();
            }
            double failedWrites =
                    trials.stream().mapToDouble(Trial::failedWrites).sum();
            report.row(name)
                    .info("times", 0, repetitions)
                    .lower("election, p50 ms", 0, quantile(trials, Trial::electionMs, 0.5))
                    .lower("election, max ms", 0, quantile(trials, Trial::electionMs, 1))
                    .lower("write gap, p50 ms", 0, quantile(trials, Trial::writeGapMs, 0.5))
                    .lower("write gap, max ms", 0, quantile(trials, Trial::writeGapMs, 1))
                    .lower("writes given up", 0, failedWrites)
                    .info("fault injection, p50 ms", 0, quantile(trials, Trial::injectionMs, 0.5));
        }
        return report;
    }

    private static double quantile(List<Trial> trials, ToDoubleFunction<Trial> value, double quantile) {
        double[] sorted = trials.stream().mapToDouble(value).sorted().toArray();
        return sorted[(int) Math.round(quantile * (sorted.length - 1))];
    }

    private Trial runTrial(LeaderFault fault, int groupId, long pointId) throws IOException {
        ClientConfig defaults = cluster.processes().clientConfig().build();
        try (GrapeClient application = GrapeClient.connect(defaults);
                SteadyWriter writer =
                        new SteadyWriter(new BenchCollection(application.collection(COLLECTION)), pointId)) {
            writer.awaitWrites(100);
            NodeStatus leader = findLeader(groupId).orElseThrow();
            if (idleSeconds > 0) {
                writer.pause();
                BenchCluster.pause(idleSeconds);
            }
            // Randomize the fault's timing within the heartbeat interval.
            BenchCluster.pause(random.nextDouble(0.1));
            writer.resetMaxGap();
            long startNs = System.nanoTime();
            inject(fault, leader.nodeId());
            writer.resume();
            double injectionMs = (System.nanoTime() - startNs) / 1e6;
            double electionMs = awaitNewLeaderNs(groupId, leader, startNs) / 1e6;
            writer.awaitWrites(50);
            return new Trial(injectionMs, electionMs, writer.maxGapNs() / 1e6, writer.finish());
        }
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
