package io.grape.model.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RankingTest {
    private static StageHit hit(long id, float score, Number value) {
        return new StageHit(PointId.of(id), 1, score, value, new byte[0], Map.of(), List.of(), null);
    }

    private static List<Long> rank(Stage.Points stage, Metric metric) {
        List<StageHit> hits =
                List.of(hit(-1, 0f, Long.MAX_VALUE), hit(2, -0f, Long.MAX_VALUE - 1), hit(3, 1, 0.5), hit(3, 1, 0.5));
        if (stage.request().query() instanceof Query.Sample) {
            // An order value would be taken for a drawn priority.
            hits = hits.stream().map(hit -> hit.rescored(1, null)).toList();
        }
        return Ranking.best(hits, Ranking.of(stage, metric), StageHit::id, 3).stream()
                .map(hit -> hit.id().number())
                .toList();
    }

    @Test
    void tiesGoToTheLowerUnsignedIdAndDuplicatesAreDropped() {
        assertThat(rank(Stage.Points.of(QueryRequest.nearest(1)), Metric.DOT)).containsExactly(3L, 2L, -1L);
        assertThat(rank(Stage.Points.of(QueryRequest.nearest(1)), Metric.MANHATTAN))
                .containsExactly(2L, -1L, 3L);
        assertThat(rank(Stage.Points.of(QueryRequest.of(Query.OrderBy.desc("n"))), Metric.DOT))
                .containsExactly(-1L, 2L, 3L);
        assertThat(Stream.<Object>of("b", 10L, "a", true, 9L, false).sorted(Ranking.FACET_VALUES))
                .containsExactly(false, true, 9L, 10L, "a", "b");
    }

    @Test
    void everyOrderOfASampleIsEquallyLikely() {
        Map<List<Long>, Integer> counts = new HashMap<>();
        for (int seed = 0; seed < 6000; seed++) {
            counts.merge(
                    rank(
                            new Stage.Points(
                                    QueryRequest.sample(), List.of(), null, seed, null, null, null, null, false),
                            Metric.DOT),
                    1,
                    Integer::sum);
        }
        assertThat(counts.values())
                .hasSize(6)
                .allSatisfy(count -> assertThat(count).isBetween(880, 1120));
    }

    @Test
    void similarityFollowsTheMetric() {
        assertThat(Stream.of(Metric.DOT, Metric.COSINE, Metric.EUCLIDEAN, Metric.MANHATTAN)
                        .map(metric -> Similarity.of(metric, Vector.dense(3, 4), Vector.dense(1, 0))))
                .containsExactly(3.0, 0.6, -20.0, -6.0);
        Vector rows = Vector.multi(new float[] {1}, new float[] {-2});
        assertThat(Similarity.of(Metric.DOT, rows, rows)).isEqualTo(1 + 4);
        assertThat(Similarity.of(
                        Metric.DOT,
                        Vector.sparse(new int[] {1, -1}, new float[] {1, 2}),
                        Vector.sparse(new int[] {2, -1}, new float[] {5, 3})))
                .isEqualTo(6);
        assertThat(Similarity.toScore(Metric.EUCLIDEAN, -25)).isEqualTo(5);
        assertThat(Similarity.fromScore(Metric.EUCLIDEAN, 5)).isEqualTo(-25);
    }
}
