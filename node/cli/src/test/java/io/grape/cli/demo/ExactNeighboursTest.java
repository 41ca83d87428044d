package io.grape.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ExactNeighbours.Neighbour;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ExactNeighboursTest {
    private static final int K = 10;

    private static WordVectors words;
    private static ExactNeighbours exact;
    private static int king;

    @BeforeAll
    static void loadWords() throws IOException {
        words = Repository.words(5000);
        exact = new ExactNeighbours(words);
        king = words.id("king").orElseThrow();
    }

    @Test
    void returnsQueryWordFirstInDescendingSimilarity() {
        List<Neighbour> nearest = exact.nearest(king, K);

        assertThat(nearest).hasSize(K);
        assertThat(nearest.getFirst().id()).isEqualTo(king);
        assertThat(nearest.getFirst().cosine()).isCloseTo(1, org.assertj.core.data.Offset.offset(1e-12));
        assertThat(nearest).isSortedAccordingTo((a, b) -> Double.compare(b.cosine(), a.cosine()));
        assertThat(nearest.stream().map(neighbour -> words.word(neighbour.id())))
                .contains("queen", "prince");
    }

    @Test
    void omitsNoCloserWord() {
        List<Neighbour> nearest = exact.nearest(king, K);
        List<Integer> ids = nearest.stream().map(Neighbour::id).toList();
        for (int id = 0; id < words.count(); id++) {
            if (!ids.contains(id)) {
                assertThat(exact.cosine(king, id)).isLessThan(nearest.getLast().cosine());
            }
        }
    }

    @Test
    void checkAcceptsExactResults() {
        NeighbourCheck check = new NeighbourCheck(words);
        check.compare(king, K, hits(exact.nearest(king, K)));

        assertThat(check.differences()).isEmpty();
        assertThat(check.queries()).isEqualTo(1);
        assertThat(check.ties()).isZero();
    }

    @Test
    void checkReportsMisorderedMisscoredMissingAndDuplicateHits() {
        List<Hit> swapped = hits(exact.nearest(king, K));
        swapped.add(1, swapped.remove(2));
        assertDifference(swapped, "rank 2");

        List<Hit> wrongScore = hits(exact.nearest(king, K));
        wrongScore.set(3, hit(wrongScore.get(3).id().number(), 0.1f));
        assertDifference(wrongScore, "rank 4");

        assertDifference(hits(exact.nearest(king, K)).subList(0, K - 1), "expected 10 neighbours, got 9");

        List<Hit> duplicated = hits(exact.nearest(king, K));
        duplicated.set(2, duplicated.get(1));
        assertDifference(duplicated, "duplicate neighbour");

        List<Hit> unknown = hits(exact.nearest(king, K));
        unknown.set(5, hit(5000, 0.5f));
        assertDifference(unknown, "id 5000");
    }

    private static void assertDifference(List<Hit> hits, String text) {
        NeighbourCheck check = new NeighbourCheck(words);
        check.compare(king, K, hits);
        assertThat(check.differences())
                .anySatisfy(difference -> assertThat(difference).contains(text).startsWith("king"));
    }

    private static List<Hit> hits(List<Neighbour> neighbours) {
        List<Hit> hits = new ArrayList<>();
        for (Neighbour neighbour : neighbours) {
            hits.add(hit(neighbour.id(), (float) neighbour.cosine()));
        }
        return hits;
    }

    private static Hit hit(long id, float score) {
        return new Hit(PointId.of(id), 1, score, Payloads.empty(), Map.of(), null);
    }
}
