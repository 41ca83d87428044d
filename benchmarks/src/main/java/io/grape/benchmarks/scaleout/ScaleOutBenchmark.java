package io.grape.benchmarks.scaleout;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.query.Hit;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Scales a cluster from three nodes to five and back under search and write load, killing one node during each
 * transition.
 *
 * <p>This exercises replica moves, group creation and retirement, and shard migration. At the end, the benchmark
 * verifies that every acknowledged point is present.
 */
@Command(
        name = "scale-out",
        description = "Measures latency and transfer rates while scaling from three nodes to five and back.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench scale-out --points 60000 --searches 100")
public final class ScaleOutBenchmark extends ClusterBenchmark {
    private static final int INITIAL_NODES = 3;
    private static final int ADDED_NODES = 2;
    private static final int REPLICAS = 3;
    private static final int DIMENSION = 100;
    private static final int READ_BATCH_SIZE = 500;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Option(names = "--points", description = "Number of points to preload.")
    private int points = 60_000;

    @Option(names = "--searches", description = "Searches per second.")
    private int searchesPerSecond = 100;

    @Option(names = "--writes", description = "Writes per second.")
    private int writesPerSecond = 100;

    @Option(names = "--seconds", description = "Duration of each steady-state phase.")
    private double seconds = 20;

    @Option(names = "--shards", description = "Number of shards; two fifths migrate in each direction.")
    private int shards = 1024;

    private final Report clientReport = new Report("Scaling from 3 nodes to 5 and back: client throughput and latency");
    private final Report transferReport = new Report("Scaling from 3 nodes to 5 and back: data transferred");
    private final Set<Long> acknowledgedIds = ConcurrentHashMap.newKeySet();
    private BenchCluster cluster;
    private GrapeClient adminClient;
    private TransferMonitor transfers;
    private Load searches;
    private Load writes;
    private Phase baseline;

    /** The client's results during one phase. */
    private record Phase(Outcome searches, Outcome writes) {
        Phase plus(Phase next) {
            return new Phase(searches.plus(next.searches), writes.plus(next.writes));
        }
    }

    /** An administrative operation that runs concurrently with the client's workload. */
    private interface Action {
        void run() throws IOException;
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--points", 500, "--shards", 16, "--searches", 10, "--writes", 10, "--seconds", 0.5);
    }

    @Override
    protected void measure(Path home) throws IOException {
        // The benchmark starts each rebalance itself, to time it.
        try (BenchCluster started = BenchCluster.ofNodes(INITIAL_NODES)
                .set("replicas", REPLICAS)
                .set("shards", shards)
                .yaml("rebalance: {automatic: false}")
                .start(home)) {
            cluster = started;
            BenchCollection collection = cluster.createCollection("points", DIMENSION, Metric.EUCLIDEAN);
            collection.load(points, collection::randomVector);
            cluster.awaitIndexed();
            adminClient = cluster.connect(config -> config);
            transfers = new TransferMonitor(cluster);
            searches = collection.searches(searchesPerSecond);
            writes = Load.open(writesPerSecond, number -> {
                long id = points + number;
                return collection.write(id, id).thenRun(() -> acknowledgedIds.add(id));
            });
            runPhases();
            verifyNoDataLoss(collection.api());
        }
        clientReport
                .metadata("nodes", "processes on this machine, sync policy force, " + REPLICAS + " replicas per group")
                .metadata("shards", Integer.toString(shards))
                .metadata("points", points + " preloaded random vectors, " + DIMENSION + " dimensions, Euclidean")
                .metadata(
                        "users",
                        "open loop, latency from the scheduled time; linearizable searches, k 10; single-point writes");
        publish(clientReport, "scale-out");
        publish(transferReport, "scale-out-moved");
    }

    private void runPhases() throws IOException {
        transfers.poll();
        during(() -> BenchCluster.pause(seconds / 2)); // warm-up
        baseline = during(() -> BenchCluster.pause(seconds));
        addClientRow("before", baseline);
        Phase growth = step("nodes 4 and 5 join", this::addNodes)
                .plus(step("node 2 killed during replica moves", this::restartNode2))
                .plus(step("shard rebalance", this::rebalance));
        addClientRow("3 to 5 nodes, total", growth);
        addClientRow("5 nodes", during(() -> BenchCluster.pause(seconds)));
        Phase reduction = step("nodes 4 and 5 are drained", this::drain)
                .plus(step("node 1 killed during drain", this::restartNode1))
                .plus(step("nodes 4 and 5 leave", this::removeNodes))
                .plus(step("shards migrate off retired groups", this::awaitGroupRetirement));
        addClientRow("5 to 3 nodes, total", reduction);
        addClientRow("after", during(() -> BenchCluster.pause(seconds)));
    }

    private Phase during(Action action) throws IOException {
        try (var searching = searches.start();
                var writing = writes.start()) {
            action.run();
            return new Phase(searching.finish(), writing.finish());
        }
    }

    private Phase step(String name, Action action) throws IOException {
        progress("Phase: %s", name);
        Phase phase = during(() -> {
            long startNs = System.nanoTime();
            action.run();
            // Scraping a cold JVM can take seconds. Do it while the workload runs, so that no time goes unmeasured.
            addTransferRow(name, (System.nanoTime() - startNs) / 1e9);
        });
        addClientRow(name, phase);
        return phase;
    }

