package io.grape.benchmarks.capacity;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.cli.OptionRules;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionClient;
import io.grape.client.collection.QueryResult;
import io.grape.model.Point;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Loads one node with default settings and reports the disk, memory and CPU time per point. Then measures searches with
 * a warm page cache, after a restart with a cold one, and with only the full vectors evicted. Requires Linux.
 *
 * <p>Mapped pages cannot be evicted without privileges, so each eviction involves a restart.
 */
@Command(
        name = "capacity",
        description = "Measures disk, memory and CPU time per point, and searches with the full vectors evicted.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench capacity --dimension 96 --minutes 45")
public final class CapacityBenchmark extends ClusterBenchmark {
    private static final int NODE = 1;
    private static final String COLLECTION = "points";
    private static final int WARM_UP_SEARCHES_PER_QUERY = 50;
    private static final long PROGRESS_POINTS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofHours(24);

    @Option(names = "--rows", description = "Points to bulk-load.")
    private long rows = 100_000;

    @Option(names = "--minutes", description = "Instead of --rows, write for this long at the rate of indexing.")
    private double minutes;

    @Option(names = "--dimension", description = "Vector dimension.")
    private int dimension = 768;

    @Option(names = "--queries", description = "Searches per measurement.")
    private int queries = 100;

    @Option(names = "--min-free-gib", description = "Stop writing when only this much disk space would remain.")
    private long minFreeGib = 4;

