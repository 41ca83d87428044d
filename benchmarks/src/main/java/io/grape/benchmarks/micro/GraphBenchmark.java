package io.grape.benchmarks.micro;

import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.roaringbitmap.RoaringBitmap;

/** Measures searches and writes on a graph-indexed collection of random vectors. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class GraphBenchmark {
    private static final int K = 10;
    private static final int QUERIES = 256;
    private static final int SEGMENT_ROWS = 1 << 19;
    private static final long BUDGET_BYTES = 2L << 30;
    private static final long EXTENT_BYTES = 64 << 20;

    @Param({"20000"})
    public int points;

    @Param({"16", "100"})
    public int dimension;

    @Param({"32", "128"})
    public int ef;

    @Param({"EUCLIDEAN"})
    public Metric metric = Metric.EUCLIDEAN;

    private Path directory = Path.of("");
    private VectorCollection collection;
    private Column column;
    private StoreView view;
    private UnsafeBuffer vectors;
    private UnsafeBuffer queries;
    private final Row row = new Row();
    private final SearchParameters parameters = new SearchParameters();
    private final RoaringBitmap evenRows = new RoaringBitmap();
    private RowFilter evenFilter;
    private int queryIndex;
    private int lastWrittenId;

    /** Populates the collection and builds its index. */
    @Setup(Level.Trial)
    public void setUp() throws IOException {
        directory = Files.createTempDirectory("graph-benchmark");
        column = Column.dense(0, dimension, metric);
        PointStoreConfig config = new PointStoreConfig(
                directory,
                List.of(column),
                new StoreManifest.Sizes(SEGMENT_ROWS, EXTENT_BYTES, Integer.MAX_VALUE),
                BUDGET_BYTES,
                4L * points,
                path -> Long.MAX_VALUE,
                _ -> {});
        IndexConfig index = new IndexConfig(true, 1, Long.MAX_VALUE, _ -> GraphConfig.of(dimension));
        Kernels.startProbe().join();
        collection = VectorCollection.of(PointStore.create(config), index);
        view = collection.points().newView();
        SplittableRandom random = new SplittableRandom(5);
        vectors = randomVectors(random, points);
        queries = randomVectors(random, QUERIES);
        for (int id = 0; id < points; id++) {
            add(id);
            if ((id & 1) == 0) {
                evenRows.add(id);
            }
        }
        evenFilter = RowFilter.of(evenRows);
        long workCount = 1;
        while (workCount > 0) {
            workCount = collection.buildWork(1_000);
        }
    }

    private UnsafeBuffer randomVectors(SplittableRandom random, int rows) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[rows * dimension * Float.BYTES]);
        for (int offset = 0; offset < buffer.capacity(); offset += Float.BYTES) {
            buffer.putFloat(offset, (float) random.nextGaussian(), ByteOrder.LITTLE_ENDIAN);
        }
        return buffer;
    }

    private void add(int id) {
        collection.points().put(row.reset(0, id, 1).putDense(column, vectors, id * dimension * Float.BYTES));
        collection.points().publishInBulk();
    }

    private long search() {
        queryIndex = (queryIndex + 1) % QUERIES;
        int found = view.begin()
                .search(column, queries, queryIndex * dimension * Float.BYTES, K, parameters)
                .count();
        view.end();
        return found;
    }

    /** Searches the graph without a filter. */
    @Benchmark
    public long graphSearch() {
        parameters.reset().ef(ef);
        return search();
    }

    /** Searches the graph with a filter that matches every second row. */
    @Benchmark
    public long graphSearchWithRowFilter() {
        parameters.reset().ef(ef).filter(evenFilter);
        return search();
    }

    /** Scores every point. */
    @Benchmark
    public long exactSearch() {
        parameters.reset().exact(true);
        return search();
    }

    /** Overwrites a point. Excludes graph insertion, which the index builder does asynchronously. */
    @Benchmark
    public long add() {
        lastWrittenId = (lastWrittenId + 1) % points;
        // An unchanged vector would not be written again.
        int offset = lastWrittenId * dimension * Float.BYTES;
        vectors.putFloat(offset, -vectors.getFloat(offset));
        add(lastWrittenId);
        return lastWrittenId;
    }

    /** Closes the collection and deletes its files. */
    @TearDown(Level.Trial)
    public void tearDown() throws IOException {
        view.close();
        collection.close();
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}
