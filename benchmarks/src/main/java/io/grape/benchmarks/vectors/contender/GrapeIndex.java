package io.grape.benchmarks.vectors.contender;

import io.grape.benchmarks.vectors.data.FloatRows;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.Searcher;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.VectorShape;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Grape's point store and graph index, accessed through the same public API that a node uses. */
final class GrapeIndex implements Index {
    private static final int BATCH = 1_000;
    private static final long BUDGET_BYTES = 32L << 30;

    private final Job job;
    private final VectorShape shape;
    private final UnsafeBuffer vector;
    private final PointStore store;
    private @Nullable GraphIndexer indexer;
    private @Nullable Searcher searcher;

    GrapeIndex(Job job) {
        this.job = job;
        this.shape = new VectorShape(job.dimension(), job.metric());
        this.vector = new UnsafeBuffer(new byte[shape.vectorBytes()]);
        this.store = PointStore.open(PointStoreConfig.of(job.directory(), shape, BUDGET_BYTES));
    }

    @Override
    public void build(int threads) throws IOException {
        GraphIndexer first = indexer();
        FloatRows rows = FloatRows.map(job.base(), job.dimension());
        List<Thread> helpers = new ArrayList<>();
        if (threads == 1) {
            store(rows);
        }
        for (int i = 1; i < threads; i++) {
            GraphIndexer helper = first.newHelper();
            boolean stores = i == 1;
            helpers.add(Thread.ofPlatform().start(() -> {
                // Index concurrently with writes, as a node does.
                if (stores) {
                    store(rows);
                }
                // Loop on the backlog: a worker may briefly find no work while the primary indexer handles deleted
                // rows.
                while (first.backlog() > 0) {
                    helper.buildWork(BATCH);
                }
                helper.close();
            }));
        }
        while (helpers.stream().anyMatch(Thread::isAlive)) {
            first.buildWork(BATCH);
        }
        if (store.size() != job.rows()) {
            throw new IOException("only " + store.size() + " of " + job.rows() + " rows were stored");
        }
        drain(first);
        if (first.backlog() > 0) {
            throw new IOException(
                    "indexing stalled: " + first.backlog() + " of " + job.rows() + " rows are not indexed");
        }
        store.checkpoint(1);
    }

    private void store(FloatRows rows) {
        float[] row = new float[job.dimension()];
        for (int i = 0; i < job.rows(); i++) {
            rows.read(i, row);
            put(row);
            store.upsert(0, i, 1, vector, 0, vector, 0, 0);
        }
    }

    private static void drain(GraphIndexer indexer) {
        while (indexer.buildWork(BATCH) > 0) {
            Thread.onSpinWait();
        }
    }

    private GraphIndexer indexer() {
        GraphIndexer made = store.newIndexer(GraphConfig.of(job.dimension()));
        indexer = made;
        return made;
    }

    @Override
    public void open() {
        drain(indexer());
        searcher = store.newSearcher();
    }

    private void put(float[] row) {
        for (int i = 0; i < row.length; i++) {
            vector.putFloat(i << 2, row[i], ByteOrder.LITTLE_ENDIAN);
        }
    }

    @Override
    public int search(float[] query, int beam, int[] found) {
        Searcher open = searcher;
        if (open == null) {
            throw new IllegalStateException("index is not open");
        }
        put(query);
        int count = open.search(vector, 0, ContenderMain.K, beam);
        for (int i = 0; i < count; i++) {
            found[i] = (int) open.idLeast(i);
        }
        return count;
    }

    @Override
    public void close() {
        if (searcher != null) {
            searcher.close();
        }
        if (indexer != null) {
            indexer.close();
        }
        store.close();
    }
}
