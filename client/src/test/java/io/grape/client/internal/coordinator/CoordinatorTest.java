package io.grape.client.internal.coordinator;

import static io.grape.model.query.QueryRequest.nearest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.Expression;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.grape.model.query.LookupFrom;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Grouping;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks what the coordinator sends, and how it merges scripted replies from two groups. */
class CoordinatorTest {
    private static final StagePlan PLAN = new StagePlan("graph", false, 9, List.of(), 64, 0, 7);

    private final List<List<Stage>> requests = new ArrayList<>();
    private final ArrayDeque<List<StageResult>> script = new ArrayDeque<>();
    private final Coordinator coordinator = new Coordinator(new ScriptedTransport(), () -> 1, null);
    private int maxStages = Stage.MAX_PER_REQUEST;

    private final class ScriptedTransport implements UnkeyedTransport {
        @Override
        public Map<Integer, List<StageResult>> send(List<Stage> stages) {
            if (stages.size() > maxStages) {
                throw new GrapeException(ErrorCode.MESSAGE_TOO_LARGE, "too large");
            }
            requests.add(stages);
            List<List<StageResult>> replies =
                    stages.stream().map(stage -> script.remove()).toList();
            return Map.of(
                    1,
                    replies.stream().map(List::getFirst).toList(),
                    2,
                    replies.stream().map(List::getLast).toList());
        }

        @Override
        public StageTransport to(String collection) {
            return new ScriptedTransport();
        }

        @Override
        public void checkDeadline() {}
    }

    /** The vector of a point is its id. */
    private static StageHit hit(long id, float score, Object... keys) {
        return new StageHit(
                PointId.of(id), 1, score, null, new byte[0], Map.of("", Vector.dense(id)), List.of(keys), null);
    }

    private static StageResult points(StageHit... hits) {
        return new StageResult.Points(List.of(hits), Metric.DOT, null, PLAN);
    }

    private void reply(StageResult first, StageResult second) {
        script.add(List.of(first, second));
    }

    private Stage.Points sent(int request) {
        return (Stage.Points) requests.get(request).getFirst();
    }

    private String query(QueryRequest request) {
        return coordinator.query(List.of(request)).getFirst().toHits(request).stream()
                .map(hit -> String.format(Locale.ROOT, "%s:%.2f", hit.id(), hit.score()))
                .collect(Collectors.joining(" "));
    }

    @Test
    void nearestTakesOneRoundTripAndAppliesTheOffsetAfterMerging() {
        reply(points(hit(9, 3), hit(4, 2), hit(5, 1)), points(hit(9, 3), hit(2, 2)));
        assertThat(query(nearest(1).offset(1).limit(2))).isEqualTo("2:2.00 4:2.00");
        assertThat(requests).containsExactly(List.of(Stage.Points.of(nearest(1).limit(3))));
    }

    @Test
    void fusionRanksMergedPrefetchesThatShareOneRoundTrip() {
        for (int i = 0; i < 3; i++) {
            reply(points(hit(1, 3), hit(3, 1)), points(hit(2, 2)));
            reply(points(hit(3, 8)), points());
        }
        QueryRequest rrf = QueryRequest.rrf(nearest(1), nearest(2)).where(Filter.hasVector(""));
        assertThat(query(rrf.scoreThreshold(0.5f))).isEqualTo("3:0.75 1:0.50");
        assertThat(query(rrf.query(new Query.Rrf(1, List.of(2f, 0f))))).isEqualTo("1:2.00 2:1.00 3:0.67");
        assertThat(query(rrf.query(Query.Dbsf.DEFAULT))).isEqualTo("3:0.83 1:0.67 2:0.50");
        assertThat(requests).hasSize(3);
        assertThat(sent(0).request()).isEqualTo(nearest(1).where(Filter.hasVector("")));
    }

    @Test
    void sampleIsMergedByPrioritiesThatTheCallerDoesNotSee() {
        reply(points(drawn(5, 0.9), drawn(1, 0.2)), points(drawn(5, 0.8), drawn(7, 0.7), drawn(3, 0.6)));
        List<StageHit> hits = new Coordinator(new ScriptedTransport(), () -> Long.MAX_VALUE / 5, null)
                .query(List.of(QueryRequest.sample().limit(3)))
                .getFirst()
                .hits();
        assertThat(hits).extracting(hit -> hit.id().number()).containsExactly(5L, 7L, 3L);
        assertThat(hits).allMatch(hit -> hit.orderValue() == null);
    }

    private static StageHit drawn(long id, double priority) {
        return new StageHit(PointId.of(id), 1, 1, priority, new byte[0], Map.of(), List.of(), null);
    }

