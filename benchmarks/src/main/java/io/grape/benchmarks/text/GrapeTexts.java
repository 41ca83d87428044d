package io.grape.benchmarks.text;

import io.grape.engine.filter.Expiry;
import io.grape.engine.index.PayloadIndexer;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.engine.stage.StageContext;
import io.grape.engine.stage.StageExecutor;
import io.grape.engine.text.Bm25Embedder;
import io.grape.model.Bm25;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorSpec;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A store with a BM25 vector, indexed in the background and queried as in a node. */
final class GrapeTexts implements TextEngine {
    private static final String VECTOR = "words";
    private static final CollectionSchema SCHEMA = CollectionSchema.empty().withVector(VECTOR, VectorSpec.bm25());
    private static final Column COLUMN = Column.sparse(0);
    private static final int BATCH = 1_000;
    private static final long BUDGET_BYTES = 32L << 30;
    private static final long POLL_INTERVAL_NS = 10_000_000;

    private final PayloadIndexer indexer = new PayloadIndexer(0);
    private final Row row = new Row();
    private final Bm25 options;
    private final PointStore store;
    private final StoreIndex index;
    private final StoreView view;

    private GrapeTexts(PointStore store, Bm25 options) {
        this.store = store;
        this.options = options;
        this.index = indexer.indexFor(store, corruption -> {
            throw corruption;
        });
        this.view = store.newView();
        index.define(SCHEMA);
    }

    static GrapeTexts create(Path directory, double averageLength) {
        return new GrapeTexts(
                PointStore.create(PointStoreConfig.of(directory, List.of(COLUMN), BUDGET_BYTES)),
                Bm25.DEFAULT.analysis(TextAnalysis.DEFAULT).averageLength(averageLength));
    }

    @Override
    public void add(int id, String text) {
        Vector.Sparse vector = Bm25Embedder.document(
                new Vector.Text(text, options),
                Bm25Tokens.of(SCHEMA.columns().getFirst().spec()));
        store.put(row.reset(0, id, 1).putSparse(COLUMN, vector.indices(), vector.values()));
        if (id % BATCH == 0) {
            store.publish();
        }
    }

    @Override
    public void delete(int id) {
        store.delete(0, id);
    }

    @Override
    public void refresh() {
        store.publish();
        while (index.pendingRows() > 0) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    @Override
    public double[] search(String words, int limit) {
        QueryRequest request = QueryRequest.nearest(new Vector.Text(words, options))
                .using(VECTOR)
                .limit(limit)
                .withPayload(PayloadSelector.NONE);
        try (PayloadSearcher searcher = index.searcher(view.begin(), SCHEMA, WorkMeter.UNLIMITED)) {
            StageContext context = new StageContext(view, SCHEMA, searcher, Expiry.NEVER, WorkMeter.UNLIMITED, true, 1);
            var result = (StageResult.Points) new StageExecutor(context, limit, Integer.MAX_VALUE, _ -> {})
                    .execute(Stage.Points.of(request), List.of());
            return result.hits().stream()
                    .mapToDouble(hit -> hit.score() / (options.k() + 1))
                    .toArray();
        } finally {
            view.end();
        }
    }

    @Override
    public void close() {
        view.close();
        index.discard();
        indexer.close();
        store.close();
    }
}
