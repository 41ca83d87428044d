package io.grape.benchmarks.capacity;

import static io.grape.benchmarks.capacity.NodeLifeCycle.COLLECTION;
import static io.grape.benchmarks.capacity.NodeLifeCycle.NODE;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.benchmarks.stores.PostgresStore;
import io.grape.cli.OptionRules;
import io.grape.client.CollectionClient;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Follows a collection of documents through its life on one node with default settings: the load, searches in memory
 * and from disk, a crash, an overwrite of a tenth, a large delete and the compaction after it. Requires Linux.
 */
@Command(
        name = "capacity",
        description =
                "Loads documents into one node, and measures searches from memory and disk, a crash and a large delete.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape bench capacity --postgres /usr/lib/postgresql/17/bin",
            "  grape bench capacity --rows 10000000 --text-chars 0 --minutes 45 --data kept"
        })
public final class CapacityBenchmark extends ClusterBenchmark {
    private static final long PROGRESS_POINTS = 250_000;

    /** A node does not compact a much smaller collection. */
    private static final long MIN_POINTS = 1_000;

    @Option(names = "--rows", description = "Points to load.")
    private long rows = 200_000;

    @Option(names = "--minutes", description = "Write at the rate of indexing, and for at most this long.")
    private double minutes;

    @Option(names = "--dimension", description = "Vector dimension.")
    private int dimension = 768;

    @Option(names = "--queries", description = "Searches per measurement.")
    private int queries = 100;

    @Option(names = "--min-free-gib", description = "Stop writing when only this much disk space would remain.")
    private long minFreeGib = 4;

    @Option(names = "--text-chars", description = "Length of the text in each payload.")
    private int textChars = 1_200;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Keep the node's data here, and continue from what an earlier run left. Omits the delete.")
    private @Nullable Path kept;

    @Option(
            names = "--postgres",
            paramLabel = "DIR",
            description = "Compare with pgvector, using postgres and initdb from here.")
    private @Nullable Path postgres;

