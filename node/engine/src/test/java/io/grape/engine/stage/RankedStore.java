package io.grape.engine.stage;

import io.grape.engine.filter.Expiry;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.model.key.StoredIds;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageResult;
import io.grape.vectors.GraphIndexer;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** One group's store with a dense vector. The payload field {@code n} is the id modulo 100, and has no index. */
final class RankedStore implements AutoCloseable {
    final PointStore points;
    final GraphIndexer indexer;
    private final Column column;
    private final CollectionSchema schema;
    private final StoreView view;

    RankedStore(Path directory, int dimension, Metric metric) {
        column = Column.dense(0, dimension, io.grape.vectors.model.Metric.valueOf(metric.name()));
        schema = CollectionSchema.empty().withVector("", VectorSpec.dense(dimension, metric));
        points = PointStore.create(PointStoreConfig.of(directory, List.of(column), 1L << 32));
        indexer = points.newIndexer(0, GraphConfig.of(dimension));
        view = points.newView();
    }

    void put(long id, float... vector) {
        byte[] payload = ("{\"n\":" + id % 100 + "}").getBytes(StandardCharsets.UTF_8);
        points.put(new Row().reset(0, id, 1).putDense(column, vector).putPayload(payload));
        points.publish();
    }

    void delete(long id) {
        points.delete(0, id);
        points.publish();
    }

    void index() {
        int work;
        do {
            work = indexer.buildWork(1000);
        } while (work > 0);
    }

    StageResult.Points run(QueryRequest request) {
        return run(Stage.Points.of(request));
    }

    StageResult.Points run(Stage.Points stage) {
        try (PayloadSearcher searcher = StoreIndex.NONE.searcher(view.begin(), schema, WorkMeter.UNLIMITED)) {
            StageContext context = new StageContext(view, schema, searcher, Expiry.NEVER, WorkMeter.UNLIMITED, true, 1);
            List<StoredIds> keys = Stream.ofNullable(stage.namedKeys())
                    .flatMap(List::stream)
                    .map(StoredIds::new)
                    .toList();
            return (StageResult.Points) new StageExecutor(context, 1 << 14, 1 << 26, _ -> {}).execute(stage, keys);
        } finally {
            view.end();
        }
    }

    @Override
    public void close() {
        view.close();
        indexer.close();
        points.close();
    }
}