    private final Report time = new Report("Capacity: time from the first write");
    private final Report space = new Report("Capacity: space");
    private final Report searches = new Report("Capacity: searches, one at a time");
    private final List<int[]> truths = new ArrayList<>();
    private BenchCluster cluster;
    private Path data;
    private LatentVectors vectors;
    private long points;

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--minutes", "--rows")
                .positive("--rows", "--minutes", "--dimension", "--queries")
                .notNegative("--min-free-gib");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--rows", 2_000L, "--minutes", 0.0, "--dimension", 20, "--queries", 5, "--min-free-gib", 0L);
    }

    @Override
    protected void measure(Path home) throws IOException {
        vectors = new LatentVectors(dimension);
        try (BenchCluster started = BenchCluster.ofNodes(1).start(home)) {
            cluster = started;
            data = cluster.processes().dataDirectory(NODE);
            measureNode();
        }
        searches.metadata("paging", "of the whole process; after a cold restart it includes checkpoint verification");
        String description = points + " of latent-" + dimension + ", cosine, payloads of about 35 bytes";
        publish(time.metadata("points", description), "capacity-0");
        publish(space.metadata("points", description), "capacity-1");
        publish(searches.metadata("points", description), "capacity-2");
    }

    private void measureNode() throws IOException {
        cluster.createCollection(COLLECTION, dimension, Metric.COSINE);
        cluster.disconnect();
        cluster.awaitQuiet();
        double emptyHeapBytes = cluster.collectGarbage(NODE);
        NodeUsage empty = usage();
        CollectionClient collection = cluster.connect(
                        config -> config.requestTimeout(BenchCluster.TIMEOUT).bulkLoad(isBulkLoad()))
                .on(COLLECTION);
        load(collection);
        for (int i = 0; i < queries; i++) {
            truths.add(Points.checkedIds(collection.query(query(i).exact(true))));
        }
        search("warm", true);
        addSpace("heap after GC, above an empty node", Math.round(cluster.collectGarbage(NODE) - emptyHeapBytes));
        addSpace("resident, whole process", cluster.usage(NODE).residentBytes());

        cluster.processes().stop(NODE, TIMEOUT);
        addSpace("disk, data directory", diskBytes(data));
        addSpace("disk, collection", diskBytes(data.resolve("collections")));
        evict(_ -> true);
        searches.metadata("ready after a cold restart", String.format(Locale.ROOT, "%.1f s", restart()));
        search("cold restart", false);

        restartWithoutVectors();
        search("vectors on disk", true);
        cluster.collectGarbage(NODE);
        NodeUsage evicted = usage();
        long nativeBytes = evicted.nativeBytes() - empty.nativeBytes();
        addSpace("vectors evicted: graph, codes and rows", evicted.indexBytes());
        addSpace("vectors evicted: native memory, above an empty node", nativeBytes);
        addSpace("must stay resident (sum of these two)", evicted.indexBytes() + nativeBytes);
        addSpace("vectors evicted: vectors resident afterwards", evicted.vectorBytes());
    }

    private boolean isBulkLoad() {
        return minutes == 0;
    }

    private void load(CollectionClient collection) throws IOException {
        double startCpuSeconds = cluster.usage(NODE).cpuSeconds();
        long startNs = System.nanoTime();
        Load batches = Load.closed(BenchCollection.BATCHES_IN_FLIGHT, number -> {
            List<Point> batch = BenchCollection.batch(number, isBulkLoad() ? rows : Long.MAX_VALUE, this::vector);
            points += batch.size();
            if (points % PROGRESS_POINTS < batch.size()) {
                progress("%,d points sent after %.0f s", points, (System.nanoTime() - startNs) / 1e9);
            }
            return collection.upsertAsync(batch);
        });
        double seconds =
                batches.runUntil(() -> !mayLoadMore(startNs)).requireSuccess().elapsedSeconds();
        if (points < Points.K) {
            throw new IOException("a limit was reached after " + points + " points, but " + Points.K
                    + " are needed; check --rows, --minutes and --min-free-gib");
        }
        addTime("written", seconds, startCpuSeconds);
        addTime("indexed", seconds + cluster.awaitIndexed(), startCpuSeconds);
    }

    private boolean mayLoadMore(long startNs) {
        // In a bulk load, nearly all of the graph is still to be written.
        long graphBytes = isBulkLoad() ? points * (dimension + 256L) : 0;
        if (data.toFile().getUsableSpace() - graphBytes < (minFreeGib << 30)) {
            time.metadata("loading ended early", "the disk reached --min-free-gib");
            return false;
        }
        return isBulkLoad() ? points < rows : (System.nanoTime() - startNs) / 60e9 < minutes;
    }

    private void addTime(String state, double seconds, double startCpuSeconds) {
        double cpuSeconds = cluster.usage(NODE).cpuSeconds() - startCpuSeconds;
        time.row(state)
                .lower("seconds", 1, seconds)
                .higher("points/s", 0, points / seconds)
                .lower("CPU us/point", 1, 1e6 * cpuSeconds / points)
                .info("cores used", 2, cpuSeconds / seconds);
        progress("%,d points %s after %.0f s", points, state, seconds);
    }

    private void addSpace(String name, long bytes) {
        double perPoint = (double) bytes / points;
        space.row(name)
                .lower("MiB", 1, bytes / ProcStat.MIB)
                .lower("bytes/point", 1, perPoint)
                .info("vs. raw vectors", 3, perPoint / Float.BYTES / dimension);
    }

    private float[] vector(long row) {
        float[] vector = new float[dimension];
        vectors.read(row, vector);
        return vector;
    }

    private QueryRequest query(int number) {
        return Points.nearest(vector(-1L - number));
    }

    private void search(String state, boolean warmsUpCode) throws IOException {
        CollectionClient collection = cluster.client().on(COLLECTION).withTimeout(BenchCluster.TIMEOUT);
        // Repeating a few other queries compiles the code without loading the measured queries' vectors.
        for (int i = 0; warmsUpCode && i < WARM_UP_SEARCHES_PER_QUERY * queries; i++) {
            collection.query(query(queries + i % (1 + queries / Points.K)));
        }
        List<QueryRequest> requests =
                IntStream.range(0, queries).mapToObj(this::query).toList();
        List<QueryResult> results = new ArrayList<>();
        NodeUsage before = usage();
        Outcome outcome = Load.serial(number -> results.add(collection.query(requests.get((int) number))))
                .runRequests(queries)
                .requireSuccess();
        NodeUsage after = usage();
        cluster.disconnect();
        long found = 0;
        for (int i = 0; i < queries; i++) {
            List<Integer> truth = IntStream.of(truths.get(i)).boxed().toList();
            found += IntStream.of(Points.checkedIds(results.get(i)))
                    .filter(truth::contains)
                    .count();
        }
        searches.row(state)
                .higher("recall@10", 3, (double) found / queries / Points.K)
                .lower("p50 ms", 2, outcome.percentileMs(50))
                .lower("max ms", 2, outcome.percentileMs(100))
                .lower("major faults/query", 1, (double) (after.majorFaults() - before.majorFaults()) / queries)
                .lower("KiB read/query", 1, (after.readBytes() - before.readBytes()) / 1024.0 / queries);
    }

    /** Starts the stopped node, and returns the seconds until it is ready. */
    private double restart() throws IOException {
        long startNs = System.nanoTime();
        cluster.processes().start(NODE);
        Await.until("readiness", TIMEOUT, () -> {
            cluster.processes().requireRunning();
            try {
                return cluster.scrape(NODE).sum("grape_ready") > 0;
            } catch (UncheckedIOException notListeningYet) {
                return false;
            }
        });
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Leaves the node running without its vectors in memory, and without background tasks that would read them. */
    private void restartWithoutVectors() throws IOException {
        cluster.processes().stop(NODE, TIMEOUT);
        Files.writeString(cluster.configFile(NODE), "scrub: { mib-per-s: 0 }\n", StandardOpenOption.APPEND);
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
        return cluster.logged(NODE, text).size();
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

    private NodeUsage usage() throws IOException {
        return NodeUsage.of(cluster.processes().pid(NODE));
    }
}
