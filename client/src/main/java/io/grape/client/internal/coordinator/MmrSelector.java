package io.grape.client.internal.coordinator;

import io.grape.model.Vector;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Similarity;
import io.grape.model.stage.StageHit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/** Picks hits that are near the query and far from each other; see Carbonell and Goldstein (1998). */
record MmrSelector(Metric metric, String using, double diversity) {
    /**
     * Returns up to {@code limit} hits in the order in which they were picked. A tie goes to the nearer candidate.
     *
     * @param candidates hits that carry the compared vector, nearest first
     */
    List<StageHit> select(List<StageHit> candidates, int limit, Runnable checkDeadline) {
        double[] redundancy = new double[candidates.size()];
        Arrays.fill(redundancy, Double.NEGATIVE_INFINITY);
        BitSet remaining = new BitSet();
        remaining.set(0, candidates.size());
        List<StageHit> picked = new ArrayList<>();
        while (picked.size() < limit && !remaining.isEmpty()) {
            int best = remaining.nextSetBit(0);
            double bestValue = Double.NEGATIVE_INFINITY;
            for (int i = best; i >= 0 && !picked.isEmpty(); i = remaining.nextSetBit(i + 1)) {
                checkDeadline.run();
                StageHit candidate = candidates.get(i);
                redundancy[i] =
                        Math.max(redundancy[i], Similarity.of(metric, vectorOf(candidate), vectorOf(picked.getLast())));
                double value =
                        (1 - diversity) * Similarity.fromScore(metric, candidate.score()) - diversity * redundancy[i];
                if (value > bestValue) {
                    best = i;
                    bestValue = value;
                }
            }
            remaining.clear(best);
            picked.add(candidates.get(best));
        }
        return picked;
    }

    private Vector vectorOf(StageHit hit) {
        return Objects.requireNonNull(hit.vectors().get(using));
    }
}