    @Test
    void rescoringReceivesOnlyTheOverallBestOfAPrefetch() {
        reply(points(hit(1, 3)), points(hit(2, 4)));
        reply(points(), points(hit(2, 7)));
        RankedHits result = coordinator
                .query(List.of(nearest(2).prefetch(nearest(1).limit(1))))
                .getFirst();
        assertThat(sent(0).request().withPayload()).isEqualTo(PayloadSelector.NONE);
        assertThat(sent(1).prefetched()).containsExactly(Map.of(PointId.of(2), 4f));
        assertThat(result.plans()).hasSize(4).first().asString().startsWith("query.prefetch[0], group 1: graph");
    }

    @Test
    void idsAreResolvedAndExcludedUnlessTheyBelongToAnotherCollection() {
        for (int i = 0; i < 5; i++) {
            reply(points(hit(7, 1)), points());
        }
        PointId id = PointId.of(7);
        Vector vector = Vector.dense(7);
        query(QueryRequest.discover(id, new Query.Pair(vector, id)));
        assertThat(sent(1).request())
                .isEqualTo(QueryRequest.discover(vector, new Query.Pair(vector, vector))
                        .where(Filter.not(Filter.hasId(7))));
        query(QueryRequest.recommend(List.of(id), List.of()).lookupFrom(new LookupFrom("other", null)));
        assertThat(sent(3).request()).isEqualTo(QueryRequest.recommend(List.of(vector), List.of()));
        assertThatThrownBy(() -> query(nearest(PointId.of(8)))).hasMessageContaining("No point with id 8");
    }

    @Test
    void statisticsAreAddedUpAndSentBack() {
        reply(new StageResult.Statistics(5, List.of(1L)), new StageResult.Statistics(6, List.of(2L)));
        reply(points(hit(1, 1)), points());
        assertThat(query(QueryRequest.text("a"))).isEqualTo("1:1.00");
        assertThat(sent(1).statistics()).isEqualTo(new StageResult.Statistics(11, List.of(3L)));
        reply(points(hit(1, 1)), new StageResult.Statistics(6, List.of(2L)));
        assertThatThrownBy(() -> query(QueryRequest.text("a"))).hasMessageContaining("redefined");
    }

    @Test
    void mmrKeepsTheOriginalScores() {
        reply(points(hit(9, 9), hit(1, 1)), points(hit(8, 8)));
        assertThat(query(nearest(1).mmr(0.5f, 3).limit(2))).isEqualTo("9:9.00 1:1.00");
        assertThat(sent(0).request()).isEqualTo(nearest(1).limit(3).withVectors(VectorSelector.of("")));
    }

    @Test
    void scrollContinuesWhereAGroupCutItsPageShort() {
        reply(
                new StageResult.Points(List.of(hit(1, 1)), Metric.DOT, IdPosition.first(PointId.of(3)), PLAN),
                points(hit(2, 1), hit(4, 1)));
        reply(points(hit(3, 1)), points(hit(4, 1)));
        assertThat(coordinator.scroll(ScrollRequest.all(), 10).hits())
                .extracting(StageHit::id)
                .isEqualTo(PointId.list(1, 2, 3, 4));
        assertThat(sent(1).from()).isEqualTo(IdPosition.first(PointId.of(3)));
    }

    @Test
    void facetCountsAValueOnlyOnceEveryGroupHasReportedIt() {
        StageResult second = new StageResult.Facet(List.of(new FacetCount("b", 2), new FacetCount("c", 3)), false);
        reply(new StageResult.Facet(List.of(new FacetCount("a", 3)), true), second);
        reply(new StageResult.Facet(List.of(new FacetCount("b", 2)), false), second);
        assertThat(coordinator.facet(FacetRequest.of("k").limit(2)))
                .containsExactly(new FacetCount("b", 4), new FacetCount("a", 3));
    }

    @Test
    void groupsAreDiscoveredFilledAndLookedUp() {
        reply(points(hit(1, 9, "a"), hit(2, 8, "a"), hit(3, 7, "a")), points(hit(4, 6, 40L)));
        reply(points(hit(5, 1, 40L)), points(hit(4, 6, 40L)));
        reply(points(hit(40, 1)), points());
        List<HitGroup> groups = coordinator.groups(
                nearest(1).limit(2).groupBy("k").groupSize(2).lookup(GroupsRequest.Lookup.in("other")));
        assertThat(groups)
                .extracting(
                        HitGroup::key,
                        group -> group.hits().stream().map(Hit::id).toList(),
                        group -> group.lookup() != null)
                .containsExactly(tuple("a", PointId.list(1, 2), false), tuple(40L, PointId.list(4, 5), true));
        assertThat(sent(1).grouping()).isEqualTo(new Grouping(2, 2, List.of(40L)));
    }

    @Test
    void filteredGroupsTakeOnlyTwoStages() {
        reply(points(hit(1, 9, "a")), points(hit(3, 6, "b")));
        reply(points(hit(1, 9, "a"), hit(4, 1, "b")), points(hit(2, 7, "a"), hit(3, 6, "b")));
        QueryRequest filtered = nearest(1).limit(2).where(Filter.field("n").lt(5));
        assertThat(coordinator.groups(filtered.groupBy("k").groupSize(2)))
                .flatExtracting(HitGroup::hits)
                .extracting(Hit::id)
                .isEqualTo(PointId.list(1, 2, 3, 4));
        assertThat(sent(0).grouping()).isEqualTo(new Grouping(2, 2, List.of()));
        assertThat(sent(1).grouping()).isEqualTo(new Grouping(2, 2, List.of("a", "b")));
    }