    private void addTransferRow(String name, double elapsedSeconds) {
        TransferMonitor.TransferStats stats = transfers.poll();
        transferReport
                .row(name)
                .info("MiB", 1, stats.bytes() / ProcStat.MIB)
                .higher("MiB/s", 1, stats.bytes() / ProcStat.MIB / elapsedSeconds)
                .higher("points/s", 0, stats.bytes() / (Float.BYTES * DIMENSION) / elapsedSeconds)
                .lower("seconds", 1, elapsedSeconds)
                .info("shards sealed", 0, (double) stats.sealedNs().getTotalCount())
                .lower("sealed p50 ms", 1, stats.sealedMillis(50))
                .lower("sealed p99 ms", 1, stats.sealedMillis(99));
    }

    private void addNodes() throws IOException {
        for (int joined = 0; joined < ADDED_NODES; joined++) {
            int node = cluster.processes().addJoiningNode();
            adminClient.admin().addNode(node, cluster.processes().endpoint(node));
            cluster.processes().start(node);
        }
        await(
                "node 4 to receive its first replica",
                placement -> !placement.groupsOf(INITIAL_NODES + 1).isEmpty());
    }

    private void restartNode2() throws IOException {
        killAndRestart(2);
        await(
                "the placement of five groups to converge",
                placement -> countServingGroups(placement) == INITIAL_NODES + ADDED_NODES && placement.isSettled());
    }

    private void rebalance() {
        adminClient.shards().run();
        Await.until("the shard rebalance to finish", TIMEOUT, () -> isRebalanceDone());
    }

    private void drain() {
        int last = INITIAL_NODES + ADDED_NODES;
        for (int node = last; node > INITIAL_NODES; node--) {
            adminClient.admin().drain(node);
        }
        await(
                "the first replica to move off node 5",
                placement -> placement.groupsOf(last).size() < REPLICAS);
    }

    private void restartNode1() throws IOException {
        int last = INITIAL_NODES + ADDED_NODES;
        killAndRestart(1);
        await(
                "nodes 4 and 5 to be drained",
                placement -> placement.groupsOf(last).isEmpty()
                        && placement.groupsOf(last - 1).isEmpty()
                        && placement.isSettled());
    }

    private void removeNodes() {
        for (int node = INITIAL_NODES + ADDED_NODES; node > INITIAL_NODES; node--) {
            int nodeId = node;
            adminClient.admin().removeNode(nodeId);
            await("node " + nodeId + " to be removed", placement -> !placement.hasNode(nodeId));
            cluster.processes().stop(nodeId, Duration.ofSeconds(30));
        }
    }

    /** Waits until the groups created for the added nodes own no shards. */
    private void awaitGroupRetirement() {
        Await.until(
                "all shards to migrate back to three groups",
                TIMEOUT,
                () -> isRebalanceDone() && countOwningGroups() == INITIAL_NODES);
    }

    private long countOwningGroups() {
        ShardTable table = adminClient.shards().table();
        return IntStream.range(0, table.shardCount())
                .map(table::groupOf)
                .distinct()
                .count();
    }

    private void killAndRestart(int node) throws IOException {
        progress("Killing node %d", node);
        cluster.processes().kill(node);
        cluster.processes().start(node);
    }

    private static long countServingGroups(ReplicaPlacement placement) {
        return placement.groups().stream()
                .filter(group -> group.phase() == ReplicaPlacement.Phase.SERVING)
                .count();
    }

    private boolean isRebalanceDone() {
        // Poll slowly, because each status request adds load on the metadata group leader.
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        try {
            return !adminClient.shards().rebalance().isRunning();
        } catch (GrapeException ex) {
            return false;
        }
    }

    private void await(String description, Predicate<ReplicaPlacement> condition) {
        Await.until(description, TIMEOUT, () -> {
            try {
                return condition.test(adminClient.admin().placement());
            } catch (GrapeException ex) {
                return false;
            }
        });
    }

    private void addClientRow(String name, Phase phase) {
        Outcome searched = phase.searches();
        Outcome written = phase.writes();
        double searchSlowdown = searched.percentileMs(99) / baseline.searches().percentileMs(99);
        double writeSlowdown = written.percentileMs(99) / baseline.writes().percentileMs(99);
        clientReport
                .row(name)
                .higher("searches/s", 0, searched.responsesPerSecond())
                .lower("search p50 ms", 2, searched.percentileMs(50))
                .lower("search p99 ms", 2, searched.percentileMs(99))
                .lower("p99 / before", 2, searchSlowdown)
                .lower("searches not answered", 0, (double) searched.failed())
                .higher("writes/s", 0, written.responsesPerSecond())
                .lower("write p50 ms", 2, written.percentileMs(50))
                .lower("write p99 ms", 2, written.percentileMs(99))
                .lower("write p99 / before", 2, writeSlowdown)
                .lower("writes not acknowledged", 0, (double) written.failed())
                .lower("seconds", 1, searched.seconds())
                .info("CPU steal %", 1, searched.stealPercent());
        String failure = searched.plus(written).failure();
        if (!failure.isEmpty()) {
            clientReport.metadata("first failure, " + name, failure);
        }
    }

    private void verifyNoDataLoss(CollectionClient collection) {
        Set<Long> missing = new HashSet<>(acknowledgedIds);
        LongStream.range(0, points).forEach(missing::add);
        int acknowledged = missing.size();
        long stored = 0;
        for (Hit hit : collection.scrollAll(ScrollRequest.all().limit(READ_BATCH_SIZE))) {
            missing.remove(hit.id().number());
            stored++;
        }
        clientReport.metadata("acknowledged writes lost", missing.size() + " of " + acknowledged);
        clientReport.metadata("final point count", stored + ", which may include unacknowledged writes");
        if (!missing.isEmpty()) {
            throw new GrapeException(ErrorCode.DATA_CORRUPT, missing.size() + " acknowledged writes were lost");
        }
    }
}
