package io.grape.benchmarks.failover;

import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import io.grape.benchmarks.cluster.Background;
import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.ClosedLoop;
import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.cluster.OpenLoop;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.cluster.Scrape;
import io.grape.benchmarks.report.Machine;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.cli.demo.ClusterWatch;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.NodeStatus;
import io.grape.client.PointBatch;
import io.grape.codecs.sbe.Metric;
import java.io.IOException;
import java.io.PrintWriter;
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

/**
 * Measures how long a node takes to catch up after a restart, after a two-second partition, and after joining with an
 * empty disk. The cluster keeps accepting writes during catch-up.
 */
public final class CatchUpBenchmark {
    private static final int NODES = 3;

    private static final int DIMENSION = 100;
    private static final int WINDOW = 128;
    private static final int BACKGROUND_RATE = 200;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final double PARTITION_SECONDS = 2;
    private static final List<Column> COLUMNS = List.of(
            Column.lower("seconds", 2),
            Column.lower("first response, s", 2),
            new Column("entries missed", 0),
            Column.higher("entries/s", 0),
            new Column("snapshots", 0),
            new Column("background writes/s", 0));

    private final ChaosCluster cluster;
    private final GrapeClient client;
    private final ClusterWatch watch;
    private final CollectionInfo collection;
    private final PointBatch batch = new PointBatch(DIMENSION);
    private final float[] vector = new float[DIMENSION];
    private long written;

    /**
     * Benchmark parameters.
     *
     * @param entries number of entries written while the node is down
     * @param partitions number of two-second partitions
     */
    public record Settings(int entries, int partitions) {}

    private CatchUpBenchmark(ChaosCluster cluster, GrapeClient client) {
        this.cluster = cluster;
        this.client = client;
        this.watch = new ClusterWatch(cluster.processes(), client);
        this.collection = client.createCollection("catch-up", DIMENSION, Metric.EUCLIDEAN);
    }

