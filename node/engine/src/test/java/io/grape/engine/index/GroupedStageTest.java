package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.StorageColumns;
import io.grape.engine.filter.Expiry;
import io.grape.engine.stage.StageContext;
import io.grape.engine.stage.StageExecutor;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.stage.Grouping;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import io.grape.vectors.model.Column;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the rows that the stages of a grouped multi-vector query read. The score of a point is its id. */
class GroupedStageTest {
    private static final int POINTS = 3_000;
    private static final int CHUNKS = 100;
    private static final QueryRequest QUERY = QueryRequest.nearest(1).limit(2);

    private IndexFixture fixture;
    private long rowsRead;

    @BeforeEach
    void load(@TempDir Path directory) {
        CollectionSchema schema = CollectionSchema.empty().withVector("", VectorSpec.multi(1, Metric.DOT));
        Column column = StorageColumns.column(schema.columns().getFirst());
        fixture = new IndexFixture(directory, schema, 2, column);
        for (int n = 0; n < POINTS; n++) {
            String payload = "{\"n\":%d,\"doc\":%d}".formatted(n, n / CHUNKS);
            fixture.store.put(IndexFixture.row(n, payload).putMulti(column, new float[][] {{n}}));
        }
        fixture.store.publish();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void clusteredKeysAreNotFoundWithOneScanEach() {
        fixture.define(fixture.schema.withIndex("doc", IndexType.INTEGER));
        fixture.task.run();
        assertThat(run(QUERY, new Grouping(25, 1, List.of())))
                .isEqualTo(IntStream.range(0, 25)
                        .mapToObj(doc -> PointId.of(POINTS - 1 - doc * CHUNKS))
                        .toList());
        assertThat(rowsRead).isLessThan(5L * POINTS);
    }

    @Test
    void findingKeysTestsABroadFilterOnlyOnCompetitiveRows() {
        run(QUERY, null);
        long scoring = rowsRead;
        QueryRequest lowestFirst =
                QueryRequest.nearest(-1).limit(2).where(Filter.field("n").gte(10));
        assertThat(run(lowestFirst, new Grouping(2, 1, List.of()))).isEqualTo(PointId.list(10, 100));
        assertThat(rowsRead - scoring).isLessThan(POINTS / 10);
    }

    @Test
    void findingKeysReadsEachPayloadOnceForTheFilterAndTheKey() {
        run(QUERY, null);
        long scoring = rowsRead;
        assertThat(run(QUERY.where(Filter.field("n").lt(2_500)), new Grouping(25, 1, List.of())))
                .hasSize(25);
        assertThat(rowsRead - scoring).isLessThan(POINTS + POINTS / 10);
    }

    @Test
    void onlyTheRowsWithinTheFilterCountTowardsAnIndexOnTheKey() {
        Grouping fill = new Grouping(1, 2, List.of(0L));
        for (int i = 0; i < AutomaticIndexes.SCANS_PER_INDEX; i++) {
            run(QUERY.where(Filter.hasId(PointId.list(1, 2, 3))), fill);
        }
        assertThat(fixture.automatic.fields()).isEmpty();
        for (int i = 0; i < AutomaticIndexes.SCANS_PER_INDEX; i++) {
            run(QUERY, fill);
        }
        assertThat(fixture.automatic.fields()).hasSize(1);
    }

    private List<PointId> run(QueryRequest request, @Nullable Grouping grouping) {
        try (StoreView view = fixture.store.newView().begin();
                PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, WorkMeter.UNLIMITED)) {
            var context = new StageContext(view, fixture.schema, searcher, Expiry.NEVER, WorkMeter.UNLIMITED, true, 1);
            var result = (StageResult.Points) new StageExecutor(context, 1 << 14, 1 << 26, _ -> {})
                    .execute(
                            new Stage.Points(
                                    request, List.of(), null, 0, PayloadPath.parse("doc"), null, grouping, null, false),
                            List.of());
            rowsRead = view.rowsRead();
            return result.hits().stream().map(StageHit::id).toList();
        }
    }
}