    private final CapacityReports reports = new CapacityReports(line -> progress("%s", line));
    private Documents documents;
    private Documents revised;
    private NearestDocuments nearest;
    private NearestDocuments nearestRevised;
    private long points;

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--data", "--postgres")
                .positive("--rows", "--minutes", "--dimension", "--queries")
                .notNegative("--min-free-gib", "--text-chars");
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--rows", 2_000L, "--minutes", 0.0, "--dimension", 20, "--queries", 5, "--min-free-gib", 0L);
    }

    @Override
    protected void measure(Path home) throws IOException {
        documents = new Documents(dimension, textChars, false);
        revised = new Documents(dimension, textChars, true);
        nearest = new NearestDocuments(documents, queries);
        nearestRevised = new NearestDocuments(documents, queries);
        try {
            double recall = measureGrape(home);
            if (postgres != null) {
                measurePostgres(postgres, Files.createDirectory(home.resolve("postgres")), recall);
            }
        } finally {
            // The results of a long load are worth having even if a later step fails.
            String description = points + " of latent-" + dimension + ", cosine, texts of " + textChars + " characters";
            publish(reports.events().metadata("points", description), "capacity-0");
            publish(reports.space().metadata("points", description), "capacity-1");
            publish(reports.searches().metadata("points", description), "capacity-2");
        }
    }

    /** Returns the recall at the default {@code ef}. */
    private double measureGrape(Path home) throws IOException {
        try (BenchCluster cluster = BenchCluster.ofNodes(1).start(home)) {
            cluster.createCollection(COLLECTION, dimension, Metric.COSINE);
            cluster.disconnect();
            cluster.awaitQuiet();
            cluster.collectGarbage(NODE);
            NodeUsage empty = NodeUsage.of(cluster.processes().pid(NODE));
            if (kept != null) {
                reopen(cluster, Files.createDirectories(kept).resolve("node"));
            }
            Path data = cluster.processes().dataDirectory(NODE).toRealPath();
            Path overwriteMarker = (kept == null ? home : kept).resolve("overwrite-started");
            double recall = 0;
            if (!Files.exists(overwriteMarker)) {
                load(cluster, data);
                NodeLifeCycle loaded = new NodeLifeCycle(cluster, data, documents, points, nearest, reports);
                recall = loaded.searchLoaded();
                if (kept != null && points < rows) {
                    progress("%,d of %,d points are loaded; run the command again to continue", points, rows);
                    return recall;
                }
                Files.createFile(overwriteMarker);
            } else {
                LongStream.range(0, storedPoints(cluster))
                        .mapToObj(documents::point)
                        .forEach(this::track);
            }
            NodeLifeCycle node = new NodeLifeCycle(cluster, data, revised, points, nearestRevised, reports);
            node.overwriteTenth();
            node.killAndRestart();
            node.searchEvicted(empty);
            if (kept != null) {
                return recall;
            }
            node.searchBeforeDelete();
            node.deleteQuarter();
            if (hasRoomFor(data, DiskUsage.sizeOf(data) / 4 * 3)) {
                node.searchDuringCompaction();
            } else {
                reports.events().metadata("compaction omitted", "the disk would reach --min-free-gib");
            }
            return recall;
        }
    }

    private static long storedPoints(BenchCluster cluster) {
        return cluster.client().collection(COLLECTION).describe().points();
    }

    /** Loads the points that the node lacks. An interrupted run may have left gaps among its last batches. */
    private void load(BenchCluster cluster, Path data) throws IOException {
        long stored = storedPoints(cluster);
        long skipped = stored >= rows
                ? stored
                : Math.max(0, stored / BenchCollection.BATCH_POINTS - BenchCollection.BATCHES_IN_FLIGHT)
                        * BenchCollection.BATCH_POINTS;
        LongStream.range(0, skipped).mapToObj(documents::point).forEach(this::track);
        reports.time("load and index", cluster.processes().pid(NODE), () -> send(cluster, data));
        reports.events().metadata("points loaded by this run", Long.toString(points - skipped));
    }

    private void track(Point point) {
        float[] scores = nearest.score(point);
        nearest.add(point, scores);
        long id = point.id().number();
        // A revision keeps the payload.
        nearestRevised.add(point, Documents.changesOnRevision(id) ? nearestRevised.score(revised.point(id)) : scores);
        points++;
    }

    private void send(BenchCluster cluster, Path data) throws IOException {
        CollectionClient collection = cluster.connect(
                        config -> config.requestTimeout(BenchCluster.TIMEOUT).bulkLoad(isBulkLoad()))
                .collection(COLLECTION);
        long startNs = System.nanoTime();
        long firstBatch = points / BenchCollection.BATCH_POINTS;
        Load batches = Load.closed(BenchCollection.BATCHES_IN_FLIGHT, number -> {
            List<Point> batch = documents.batch(firstBatch + number, rows);
            batch.forEach(this::track);
            if (points % PROGRESS_POINTS < batch.size()) {
                double cpuSeconds = ProcStat.totalCpuSeconds(cluster.pids());
                progress(
                        "%,d points sent after %.0f s and %.0f s of CPU time",
                        points, (System.nanoTime() - startNs) / 1e9, cpuSeconds);
            }
            return collection.upsertAsync(batch);
        });
        if (points < rows) {
            batches.runUntil(() -> !mayLoadMore(data, startNs)).requireSuccess();
        }
        if (points < MIN_POINTS) {
            throw new IOException("a limit was reached after " + points + " points, but " + MIN_POINTS
                    + " are needed; check --rows, --minutes and --min-free-gib");
        }
        cluster.awaitIndexed();
    }

    private boolean isBulkLoad() {
        return minutes == 0;
    }

    private boolean mayLoadMore(Path data, long startNs) {
        // In a bulk load, nearly all of the graph is still to be written.
        if (!hasRoomFor(data, isBulkLoad() ? points * (dimension + 256L) : 0)) {
            reports.events().metadata("loading ended early", "the disk reached --min-free-gib");
            return false;
        }
        return points < rows && (isBulkLoad() || (System.nanoTime() - startNs) / 60e9 < minutes);
    }

    private boolean hasRoomFor(Path data, long bytes) {
        return data.toFile().getUsableSpace() - bytes >= minFreeGib << 30;
    }

    /** Restarts the node on a lasting directory, which the first run fills with the empty collection. */
    private static void reopen(BenchCluster cluster, Path lasting) throws IOException {
        Path data = cluster.processes().dataDirectory(NODE);
        cluster.processes().stop(NODE, NodeLifeCycle.TIMEOUT);
        if (!Files.exists(lasting)) {
            Directories.copy(data, lasting);
        }
        Directories.deleteRecursively(data);
        Files.createSymbolicLink(data, lasting.toAbsolutePath());
        cluster.processes().start(NODE);
        cluster.awaitReady(NodeLifeCycle.TIMEOUT);
    }

    private void measurePostgres(Path bin, Path home, double recall) throws IOException {
        try (PostgresStore store = PostgresStore.start(bin.resolve("postgres"), home, dimension, true)) {
            if (store == null) {
                throw new IOException("the PostgreSQL in " + bin + " lacks pgvector; install it, or omit --postgres");
            }
            new PostgresLifeCycle(store, documents, points, nearest, reports).run(recall);
        }
    }
}