    @Test
    void formulaChoosesTheKeysAfterRankingAllRoundsTogether() {
        StageHit a = hit(1, 0.9f, "a");
        StageHit b = hit(2, 5, "b");
        StageHit c = hit(3, 4, "c");
        for (StageResult round : List.of(points(a), points(b, c), points(b, c, a))) {
            reply(round, points());
            reply(round, points());
        }
        QueryRequest formula = QueryRequest.formula(Expression.score(), nearest(1));
        assertThat(coordinator.groups(formula.limit(2).groupBy("k").groupSize(1)))
                .extracting(HitGroup::key)
                .containsExactly("b", "c");
        assertThat(sent(4).request().limit()).isEqualTo(3);
    }

    @Test
    void roundsWidenTheirPrefetchesWhileTheyFindKeys() {
        for (long key = 0; key < 3; key++) {
            StageResult round = points(hit(2 * key, 1, key), hit(2 * key + 1, 1, key));
            reply(round, points());
            reply(round, points());
        }
        QueryRequest rescored = nearest(1).prefetch(nearest(1).limit(2));
        assertThat(coordinator.groups(rescored.limit(3).groupBy("k").groupSize(1)))
                .hasSize(3);
        assertThat(sent(4).request().limit()).isEqualTo(4);
    }

    @Test
    void roundsFindGroupsWithFiltersAndALateBetterGroupComesFirst() {
        // Each round has a stage for the prefetch and one for the query.
        for (StageResult round : List.of(
                points(hit(1, 8, "a"), hit(2, 7, "a"), hit(3, 6, "a"), hit(4, 5, "a")),
                points(hit(5, 9, "b")),
                points(hit(6, 1, "b")))) {
            reply(round, points());
            reply(round, points());
        }
        assertThat(coordinator.groups(nearest(1)
                        .prefetch(nearest(1).limit(4))
                        .limit(2)
                        .groupBy("k")
                        .groupSize(2)))
                .flatExtracting(HitGroup::hits)
                .extracting(Hit::id)
                .isEqualTo(PointId.list(5, 6, 1, 2));
        assertThat(List.of(sent(2), sent(4)))
                .allMatch(stage ->
                        stage.grouping() == null && !stage.request().filter().isAll());
    }

    @Test
    void matrixSearchesWithinTheSampleAndSplitsAnOversizedBatch() {
        maxStages = 1;
        reply(points(sparseHit(3)), points(sparseHit(2)));
        reply(points(hit(3, 6)), points());
        reply(points(), points(hit(2, 6)));
        assertThat(coordinator.matrix(MatrixRequest.of(2, 1)).pairs())
                .containsExactly(
                        new DistanceMatrix.Pair(PointId.of(2), PointId.of(3), 6),
                        new DistanceMatrix.Pair(PointId.of(3), PointId.of(2), 6));
        assertThat(sent(1).prefetched().getFirst()).containsOnlyKeys(PointId.of(3));
    }

    private static StageHit sparseHit(long id) {
        Vector vector = Vector.sparse(new int[] {1}, new float[] {id});
        return new StageHit(PointId.of(id), 1, 1, null, new byte[0], Map.of("", vector), List.of(), null);
    }

    @Test
    void denseMatrixTakesItsMetricFromTheGroupsInsteadOfTheCatalog() {
        StageResult probe = new StageResult.Points(List.of(), Metric.MANHATTAN, null, PLAN);
        reply(points(hit(7, 1)), points(hit(2, 1)));
        reply(probe, probe);
        assertThat(coordinator.matrix(MatrixRequest.of(2, 1)).pairs())
                .extracting(DistanceMatrix.Pair::score)
                .containsExactly(5f, 5f);
    }

    @Test
    void denseMatrixWithTooManyPairsIsRefusedBeforeItIsComputed() {
        reply(points(LongStream.range(0, 2000).mapToObj(id -> hit(id, 1)).toArray(StageHit[]::new)), points());
        assertThatThrownBy(() -> coordinator.matrix(MatrixRequest.of(2000, 2000)))
                .hasMessageContainingAll("268435456", "lower the sample or the limit");
    }

    @Test
    void resultsOfOneCallAreLimited() {
        StageHit large = new StageHit(PointId.of(1), 1, 1, null, new byte[1 << 20], Map.of(), List.of(), null);
        for (int i = 0; i < 300; i++) {
            reply(points(large), points());
        }
        assertThatThrownBy(() -> coordinator.query(Collections.nCopies(300, nearest(1))))
                .hasMessageContainingAll("268435456", "lower the limit");
    }
}
