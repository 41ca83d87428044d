package io.grape.benchmarks.capacity;

import static io.grape.benchmarks.capacity.NodeLifeCycle.COLLECTION;
import static io.grape.benchmarks.capacity.NodeLifeCycle.NODE;

import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.ClusterBenchmark;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.stores.PostgresStore;
import io.grape.cli.OptionRules;
import io.grape.client.CollectionClient;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Follows a collection of documents through its life on one node with default settings: the load, searches in memory
 * and from disk, a crash, a large delete and the compaction after it. Requires Linux.
 */
@Command(
        name = "capacity",
        description =
                "Loads documents into one node, and measures searches from memory and disk, a crash and a large delete.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape bench capacity --postgres /usr/lib/postgresql/17/bin",
            "  grape bench capacity --rows 5000000 --minutes 100 --save loaded"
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

    @Option(
            names = "--save",
            paramLabel = "DIR",
            description = "Omit the delete, and move the node's data to this new directory.")
    private @Nullable Path saveTo;

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description = "Instead of loading, move in the data that --save left here.")
    private @Nullable Path savedIn;

    @Option(
            names = "--postgres",
            paramLabel = "DIR",
            description = "Compare with pgvector, using postgres and initdb from here.")
    private @Nullable Path postgres;

    private final CapacityReports reports = new CapacityReports(line -> progress("%s", line));
    private Documents documents;
    private NearestDocuments nearest;
    private long points;

    @Override
    protected void validate(OptionRules rules) {
        rules.excludes("--from", "--rows", "--minutes")
                .positive("--rows", "--minutes", "--dimension", "--queries")
                .notNegative("--min-free-gib");
        if (savedIn != null && !Files.isDirectory(savedIn.resolve("collections"))) {
            throw new ParameterException(spec.commandLine(), "--from " + savedIn + " was not written by --save");
        }
        if (saveTo != null && Files.exists(saveTo) && !saveTo.equals(savedIn)) {
            throw new ParameterException(spec.commandLine(), "--save " + saveTo + " exists; name a new directory");
        }
    }

    @Override
    protected Map<String, Object> quickOptions() {
        return Map.of("--rows", 2_000L, "--minutes", 0.0, "--dimension", 20, "--queries", 5, "--min-free-gib", 0L);
    }

    @Override
    protected void measure(Path home) throws IOException {
        documents = new Documents(dimension);
        nearest = new NearestDocuments(documents, queries);
        try {
            double recall = measureGrape(home);
            if (postgres != null) {
                measurePostgres(postgres, Files.createDirectory(home.resolve("postgres")), recall);
            }
        } finally {
            // The results of a long load are worth having even if a later step fails.
            String description = points + " of latent-" + dimension + ", cosine, payloads of 1.3 KB";
            publish(reports.events().metadata("points", description), "capacity-0");
            publish(reports.space().metadata("points", description), "capacity-1");
            publish(reports.searches().metadata("points", description), "capacity-2");
        }
    }

    /** Returns the recall at the default {@code ef}. */
    private double measureGrape(Path home) throws IOException {
        try (BenchCluster cluster = BenchCluster.ofNodes(1).start(home)) {
            Path data = cluster.processes().dataDirectory(NODE);
            cluster.createCollection(COLLECTION, dimension, Metric.COSINE);
            cluster.disconnect();
            cluster.awaitQuiet();
            cluster.collectGarbage(NODE);
            NodeUsage empty = NodeUsage.of(cluster.processes().pid(NODE));
            if (savedIn == null) {
                reports.time("load and index", cluster.processes().pid(NODE), () -> load(cluster, data));
            } else {
                reopen(cluster, savedIn, data);
            }
            NodeLifeCycle node = new NodeLifeCycle(cluster, documents, points, nearest, reports);
            double recall = node.searchLoaded();
            node.killAndRestart();
            node.searchEvicted(empty);
            if (saveTo != null) {
                cluster.processes().stop(NODE, NodeLifeCycle.TIMEOUT);
                Subprocess.run(NodeLifeCycle.TIMEOUT, "mv", data.toString(), saveTo.toString());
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

    private void load(BenchCluster cluster, Path data) throws IOException {
        CollectionClient collection = cluster.connect(
                        config -> config.requestTimeout(BenchCluster.TIMEOUT).bulkLoad(isBulkLoad()))
                .collection(COLLECTION);
        long startNs = System.nanoTime();
        Load batches = Load.closed(BenchCollection.BATCHES_IN_FLIGHT, number -> {
            List<Point> batch = documents.batch(number, rows);
            batch.forEach(nearest::add);
            points += batch.size();
            if (points % PROGRESS_POINTS < batch.size()) {
                progress("%,d points sent after %.0f s", points, (System.nanoTime() - startNs) / 1e9);
            }
            return collection.upsertAsync(batch);
        });
        batches.runUntil(() -> !mayLoadMore(data, startNs)).requireSuccess();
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

    private void reopen(BenchCluster cluster, Path saved, Path data) throws IOException {
        cluster.processes().stop(NODE, NodeLifeCycle.TIMEOUT);
        Directories.deleteRecursively(data);
        Subprocess.run(NodeLifeCycle.TIMEOUT, "mv", saved.toString(), data.toString());
        cluster.processes().start(NODE);
        cluster.awaitReady(NodeLifeCycle.TIMEOUT);
        points = cluster.client().collection(COLLECTION).describe().points();
        LongStream.range(0, points).mapToObj(documents::point).forEach(nearest::add);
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
