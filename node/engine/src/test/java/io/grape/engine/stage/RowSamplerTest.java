package io.grape.engine.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.filter.Filter;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowSamplerTest {
    @TempDir
    Path directory;

    private RankedStore group(long firstId, int points) {
        RankedStore store = new RankedStore(directory.resolve("from" + firstId), 1, Metric.DOT);
        LongStream.range(firstId, firstId + points).forEach(id -> store.put(id, 1));
        return store;
    }

    private static Stage.Points sample(Filter filter, int limit, long seed) {
        return new Stage.Points(
                QueryRequest.sample().where(filter).limit(limit), List.of(), null, seed, null, null, null, null, false);
    }

    @Test
    void drawsRowsInProportionToTheSample() {
        try (RankedStore store = group(0, 5000)) {
            assertThat(store.run(sample(Filter.all(), 10, 1)).plan().scanned()).isEqualTo(10);
            StageResult.Points filtered = store.run(sample(Filter.field("n").lt(25), 10, 1));
            assertThat(filtered.hits()).hasSize(10).allMatch(hit -> hit.id().number() % 100 < 25);
            assertThat(filtered.plan().scanned()).isLessThan(100);
            assertThat(store.run(sample(Filter.field("n").lt(1), 99, 1)).hits())
                    .extracting(StageHit::id)
                    .hasSize(50)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void mergedSampleIsUniformOverUnequalGroups() {
        try (RankedStore small = group(0, 3);
                RankedStore large = group(100, 40);
                RankedStore other = group(200, 4)) {
            large.delete(105);
            Map<Long, Integer> counts = new HashMap<>();
            for (int seed = 0; seed < 3000; seed++) {
                Stage.Points stage = sample(Filter.field("n").lt(14), 2, seed);
                List<StageHit> hits = new ArrayList<>(other.run(stage).hits());
                hits.addAll(small.run(stage).hits());
                hits.addAll(large.run(stage).hits());
                Ranking.best(hits, Ranking.of(stage, Metric.DOT), StageHit::id, 2)
                        .forEach(hit -> counts.merge(hit.id().number(), 1, Integer::sum));
            }
            assertThat(counts.values())
                    .hasSize(20)
                    .allSatisfy(count -> assertThat(count).isBetween(240, 360));
        }
    }

    @Test
    void groupsOfEqualSizeDrawIndependently() {
        try (RankedStore first = group(0, 50);
                RankedStore second = group(100, 50)) {
            Stage.Points stage = sample(Filter.all(), 1, 7);
            assertThat(first.run(stage).hits().getFirst().orderValue())
                    .isNotEqualTo(second.run(stage).hits().getFirst().orderValue());
        }
    }
}
