package io.grape.benchmarks.scaleout;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.BenchCluster.Config;
import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.scaleout.ClientWorkload.PhaseResult;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GetResult;
import io.grape.client.GrapeClient;
import io.grape.client.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardTable;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Scales a cluster from three nodes to five and back under search and write load, killing one node during each
 * transition.
 *
 * <p>This exercises replica moves, group creation and retirement, and shard migration. At the end, the benchmark
 * verifies that every acknowledged point is present.
 */
public final class ScaleOutBenchmark {
    private static final int INITIAL_NODES = 3;
    private static final int ADDED_NODES = 2;
    private static final int REPLICAS = 3;
    private static final int DIMENSION = 100;
    private static final int READ_BATCH_SIZE = 500;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final List<Column> COLUMNS = List.of(
            Column.higherIsBetter("searches/s", 0),
            Column.lowerIsBetter("search p50 ms", 2),
            Column.lowerIsBetter("search p99 ms", 2),
            Column.lowerIsBetter("p99 / before", 2),
            Column.lowerIsBetter("searches not answered", 0),
            Column.higherIsBetter("writes/s", 0),
            Column.lowerIsBetter("write p50 ms", 2),
            Column.lowerIsBetter("write p99 ms", 2),
            Column.lowerIsBetter("write p99 / before", 2),
            Column.lowerIsBetter("writes not acknowledged", 0),
            Column.lowerIsBetter("seconds", 1),
            new Column("CPU steal %", 1));
    private static final List<Column> TRANSFER_COLUMNS = List.of(
            new Column("MiB", 1),
            Column.higherIsBetter("MiB/s", 1),
            Column.higherIsBetter("points/s", 0),
            Column.lowerIsBetter("seconds", 1),
            new Column("shards sealed", 0),
            Column.lowerIsBetter("sealed p50 ms", 1),
            Column.lowerIsBetter("sealed p99 ms", 1));

    private final Settings settings;
    private final BenchCluster cluster;
    private final TransferMonitor transfers;
    private final PrintWriter progress;
    private final Report clientReport;
    private final Report transferReport;
    private @Nullable PhaseResult baseline;

    /**
     * Benchmark parameters.
     *
     * @param points number of preloaded points
     * @param shards number of shards; two fifths of them migrate in each direction
     * @param searchesPerSecond searches per second
     * @param writesPerSecond single-point writes per second
     * @param seconds duration of each steady-state phase
     */
    public record Settings(int points, int shards, int searchesPerSecond, int writesPerSecond, double seconds) {}

    private ScaleOutBenchmark(Settings settings, BenchCluster cluster, PrintWriter progress, Path workDir)
            throws IOException {
        this.settings = settings;
        this.cluster = cluster;
        this.transfers = new TransferMonitor(cluster);
        this.progress = progress;
        this.clientReport = new Report("Scaling from 3 nodes to 5 and back: client throughput and latency", COLUMNS)
                .metadata(MachineInfo.describe(workDir))
                .metadata("nodes", "processes on this machine, sync policy force, " + REPLICAS + " replicas per group")
                .metadata("shards", Integer.toString(settings.shards()))
                .metadata(
                        "points",
                        settings.points() + " preloaded random vectors, " + DIMENSION + " dimensions, Euclidean")
                .metadata(
                        "users",
                        "open loop, latency from the scheduled time; linearizable searches, k 10; single-point writes");
        this.transferReport = new Report("Scaling from 3 nodes to 5 and back: data transferred", TRANSFER_COLUMNS)
                .metadata(MachineInfo.describe(workDir));
    }

