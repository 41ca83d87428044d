package io.grape.vectors.tokens;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;

class BestRowsProperty {
    @SeededTest(cases = 100)
    void keepsWhatAStableSortPutsFirst(@Range(min = 1, max = 50) int limit, long seed) {
        Random random = new Random(seed);
        int[] scores =
                random.ints(random.nextInt(600), 0, random.nextInt(1, 300)).toArray();
        BestRows best = new BestRows(limit);

        IntStream.range(0, scores.length).forEach(row -> best.offer(row, scores[row] - 100));

        assertThat(best.sorted().stream().map(BestRows.Scored::row))
                .containsExactlyElementsOf(IntStream.range(0, scores.length)
                        .boxed()
                        .sorted(Comparator.comparing(row -> -scores[row]))
                        .limit(limit)
                        .toList());
    }
}
