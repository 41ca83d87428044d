package io.grape.engine.stage;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.engine.filter.Expiry;
import io.grape.engine.index.PayloadSearcher;
import io.grape.engine.index.StoreIndex;
import io.grape.model.Payloads;
import io.grape.model.filter.Filter;
import io.grape.model.query.Expression;
import io.grape.model.query.Query;
import io.grape.model.schema.CollectionSchema;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormulaScorerTest {
    @Test
    void conditionsShareOneCopyOfThePayload(@TempDir Path directory) {
        List<Expression> conditions = IntStream.range(0, 100)
                .<Expression>mapToObj(
                        i -> new Expression.Condition(Filter.field("n").gt(i)))
                .toList();
        Query.Formula formula = new Query.Formula(new Expression.Sum(conditions), Map.of());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (PointStore store = PointStore.create(PointStoreConfig.of(directory, List.of(), 1L << 30))) {
            store.put(new Row()
                    .reset(0, 1, 1)
                    .putPayload(Payloads.toBytes(Payloads.of(Map.of("n", 7, "text", "x".repeat(1 << 20))))));
            store.publish();
            try (StoreView view = store.newView().begin();
                    PayloadSearcher searcher = StoreIndex.NONE.searcher(view, CollectionSchema.empty(), _ -> {})) {
                StageContext context =
                        new StageContext(view, CollectionSchema.empty(), searcher, Expiry.NEVER, _ -> {}, true, 1);
                long before = threads.getCurrentThreadAllocatedBytes();

                double score = new FormulaScorer(context, formula, List.of()).applyAsDouble(view.find(0, 1));

                assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(50L << 20);
                assertThat(score).isEqualTo(7);
            }
        }
    }
}
