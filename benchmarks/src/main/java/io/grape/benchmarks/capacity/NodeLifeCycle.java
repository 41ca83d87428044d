package io.grape.benchmarks.capacity;

import io.grape.benchmarks.capacity.Documents.Subset;
import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.BenchCluster;
import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.cli.demo.cluster.Await;
import io.grape.client.CollectionClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.IndexType;
import io.grape.model.update.Selector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * Takes a loaded node through the events that are expensive for a large collection. Mapped pages cannot be evicted
 * without privileges, so each eviction involves a restart. Not thread-safe.
 */
final class NodeLifeCycle {
    static final int NODE = 1;
    static final String COLLECTION = "documents";
    static final Duration TIMEOUT = Duration.ofHours(2);

    private static final int OVERWRITES = 20;

    /** Allows for the scrub. */
    private static final long MAX_IDLE_BYTES_PER_SECOND = 50 << 20;

    private static final double WRITES_PER_SECOND = 20;
    private static final List<Integer> EFS = List.of(32, 64, 128, 256, 512, 1024);

    private final BenchCluster cluster;
    private final Path data;
    private final Documents documents;
    private final long points;
    private final CapacityReports reports;
    private final SearchMeter meter;
    private CollectionClient collection;

    NodeLifeCycle(
            BenchCluster cluster,
            Path data,
            Documents documents,
            long points,
            NearestDocuments nearest,
            CapacityReports reports) {
        this.cluster = cluster;
        this.data = data;
        this.documents = documents;
        this.points = points;
        this.reports = reports;
        this.meter = new SearchMeter(
                documents,
                nearest,
                reports.searches(),
                () -> cluster.processes().pid(NODE),
                "query");
        this.collection = connect(cluster);
    }

    private static CollectionClient connect(BenchCluster cluster) {
        cluster.disconnect();
        return cluster.client().collection(COLLECTION).withTimeout(BenchCluster.TIMEOUT);
    }

    /** Measures searches after the load, indexes two fields, and returns the default recall. */
    double searchLoaded() throws IOException {
        meter.warmUpCode(this::search);
        meter.measure("after the load", this::search, Subset.ALL);
        // The first audit has every vector read once.
        Await.until("the node to stop reading", TIMEOUT, this::isDiskIdle);
        meter.measureCached("cached", this::search, Subset.ALL);
        for (int ef : EFS) {
            meter.measureCached(
                    "cached, ef " + ef,
                    (query, _) -> Points.checkedIds(
                            collection.query(Points.nearest(query).ef(ef))),
                    Subset.ALL);
        }
        if (!collection.info().schema().indexes().containsKey(PayloadPath.parse(Subset.OWNER.field))) {
            reports.time("first search by an unindexed field", pid(), () -> search(documents.query(0), Subset.OWNER));
            reports.time("index two fields", pid(), () -> {
                collection.createIndex(Subset.OWNER.field, IndexType.KEYWORD);
                collection.createIndex(Subset.TOPIC.field, IndexType.KEYWORD);
                awaitIndexes();
            });
        }
        meter.measureCached("cached, 0.5 % match", this::search, Subset.OWNER);
        meter.measureCached("cached, 10 % match", this::search, Subset.TOPIC);
        reports.addSpace("disk, data directory", DiskUsage.sizeOf(data), points);
        reports.addSpace("disk, collection", DiskUsage.sizeOf(data.resolve("collections")), points);
        return meter.recall(this::search, Subset.ALL);
    }

    /** Writes the points that differ in the revised documents. */
    void overwriteTenth() throws IOException {
        long span = (long) BenchCollection.BATCH_POINTS * Documents.REVISED_INTERVAL;
        Load batches = Load.closed(
                BenchCollection.BATCHES_IN_FLIGHT,
                number -> collection.upsertAsync(LongStream.range(number * span, Math.min(points, (number + 1) * span))
                        .filter(Documents::changesOnRevision)
                        .mapToObj(documents::point)
                        .toList()));
        reports.time("overwrite a tenth and index", pid(), () -> {
            batches.runRequests(Math.ceilDiv(points, span)).requireSuccess();
            awaitIndexes();
        });
        meter.measureCached("after the overwrite", this::search, Subset.ALL);
    }

    /** Kills the node, and measures its first requests with an empty page cache. */
    void killAndRestart() throws IOException {
        cluster.disconnect();
        cluster.processes().kill(NODE);
        startEvicted("start after a kill");
        reports.time("first write", pid(), () -> collection.upsert(documents.point(0)));
        meter.measure("first after a kill", this::search, Subset.ALL);
        reports.time(
                "first scroll",
                pid(),
                () -> collection.scroll(ScrollRequest.all().limit(Points.K)));
        reports.time("first filtered search", pid(), () -> search(documents.query(0), Subset.OWNER));
        reports.time("indexes catch up", pid(), this::awaitIndexes);
    }

