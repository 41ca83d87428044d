package io.grape.cli.recall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecallMeterTest {
    private static final Measurement EXACT = new Measurement(0, 1, 0, 1, 1, true);

    @Test
    void tiedPointReplacesNeighbourButNotNearerOne() {
        assertThat(RecallMeter.recall(List.of(1f, 2f, 2f, 2f), List.of(1f, 2f, 2f, 2f), false))
                .isEqualTo(1);
        assertThat(RecallMeter.recall(List.of(1f, 2f, 2f, 2f), List.of(2f, 2f, 2f, 2f), false))
                .isEqualTo(0.75);
        assertThat(RecallMeter.recall(List.of(4f, 3f, 2f, 1f), List.of(3f, 1f, 0f), true))
                .isEqualTo(0.5);
    }

    @Test
    void blendedQueryIsNeitherStoredNorCentral() {
        List<float[]> vectors = List.of(new float[] {0, 5}, new float[] {4, 5}, new float[] {2, 5}, new float[] {2, 9});
        assertThat(QuerySampler.blend(vectors)).containsExactly(4, 8);
    }

    @Test
    void summarizesQueries() {
        assertThat(Measurement.of(16, new double[] {0.5, 1}, new long[] {3_000_000, 1_000_000}, false))
                .isEqualTo(new Measurement(16, 0.75, 0.5, 1, 3, false));
    }

    @Test
    void recommendsSmallestEfThatReachesTargetBeyondSamplingError() {
        assertThat(report(0, 0.95).lines(ef -> "set " + ef)).endsWith("  set 32");
        assertThat(report(0, 0.999).reachesTarget()).isFalse();
        assertThat(report(0, 0.999).lines(ef -> "set").getLast()).startsWith("No measured ef");
        assertThat(report(500, 0.95).lines(ef -> "set").getLast()).contains("500 vectors are not indexed");
    }

    private static RecallReport report(long unindexed, double target) {
        List<Measurement> steps = List.of(
                new Measurement(16, 0.96, 0.02, 1, 1, false),
                new Measurement(32, 0.97, 0.01, 1, 1, false),
                new Measurement(64, 0.99, 0, 1, 1, false));
        return new RecallReport(new RecallReport.Setup("c", 1000, unindexed, 9, true, 10, target), EXACT, EXACT, steps);
    }
}
