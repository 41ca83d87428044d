package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.engine.filter.Expiry;
import io.grape.engine.index.PayloadIndexer;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.engine.stage.StageContext;
import io.grape.engine.stage.StageExecutor;
import io.grape.model.Payloads;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import io.grape.testbed.process.Directories;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** A store with its graph and payload index, queried as a node's query worker does. Not thread-safe. */
final class FilteredGrape implements AutoCloseable {

    private static final int BATCH = 1_000;
    private static final long BUDGET_BYTES = 32L << 30;
    private static final long POLL_INTERVAL_NS = 10_000_000;

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final PayloadIndexer indexer = new PayloadIndexer(0);
    private final FilteredWorkload workload;
    private final CollectionSchema schema;
    private final PointStore store;
    private final GraphIndexer graph;
    private final StoreIndex payloadIndex;
    private final StoreView view;

    private FilteredGrape(FilteredWorkload workload, CollectionSchema schema, PointStore store) {
        this.workload = workload;
        this.schema = schema;
        this.store = store;
        this.graph = store.newIndexer(0, GraphConfig.of(workload.set().dimension()));
        Kernels.startProbe().join();
        this.payloadIndex = indexer.indexFor(store, corruption -> {
            throw corruption;
        });
        this.view = store.newView();
    }

    /** Creates an empty store with an index on each of the five payload fields, or on none. */
    static FilteredGrape create(FilteredWorkload workload, boolean indexed) throws IOException {
        VectorSet set = workload.set();
        CollectionSchema schema =
                CollectionSchema.of(set.dimension(), Metric.valueOf(set.metric().name()));
        if (indexed) {
            schema = schema.withIndex(FilteredWorkload.RANK, IndexType.INTEGER)
                    .withIndex(FilteredWorkload.TOPIC, IndexType.KEYWORD)
                    .withIndex("price", IndexType.FLOAT)
                    .withIndex("active", IndexType.BOOL)
                    .withIndex("created", IndexType.DATETIME);
        }
        Path directory = Directories.recreate(set.directory().resolve("filtered-grape"));
        List<Column> columns = List.of(Column.dense(0, set.dimension(), set.metric()));
        return new FilteredGrape(
                workload, schema, PointStore.create(PointStoreConfig.of(directory, columns, BUDGET_BYTES)));
    }

    /** Returns the JSON payload of a row. */
    static byte[] payload(FilteredWorkload workload, int row) {
        int rank = workload.rank(row);
        return Payloads.toBytes(Payloads.empty()
                .put(FilteredWorkload.RANK, rank)
                .put(FilteredWorkload.TOPIC, workload.topic(row))
                .put("price", rank % 10_000 / 100.0)
                .put("active", rank % 2 == 0)
                .put("created", Instant.ofEpochSecond(1_700_000_000L + row).toString()));
    }

    /** Stores one row for each payload, and waits for the payload index. */
    void load(List<byte[]> payloads) {
        payloadIndex.define(schema);
        Row row = new Row();
        for (int id = 0; id < payloads.size(); id++) {
            store.put(row.reset(0, id, 1)
                    .putPayload(payloads.get(id))
                    .putDense(store.columns().getFirst(), workload.vector(id)));
            if (id % BATCH == 0) {
                store.publish();
            }
        }
        store.publish();
        while (payloadIndex.pendingRows() > 0) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    /** Returns the CPU time of the calling thread and of the threads that this store has started. */
    long cpuNs() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.equals(Thread.currentThread()) || !earlierThreads.contains(thread))
                .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()))
                .sum();
    }

    /** Builds the graph until it is complete or has about {@code maxRows} rows. */
    void buildGraph(int maxRows) {
        while (store.size() - graph.backlog() < maxRows && graph.buildWork(BATCH) > 0) {
            Thread.onSpinWait();
        }
    }

    /** Returns the nearest rows; {@code ef} 0 selects the default. */
    int[] search(FilteredWorkload.Search search, int ef, boolean exact) {
        return execute(search, ef, exact).hits().stream()
                .mapToInt(hit -> (int) hit.id().number())
                .toArray();
    }

    /** Returns the strategy that answers a search with the default {@code ef}. */
    String plan(FilteredWorkload.Search search) {
        return execute(search, 0, false).plan().strategy();
    }

    private StageResult.Points execute(FilteredWorkload.Search search, int ef, boolean exact) {
        QueryRequest request = QueryRequest.nearest(search.query())
                .filter(search.grape())
                .ef(ef)
                .exact(exact)
                .limit(FilteredWorkload.K)
                .withPayload(PayloadSelector.NONE);
        try (PayloadSearcher searcher = payloadIndex.searcher(view.begin(), schema, WorkMeter.UNLIMITED)) {
            StageContext context = new StageContext(view, schema, searcher, Expiry.NEVER, WorkMeter.UNLIMITED, true, 1);
            return (StageResult.Points) new StageExecutor(context, FilteredWorkload.K, Integer.MAX_VALUE, _ -> {})
                    .execute(Stage.Points.of(request), List.of());
        } finally {
            view.end();
        }
    }

    @Override
    public void close() {
        view.close();
        payloadIndex.discard();
        indexer.close();
        graph.close();
        store.close();
    }
}
