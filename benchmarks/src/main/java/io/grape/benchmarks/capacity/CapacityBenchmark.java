package io.grape.benchmarks.capacity;

import io.grape.benchmarks.cluster.BenchCluster;
import io.grape.benchmarks.cluster.Scrape;
import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionInfo;
import io.grape.client.Consistency;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.client.SearchHit;
import io.grape.client.SearchOptions;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.Jcmd;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Loads one node with default settings and reports the disk, memory and CPU time per point. Then measures searches with
 * a warm page cache, after a restart with a cold one, and with only the full vectors evicted. Requires Linux.
 *
 * <p>Mapped pages cannot be evicted without privileges, so each eviction involves a restart.
 */
public final class CapacityBenchmark {
    private static final int NODE = 1;
    private static final int K = 10;
    private static final String COLLECTION = "points";
    private static final int BATCH_BYTES = 256 << 10;
    private static final int BATCHES_IN_FLIGHT = 16;
    private static final int WARM_UP_SEARCHES_PER_QUERY = 50;
    private static final long PROGRESS_POINTS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofHours(24);
    private static final double MIB = 1 << 20;

    private final Settings settings;
    private final BenchCluster cluster;
    private final Path data;
    private final PrintWriter progress;
    private final LatentVectors vectors;
    private final List<Set<SearchHit>> truths = new ArrayList<>();
    private long points;

    private final Report time = new Report(
            "Capacity: time from the first write",
            List.of(
                    Column.lowerIsBetter("seconds", 1),
                    Column.higherIsBetter("points/s", 0),
                    Column.lowerIsBetter("CPU us/point", 1),
                    new Column("cores used", 2)));
    private final Report space = new Report(
            "Capacity: space",
            List.of(
                    Column.lowerIsBetter("MiB", 1),
                    Column.lowerIsBetter("bytes/point", 1),
                    new Column("vs. raw vectors", 3)));
    private final Report searches = new Report(
            "Capacity: searches, one at a time",
            List.of(
                    Column.higherIsBetter("recall@10", 3),
                    Column.lowerIsBetter("p50 ms", 2),
                    Column.lowerIsBetter("max ms", 2),
                    Column.lowerIsBetter("major faults/query", 1),
                    Column.lowerIsBetter("KiB read/query", 1)));

    /**
     * Benchmark parameters. Loading ends at the first limit that is reached.
     *
     * @param rows maximum number of points
     * @param minutes maximum duration of the writes, which indexing then paces; infinite for a bulk load
     * @param minFreeBytes disk space to leave free
     * @param dimension number of vector dimensions
     * @param queries number of measured searches in each state
     */
    public record Settings(long rows, double minutes, long minFreeBytes, int dimension, int queries) {}

    private CapacityBenchmark(Settings settings, BenchCluster cluster, PrintWriter progress) {
        this.settings = settings;
        this.cluster = cluster;
        this.data = cluster.processes().dataDirectory(NODE);
        this.progress = progress;
        this.vectors = new LatentVectors(settings.dimension());
    }

    /** Runs the benchmark in a subdirectory that it deletes afterwards, and returns three reports. */
    public static List<Report> run(Path directory, Settings settings, PrintWriter progress) throws IOException {
        Path home = directory.resolve("nodes");
        try (BenchCluster cluster = BenchCluster.start(
                home, new BenchCluster.Config(1, 0, 0, 0, "force", BenchCluster.DEFAULT_JVM_OPTIONS, ""))) {
            return new CapacityBenchmark(settings, cluster, progress).measure(home.resolve("node-1/node.yaml"));
        } finally {
            Directories.deleteRecursively(home);
        }
    }