    /** Measures requests whose vectors and payloads are on disk, and the memory that the node needs for them. */
    void searchEvicted(NodeUsage emptyNode) throws IOException {
        cluster.disconnect();
        cluster.processes().stop(NODE, TIMEOUT);
        startEvicted("start after a clean stop");
        meter.warmUpCode(this::search);
        meter.measure("evicted", this::search, Subset.ALL);
        meter.measure("evicted, 0.5 % match", this::search, Subset.OWNER);
        meter.measure("evicted, 10 % match", this::search, Subset.TOPIC);
        collection.upsert(documents.point(0)); // Waits for the id map.
        List<Point> scattered = new SplittableRandom(1)
                .longs(OVERWRITES, 0, points)
                .mapToObj(documents::point)
                .toList();
        reports.time("overwrite " + OVERWRITES + " evicted points", pid(), () -> collection.upsert(scattered));

        reports.addSpace("heap after GC", Math.round(cluster.collectGarbage(NODE)), points);
        NodeUsage usage = NodeUsage.of(pid());
        long nativeBytes = usage.nativeBytes() - emptyNode.nativeBytes();
        reports.addSpace("graph, codes, rows and payload indexes", usage.indexBytes(), points);
        reports.addSpace("native memory, above an empty node", nativeBytes, points);
        reports.addSpace("required memory (sum of these two)", usage.indexBytes() + nativeBytes, points);
        reports.addSpace("vectors and payloads mapped afterwards", usage.valueBytes(), points);
    }

    /** Measures the idle node, for comparison with the searches during compaction. */
    void searchBeforeDelete() {
        meter.measureCached("before the delete", this::search, Subset.ALL);
    }

    /** Deletes a quarter of the points by an unindexed field while another client writes. */
    void deleteQuarter() throws IOException {
        CollectionClient other = cluster.connect(config -> config.requestTimeout(BenchCluster.TIMEOUT))
                .collection(COLLECTION);
        List<Point> survivor = List.of(documents.point(1));
        try (BackgroundTask<Outcome> writes =
                Load.open(WRITES_PER_SECOND, _ -> other.upsertAsync(survivor)).start()) {
            reports.time(
                    "delete a quarter by filter",
                    pid(),
                    () -> collection.delete(Selector.where(Subset.SOURCE.filter())));
            double longestMs = writes.finish().requireSuccess().percentileMs(100);
            reports.events().row("longest other write meanwhile").lower("seconds", 2, longestMs / 1e3);
        }
    }

    /** Searches until the node has compacted the collection by itself. */
    void searchDuringCompaction() throws IOException {
        Await.until(
                "the compaction to start",
                TIMEOUT,
                () -> !cluster.logged(NODE, "Compaction started").isEmpty());
        try (BackgroundTask<Long> compaction = BackgroundTask.call("compaction", this::awaitCompaction)) {
            reports.time(
                    "compaction, with searches",
                    pid(),
                    () -> meter.measureUntil("during compaction", this::search, Subset.REMAINING, compaction::isDone));
            reports.addSpace("disk, peak during compaction", compaction.finish(), points);
        }
        awaitIndexes();
        meter.measureCached("after compaction", this::search, Subset.REMAINING);
    }

    /** Returns the largest size of the data directory. */
    private long awaitCompaction(BooleanSupplier isStopped) throws IOException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        long peakBytes = 0;
        while (!isStopped.getAsBoolean()
                && cluster.logged(NODE, "Compaction finished").isEmpty()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("no compaction within " + TIMEOUT.toMinutes() + " minutes; see the node's log");
            }
            BenchCluster.pause(1);
            peakBytes = Math.max(peakBytes, DiskUsage.sizeOf(data));
        }
        return peakBytes;
    }

    private boolean isDiskIdle() {
        long before = DiskUsage.of(pid(), "").totalBytes();
        BenchCluster.pause(1);
        return DiskUsage.of(pid(), "").totalBytes() - before < MAX_IDLE_BYTES_PER_SECOND;
    }

    private void awaitIndexes() {
        Await.until("the indexes", TIMEOUT, () -> {
            BenchCluster.pause(0.25);
            CollectionInfo info = collection.describe();
            return info.unindexedVectors() + info.unindexedPayloads() == 0;
        });
    }

    private void startEvicted(String event) throws IOException {
        DiskUsage.evict(data);
        cluster.processes().start(NODE);
        reports.time(event + ", until the first answer", pid(), () -> Await.until("an answer", TIMEOUT, this::answers));
        reports.time(event + ", from then until ready", pid(), () -> cluster.awaitReady(TIMEOUT));
        collection = connect(cluster);
    }

    private boolean answers() {
        try {
            collection = connect(cluster);
            return search(documents.query(Integer.MAX_VALUE), Subset.ALL).length > 0;
        } catch (GrapeException stillStarting) {
            return false;
        }
    }

    private int[] search(float[] query, Subset subset) {
        return Points.checkedIds(collection.query(Points.nearest(query).filter(subset.filter())));
    }

    private long pid() {
        return cluster.processes().pid(NODE);
    }
}
