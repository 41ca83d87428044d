package io.grape.cli.demo;

import io.grape.cli.demo.ExactNeighbours.Neighbour;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares search results with {@link ExactNeighbours}, rank by rank.
 *
 * <p>A rank matches if the ids are equal, or if the float64 similarities differ by at most {@value #TOLERANCE}, which
 * float32 arithmetic cannot resolve. Such ties are counted separately. Not thread-safe.
 */
public final class NeighbourCheck {
    /** Similarities within this tolerance are tied. A float32 sum of 100 products is accurate to about 1e-6. */
    static final double TOLERANCE = 2e-6;

    private final ExactNeighbours exact;
    private final WordVectors words;
    private final List<String> differences = new ArrayList<>();
    private int queries;
    private int ties;

    /** @param words vectors that were loaded into the cluster */
    public NeighbourCheck(WordVectors words) {
        this.words = words;
        this.exact = new ExactNeighbours(words);
    }

    /** Compares the hits of a top-{@code k} search for a word with the ground truth. */
    public void compare(int id, int k, List<Hit> hits) {
        queries++;
        List<Neighbour> expected = exact.nearest(id, k);
        if (hits.size() != expected.size()) {
            differences.add(words.word(id) + ": expected " + expected.size() + " neighbours, got " + hits.size());
            return;
        }
        for (int rank = 0; rank < expected.size(); rank++) {
            compareRank(id, rank, expected.get(rank), hits.get(rank));
        }
        if (hits.stream().map(Hit::id).distinct().count() != hits.size()) {
            differences.add(words.word(id) + ": duplicate neighbour");
        }
    }

    private void compareRank(int id, int rank, Neighbour expected, Hit hit) {
        boolean isValidId =
                !hit.id().isUuid() && hit.id().low() >= 0 && hit.id().low() < words.count();
        double cosine = isValidId ? exact.cosine(id, (int) hit.id().low()) : Double.NaN;
        boolean scoreAgrees = Math.abs(cosine - hit.score()) <= TOLERANCE;
        if (scoreAgrees && hit.id().low() == expected.id()) {
            return;
        }
        if (scoreAgrees && Math.abs(cosine - expected.cosine()) <= TOLERANCE) {
            ties++;
            return;
        }
        differences.add(String.format(
                Locale.ROOT,
                "%s, rank %d: got id %s with score %.7f, expected id %d (%s) with score %.7f",
                words.word(id),
                rank + 1,
                hit.id(),
                hit.score(),
                expected.id(),
                words.word(expected.id()),
                expected.cosine()));
    }

    /** Returns the number of ids that appear in both result lists. */
    public static int overlap(List<Hit> first, List<Hit> second) {
        Set<PointId> ids = first.stream().map(Hit::id).collect(Collectors.toSet());
        return (int) second.stream().filter(hit -> ids.contains(hit.id())).count();
    }

    /** Returns how many queries were compared. */
    public int queries() {
        return queries;
    }

    /** Returns the number of ranks where the ids differed but the similarities were tied. */
    public int ties() {
        return ties;
    }

    /** Returns a description of each mismatch. */
    public List<String> differences() {
        return List.copyOf(differences);
    }
}