    private List<Report> measure(Path nodeConfig) throws IOException {
        try (GrapeClient client = cluster.connect()) {
            cluster.createCollection(client, COLLECTION, settings.dimension(), Metric.COSINE);
        }
        cluster.awaitWarmUp();
        long emptyHeapBytes = collectGarbage();
        NodeUsage empty = usage();
        load();
        findTruths();
        search("warm", true);
        addSpace("heap after GC, above an empty node", collectGarbage() - emptyHeapBytes);
        addSpace("resident, whole process", cluster.usage().residentBytes());

        cluster.processes().stop(NODE, TIMEOUT);
        addSpace("disk, data directory", diskBytes(data));
        addSpace("disk, collection", diskBytes(data.resolve("collections")));
        evict(_ -> true);
        searches.metadata("ready after a cold restart", String.format(Locale.ROOT, "%.1f s", restart()));
        search("cold restart", false);

        restartWithoutVectors(nodeConfig);
        search("vectors on disk", true);
        collectGarbage();
        NodeUsage evicted = usage();
        long nativeBytes = evicted.nativeBytes() - empty.nativeBytes();
        addSpace("vectors evicted: graph, codes and rows", evicted.indexBytes());
        addSpace("vectors evicted: native memory, above an empty node", nativeBytes);
        addSpace("must stay resident (sum of these two)", evicted.indexBytes() + nativeBytes);
        addSpace("vectors evicted: vectors resident afterwards", evicted.vectorBytes());
        searches.metadata("paging", "of the whole process; after a cold restart it includes checkpoint verification");
        List<Report> reports = List.of(time, space, searches);
        for (Report report : reports) {
            report.metadata(MachineInfo.describe(data))
                    .metadata("points", points + " of latent-" + settings.dimension() + ", cosine, no payload");
        }
        return reports;
    }