    /**
     * Runs the benchmark.
     *
     * @param directory working directory on the disk under test; deleted afterwards
     * @return the client latency report followed by the data transfer report
     * @throws IOException if a process fails
     */
    public static List<Report> run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path workDir = Directories.recreate(directory.toAbsolutePath());
        Config spec = Config.THREE_NODES
                .withReplicas(REPLICAS)
                .withShards(settings.shards())
                // The benchmark starts each run itself, to time it.
                .withYaml("rebalance: {automatic: false}\n");
        try (BenchCluster cluster = BenchCluster.start(workDir.resolve("nodes"), spec)) {
            ScaleOutBenchmark benchmark = new ScaleOutBenchmark(settings, cluster, progress, workDir);
            benchmark.measure();
            return List.of(benchmark.clientReport, benchmark.transferReport);
        } finally {
            Directories.deleteRecursively(workDir);
        }
    }

    private void printProgress(String line) {
        progress.println(line);
        progress.flush();
    }

    private void measure() throws IOException {
        try (GrapeClient client = cluster.connect(Duration.ofMinutes(1));
                GrapeClient adminClient = cluster.connect(Duration.ofMinutes(1))) {
            CollectionInfo collection = cluster.createCollection(client, "points", DIMENSION, Metric.EUCLIDEAN);
            ClientWorkload workload = new ClientWorkload(
                    client, collection, settings.points(), settings.searchesPerSecond(), settings.writesPerSecond());
            BenchCluster.load(client, collection, settings.points(), workload::vector);
            cluster.awaitIndexed(TIMEOUT); // indexing would slow down the baseline phase
            var _ = transfers.poll();
            printProgress("Points loaded; starting the baseline phase");
            runPhase(workload, settings.seconds() / 2); // warm-up
            addClientRow("before", runPhase(workload, settings.seconds()));
            resize(
                    "3 to 5 nodes",
                    workload,
                    adminClient,
                    List.of(
                            new Step("nodes 4 and 5 join", this::addNodes),
                            new Step("node 2 killed during replica moves", this::restartNode2),
                            new Step("shard rebalance", this::rebalance)));
            addClientRow("5 nodes", runPhase(workload, settings.seconds()));
            resize(
                    "5 to 3 nodes",
                    workload,
                    adminClient,
                    List.of(
                            new Step("nodes 4 and 5 are drained", this::drain),
                            new Step("node 1 killed during drain", this::restartNode1),
                            new Step("nodes 4 and 5 leave", this::removeNodes),
                            new Step("shards migrate off retired groups", this::awaitGroupRetirement)));
            addClientRow("after", runPhase(workload, settings.seconds()));
            verifyNoDataLoss(client, collection, workload);
        }
    }

    private static PhaseResult runPhase(ClientWorkload workload, double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        return workload.runUntil(() -> System.nanoTime() - endNs >= 0);
    }

    /** An admin operation that runs concurrently with the client workload. */
    private interface Action {
        void run(GrapeClient adminClient) throws IOException;
    }

    /** One step of a resize, reported as its own row. */
    private record Step(String name, Action action) {}

    private void resize(String name, ClientWorkload workload, GrapeClient adminClient, List<Step> steps)
            throws IOException {
        PhaseResult total = PhaseResult.EMPTY;
        for (Step step : steps) {
            PhaseResult phaseResult = runStep(step, workload, adminClient);
            addClientRow(step.name(), phaseResult);
            total = total.plus(phaseResult);
        }
        addClientRow(name + ", total", total);
    }

    private PhaseResult runStep(Step step, ClientWorkload workload, GrapeClient adminClient) throws IOException {
        printProgress("Phase: " + step.name());
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        long startNs = System.nanoTime();
                        step.action().run(adminClient);
                        double seconds = (System.nanoTime() - startNs) / 1e9;
                        // Scraping a cold JVM can take seconds. Do it while the workload runs, so that no time goes
                        // unmeasured.
                        addTransferRow(step.name(), transfers.poll(), seconds);
                    } catch (IOException | RuntimeException cause) {
                        failure.set(cause);
                    }
                },
                "operator");
        thread.start();
        PhaseResult phaseResult = workload.runUntil(() -> !thread.isAlive());
        Throwable cause = failure.get();
        if (cause != null) {
            throw new IOException("admin operation failed in step: " + step.name(), cause);
        }
        return phaseResult;
    }

    private void addTransferRow(String name, TransferMonitor.TransferStats stats, double seconds) {
        transferReport.addRow(
                name,
                stats.bytes() / (1 << 20),
                stats.bytes() / (1 << 20) / seconds,
                stats.bytes() / (Float.BYTES * DIMENSION) / seconds,
                seconds,
                (double) stats.sealedNs().getTotalCount(),
                stats.sealedMillis(50),
                stats.sealedMillis(99));
    }

    private void addNodes(GrapeClient adminClient) throws IOException {
        for (int joined = 0; joined < ADDED_NODES; joined++) {
            int node = cluster.processes().addJoiningNode();
            adminClient.admin().addNode(node, cluster.processes().endpoint(node));
            cluster.processes().start(node);
        }
        await(
                adminClient,
                "node 4 to receive its first replica",
                placement -> !placement.groupsOf(INITIAL_NODES + 1).isEmpty());
    }

    private void restartNode2(GrapeClient adminClient) throws IOException {
        killAndRestart(2);
        await(
                adminClient,
                "the placement of five groups to converge",
                placement -> countServingGroups(placement) == INITIAL_NODES + ADDED_NODES && placement.isSettled());
    }

    private void rebalance(GrapeClient adminClient) {
        adminClient.shards().run();
        Await.until("the shard rebalance to finish", TIMEOUT, () -> isRebalanceDone(adminClient));
    }

    private void drain(GrapeClient adminClient) {
        int last = INITIAL_NODES + ADDED_NODES;
        for (int node = last; node > INITIAL_NODES; node--) {
            adminClient.admin().drain(node);
        }
        await(
                adminClient,
                "the first replica to move off node 5",
                placement -> placement.groupsOf(last).size() < REPLICAS);
    }

    private void restartNode1(GrapeClient adminClient) throws IOException {
        int last = INITIAL_NODES + ADDED_NODES;
        killAndRestart(1);
        await(
                adminClient,
                "nodes 4 and 5 to be drained",
                placement -> placement.groupsOf(last).isEmpty()
                        && placement.groupsOf(last - 1).isEmpty()
                        && placement.isSettled());
    }

    private void removeNodes(GrapeClient adminClient) {
        for (int node = INITIAL_NODES + ADDED_NODES; node > INITIAL_NODES; node--) {
            int nodeId = node;
            adminClient.admin().removeNode(nodeId);
            await(adminClient, "node " + nodeId + " to be removed", placement -> !placement.hasNode(nodeId));
            cluster.processes().stop(nodeId, Duration.ofSeconds(30));
        }
    }

    /** Waits until the groups created for the added nodes own no shards. */
    private void awaitGroupRetirement(GrapeClient adminClient) {
        Await.until(
                "all shards to migrate back to three groups",
                TIMEOUT,
                () -> isRebalanceDone(adminClient) && countOwningGroups(adminClient) == INITIAL_NODES);
    }

    private static long countOwningGroups(GrapeClient adminClient) {
        ShardTable table = adminClient.shards().table();
        return IntStream.range(0, table.shardCount())
                .map(table::groupOf)
                .distinct()
                .count();
    }

    private void killAndRestart(int node) throws IOException {
        printProgress("Killing node " + node);
        cluster.processes().kill(node);
        cluster.processes().start(node);
    }

    private static long countServingGroups(ReplicaPlacement placement) {
        return placement.groups().stream()
                .filter(group -> group.phase() == ReplicaPlacement.Phase.SERVING)
                .count();
    }

    private static boolean isRebalanceDone(GrapeClient adminClient) {
        // Poll slowly, because each status request adds load on the metadata group leader.
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        try {
            return !adminClient.shards().rebalance().isRunning();
        } catch (GrapeException ex) {
            return false;
        }
    }

    private static void await(GrapeClient adminClient, String description, Predicate<ReplicaPlacement> condition) {
        Await.until(description, TIMEOUT, () -> {
            try {
                return condition.test(adminClient.admin().placement());
            } catch (GrapeException ex) {
                return false;
            }
        });
    }

    private void addClientRow(String name, PhaseResult phaseResult) {
        Outcome searches = phaseResult.searches();
        Outcome writes = phaseResult.writes();
        if (baseline == null) {
            baseline = phaseResult;
        }
        printProgress(String.format(
                Locale.ROOT,
                "%s: %.1f s, searches p50 %.0f p99 %.0f ms, writes p50 %.0f p99 %.0f ms",
                name,
                searches.seconds(),
                searches.percentileMs(50),
                searches.percentileMs(99),
                writes.percentileMs(50),
                writes.percentileMs(99)));
        clientReport.addRow(
                name,
                searches.responsesPerSecond(),
                searches.percentileMs(50),
                searches.percentileMs(99),
                searches.percentileMs(99) / baseline.searches().percentileMs(99),
                (double) searches.failed(),
                writes.responsesPerSecond(),
                writes.percentileMs(50),
                writes.percentileMs(99),
                writes.percentileMs(99) / baseline.writes().percentileMs(99),
                (double) writes.failed(),
                searches.seconds(),
                searches.stealPercent());
        for (Outcome result : List.of(searches, writes)) {
            if (!result.failure().isEmpty()) {
                clientReport.metadata("first failure, " + name, result.failure());
            }
        }
    }

    private void verifyNoDataLoss(GrapeClient client, CollectionInfo collection, ClientWorkload workload) {
        long[] ids = workload.acknowledgedIds();
        long missing = 0;
        for (int from = 0; from < ids.length; from += READ_BATCH_SIZE) {
            long[] batch = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + READ_BATCH_SIZE));
            GetResult response = client.get(collection, batch, true, Consistency.LINEARIZABLE);
            for (int i = 0; i < batch.length; i++) {
                missing += response.points().get(i).isPresent() ? 0 : 1;
            }
        }
        long points = client.on(collection).count(Consistency.LINEARIZABLE).points();
        clientReport.metadata("acknowledged writes lost", missing + " of " + ids.length);
        clientReport.metadata(
                "final point count",
                points + "; " + (settings.points() + ids.length)
                        + " acknowledged (unacknowledged writes may also be present)");
        if (missing > 0 || points < settings.points() + ids.length) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    missing + " acknowledged writes were lost; the collection has " + points + " points");
        }
    }
}