    /**
     * Runs the benchmark.
     *
     * @param directory temporary directory on the disk under test; deleted afterwards
     * @throws IOException if a process fails unexpectedly
     */
    public static Report run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path home = Directories.fresh(directory.toAbsolutePath());
        try (ChaosCluster cluster =
                ChaosCluster.start(home, NODES, ChaosCluster.Build.shipped(BenchCluster.DEFAULT_HEAP, 0))) {
            try (GrapeClient client =
                    ClusterWatch.connect(cluster.processes(), BenchCluster.PATIENCE, BenchCluster.PATIENCE)) {
                return new CatchUpBenchmark(cluster, client).measure(home, settings, progress);
            }
        } finally {
            Directories.remove(home);
        }
    }

    private Report measure(Path home, Settings settings, PrintWriter progress) throws IOException {
        Report report = new Report("Follower catch-up", COLUMNS)
                .facts(Machine.describe(home))
                .fact("nodes", NODES + " processes on this machine, policy force, default timeouts and checkpoints")
                .fact("entries", "one " + DIMENSION + "-dimensional point each, spread across all groups")
                .fact("background load", BACKGROUND_RATE + " background writes/s")
                .fact(
                        "seconds",
                        "time from process start, or the end of the partition, until the node has applied" + " all entries committed at that point");
        fill(Math.max(1, settings.entries() / 10));
        watch.awaitSameState(BenchCluster.PATIENCE);
        report.row("missed " + settings.entries() + " entries while down", afterDown(settings.entries()));
        progress.println("Finished catch-up after " + settings.entries() + " missed entries");
        progress.flush();
        List<double[]> partitions = new ArrayList<>();
        for (int i = 0; i < settings.partitions(); i++) {
            partitions.add(afterPartition(1 + i % NODES));
        }
        report.rounds("isolated for 2 s", partitions);
        progress.println("Finished catch-up after partitions");
        progress.flush();
        report.row("a new node, empty disk", onAnEmptyDisk());
        return report;
    }

    private void fill(int entries) {
        long end = written + entries;
        ClosedLoop loop = new ClosedLoop(WINDOW, number -> write());
        while (written < end) {
            loop.run(0.25);
        }
    }

    private CompletableFuture<?> write() {
        vector[0] = ++written;
        batch.clear();
        return client.upsertAsync(collection, batch.add(written, vector));
    }

    private double[] afterDown(int entries) throws IOException {
        int node = NODES;
        cluster.processes().kill(node);
        long before = committed(node);
        fill(entries);
        double snapshots = 0;
        long beginNs = System.nanoTime();
        Map<Integer, Long> wanted = commits(node);
        cluster.start(node);
        return caughtUp(node, wanted, beginNs, sum(wanted) - before, snapshots);
    }

    private double[] afterPartition(int node) throws IOException {
        cluster.cutFrom(node, true, true);
        long before = committed(0);
        double snapshots = Scrape.of(cluster.processes().endpoint(node)).sum("grape_snapshots_installed_total");
        new OpenLoop(BACKGROUND_RATE, number -> write()).run(PARTITION_SECONDS);
        Map<Integer, Long> wanted = commits(0);
        cluster.heal();
        double[] figures = caughtUp(node, wanted, System.nanoTime(), sum(wanted) - before, snapshots);
        watch.awaitSameState(BenchCluster.PATIENCE);
        return figures;
    }

    /** A wiped node cannot rejoin under its old id, so this removes it and adds a new node. */
    private double[] onAnEmptyDisk() throws IOException {
        int gone = NODES;
        cluster.processes().kill(gone);
        cluster.processes().retire(gone);
        client.admin().forceRemoveNode(gone);
        int node = cluster.addGuest();
        client.admin().addNode(node, cluster.processes().endpoint(node));
        Map<Integer, Long> wanted = commits(gone);
        long beginNs = System.nanoTime();
        cluster.start(node);
        Await.until("the new node to appear in the member list", BenchCluster.PATIENCE, () -> {
            cluster.processes().requireRunning();
            return client.memberIds().contains(node);
        });
        return caughtUp(node, wanted, beginNs, sum(wanted), 0);
    }

    /** Background writes use a separate thread, because polling blocks while the node is unresponsive. */
    private double[] caughtUp(int node, Map<Integer, Long> wanted, long beginNs, long missed, double snapshots)
            throws IOException {
        AtomicReference<Outcome> written = new AtomicReference<>(Outcome.NONE);
        OpenLoop writes = new OpenLoop(BACKGROUND_RATE, number -> write());
        double[] answersAfter = {Double.NaN};
        double seconds;
        try (Background _ = Background.run("writes", ended -> written.set(writes.until(ended::isEnded)))) {
            while (!hasApplied(node, wanted, beginNs, answersAfter)) {
                if (System.nanoTime() - beginNs > BenchCluster.PATIENCE.toNanos()) {
                    throw new IllegalStateException("node " + node + " did not catch up in " + BenchCluster.PATIENCE);
                }
                LockSupport.parkNanos(LOOK_NS);
            }
            seconds = (System.nanoTime() - beginNs) / 1e9;
        }
        double installed =
                Scrape.of(cluster.processes().endpoint(node)).sum("grape_snapshots_installed_total") - snapshots;
        return new double[] {
            seconds,
            answersAfter[0],
            missed,
            missed / seconds,
            installed,
            written.get().perSecond()
        };
    }

    private boolean hasApplied(int node, Map<Integer, Long> wanted, long beginNs, double[] answersAfter) {
        boolean all = true;
        for (Map.Entry<Integer, Long> group : wanted.entrySet()) {
            Optional<NodeStatus> status = watch.status(node, group.getKey());
            if (status.isPresent() && Double.isNaN(answersAfter[0])) {
                answersAfter[0] = (System.nanoTime() - beginNs) / 1e9;
            }
            all = all
                    && status.filter(known -> known.appliedIndex() >= group.getValue())
                            .isPresent();
        }
        return all;
    }

    private static long sum(Map<Integer, Long> indexes) {
        return indexes.values().stream().mapToLong(Long::longValue).sum();
    }

    private long committed(int without) {
        return sum(commits(without));
    }

    /** Returns each group's highest commit index among the responding nodes other than {@code without}. */
    private Map<Integer, Long> commits(int without) {
        Map<Integer, Long> commits = new HashMap<>();
        for (int groupId : client.groupIds()) {
            for (int node = 1; node <= NODES; node++) {
                if (node != without) {
                    watch.status(node, groupId)
                            .ifPresent(status -> commits.merge(status.groupId(), status.commitIndex(), Math::max));
                }
            }
        }
        return commits;
    }
}