    private GrapeClient connect() {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(cluster.processes().endpoints())
                .connectTimeout(BenchCluster.TIMEOUT)
                .requestTimeout(BenchCluster.TIMEOUT)
                .bulkLoad(Double.isInfinite(settings.minutes()))
                .build());
    }

    private void load() throws IOException {
        try (GrapeClient client = connect()) {
            CollectionInfo collection = client.collection(COLLECTION);
            float[] vector = new float[settings.dimension()];
            int batchPoints = Math.clamp(BATCH_BYTES / Float.BYTES / vector.length, 1, client.maxBatchPoints());
            PointBatch batch = new PointBatch(vector.length);
            Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
            double startCpuSeconds = cluster.usage().cpuSeconds();
            long startNs = System.nanoTime();
            while (mayLoadMore(startNs)) {
                batch.clear();
                while (batch.size() < batchPoints && points < settings.rows()) {
                    vectors.read(points, vector);
                    batch.add(points++, vector);
                }
                inFlight.add(client.upsertAsync(collection, batch));
                if (inFlight.size() == BATCHES_IN_FLIGHT) {
                    inFlight.remove().join();
                }
                if (points % PROGRESS_POINTS < batch.size()) {
                    printProgress("sent", startNs);
                }
            }
            if (points < K) {
                throw new IOException("a limit was reached after " + points + " points, but " + K
                        + " are needed; check --rows, --minutes and --min-free-gib");
            }
            inFlight.forEach(CompletableFuture::join);
            addTime("written", startNs, System.nanoTime(), startCpuSeconds);
            addTime("indexed", startNs, cluster.awaitIndexed(TIMEOUT), startCpuSeconds);
        }
    }

    private boolean mayLoadMore(long startNs) {
        // In a bulk load, nearly all of the graph is still to be written.
        long graphBytes = Double.isInfinite(settings.minutes()) ? points * (settings.dimension() + 256L) : 0;
        if (data.toFile().getUsableSpace() - graphBytes < settings.minFreeBytes()) {
            time.metadata("loading ended early", "the disk reached --min-free-gib");
            return false;
        }
        return points < settings.rows() && (System.nanoTime() - startNs) / 60e9 < settings.minutes();
    }

    private void printProgress(String state, long startNs) {
        progress.printf(
                Locale.ROOT, "%,d points %s after %.0f s%n", points, state, (System.nanoTime() - startNs) / 1e9);
        progress.flush();
    }

    private void addTime(String state, long startNs, long endNs, double startCpuSeconds) throws IOException {
        double seconds = (endNs - startNs) / 1e9;
        double cpuSeconds = cluster.usage().cpuSeconds() - startCpuSeconds;
        time.addRow(state, seconds, points / seconds, 1e6 * cpuSeconds / points, cpuSeconds / seconds);
        printProgress(state, startNs);
    }

    private void addSpace(String name, long bytes) {
        double perPoint = (double) bytes / points;
        space.addRow(name, bytes / MIB, perPoint, perPoint / Float.BYTES / settings.dimension());
    }

    private float[] query(int number) {
        float[] query = new float[settings.dimension()];
        vectors.read(-1L - number, query);
        return query;
    }

    private void findTruths() {
        try (GrapeClient client = connect()) {
            CollectionInfo collection = client.collection(COLLECTION);
            for (int i = 0; i < settings.queries(); i++) {
                truths.add(
                        Set.copyOf(client.search(collection, query(i), K, Consistency.LINEARIZABLE, SearchOptions.EXACT)
                                .hits()));
            }
        }
    }

    private void search(String state, boolean warmsUpCode) throws IOException {
        int count = settings.queries();
        try (GrapeClient client = connect()) {
            CollectionInfo collection = client.collection(COLLECTION);
            // Repeating a few other queries compiles the code without loading the measured queries' vectors.
            for (int i = 0; warmsUpCode && i < WARM_UP_SEARCHES_PER_QUERY * count; i++) {
                client.search(collection, query(count + i % (1 + count / K)), K, Consistency.LINEARIZABLE);
            }
            NodeUsage before = usage();
            double[] millis = new double[count];
            double found = 0;
            for (int i = 0; i < count; i++) {
                float[] query = query(i);
                long startNs = System.nanoTime();
                List<SearchHit> hits = client.search(collection, query, K, Consistency.LINEARIZABLE)
                        .hits();
                millis[i] = (System.nanoTime() - startNs) / 1e6;
                found += (double) hits.stream().filter(truths.get(i)::contains).count();
            }
            NodeUsage after = usage();
            searches.addRow(
                    state,
                    found / count / K,
                    Report.median(millis),
                    Arrays.stream(millis).max().orElseThrow(),
                    (double) (after.majorFaults() - before.majorFaults()) / count,
                    (after.readBytes() - before.readBytes()) / 1024.0 / count);
        }
    }

    /** Starts the stopped node, and returns the seconds until it is ready. */
    private double restart() throws IOException {
        long startNs = System.nanoTime();
        cluster.processes().start(NODE);
        Await.until("readiness", TIMEOUT, () -> {
            cluster.processes().requireRunning();
            try {
                return cluster.scrape(NODE).sum("grape_ready") > 0;
            } catch (IOException notListeningYet) {
                return false;
            }
        });
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Leaves the node running without its vectors in memory, and without background tasks that would read them. */
    private void restartWithoutVectors(Path nodeConfig) throws IOException {
        cluster.processes().stop(NODE, TIMEOUT);
        Files.writeString(nodeConfig, "scrub: { mib-per-s: 0 }\n", StandardOpenOption.APPEND);
        evict(NodeUsage::isVectorFile);
        Files.delete(cluster.processes().log(NODE));
        restart();
        Await.until("checkpoint verification", TIMEOUT, () -> {
            cluster.processes().requireRunning();
            return countLogged("Checkpoint verified") >= countLogged("Checkpoint loaded");
        });
        evict(NodeUsage::isVectorFile);
    }

    private long countLogged(String text) {
        return cluster.readLog(NODE).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    /** Drops the unmapped pages of files from the page cache. */
    private void evict(Predicate<String> isSelected) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (String file : files.filter(Files::isRegularFile)
                    .map(Path::toString)
                    .filter(isSelected)
                    .toList()) {
                Subprocess.run("dd", "if=" + file, "iflag=nocache", "count=0");
            }
        }
    }

    private static long diskBytes(Path directory) throws IOException {
        return Long.parseLong(Subprocess.run("du", "-sk", directory.toString()).split("\\s", 2)[0]) << 10;
    }

    /** Releases unused memory, and returns the bytes of heap that remain in use. */
    private long collectGarbage() throws IOException {
        Jcmd.run(cluster.processes().pid(NODE), "GC.run", "System.trim_native_heap");
        Scrape scrape = cluster.scrape(NODE);
        return Math.round(scrape.sum("jvm_memory_used_bytes", "area=\"heap\"")
                - scrape.sum("jvm_memory_pool_used_bytes", "Eden"));
    }

    private NodeUsage usage() throws IOException {
        return NodeUsage.of(cluster.processes().pid(NODE));
    }
}
