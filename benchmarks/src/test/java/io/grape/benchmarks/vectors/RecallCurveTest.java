package io.grape.benchmarks.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests lookups within and outside the measured recall range. */
@Tag("extended")
class RecallCurveTest {
    private final RecallCurve curve = new RecallCurve("any", new int[] {10, 40, 160});

    @Test
    void interpolatesLogLinearlyBetweenEfValues() {
        addRound(0, 0.8, 1_000);
        addRound(1, 0.9, 4_000);
        assertThat(curve.atRecall(0.85).perSecond()).isCloseTo(500_000, within(1e-3));
        assertThat(curve.atRecall(0.85).ef()).isEqualTo(20);
        assertThat(curve.atRecall(0.9).perCpuSecond()).isCloseTo(125_000, within(1e-3));
    }

    @Test
    void clampsBelowMeasuredRecallAndReturnsNaNAbove() {
        addRound(0, 0.8, 1_000);
        assertThat(curve.atRecall(0.5).ef()).isEqualTo(10);
        assertThat(curve.atRecall(0.81).perSecond()).isNaN();
        assertThat(curve.points()).hasSize(1);
    }

    @Test
    void throughputIsMedianAcrossRounds() {
        addRound(0, 0.8, 1_000);
        addRound(0, 0.8, 1_000_000);
        addRound(0, 0.8, 2_000);
        assertThat(curve.points().getFirst().perSecond()).isCloseTo(500_000, within(1e-3));
    }

    /** Adds a round of two queries. */
    @Test
    void onlyTheValuesAroundATargetAreMeasuredAgain() {
        DriverProcess.Pass pass = new DriverProcess.Pass(new DriverProcess.Timing(1, 1), new int[0], new long[] {1});
        curve.add(0, pass, 0.9);
        assertThat(curve.needs(1, 0.95)).isTrue();
        curve.add(1, pass, 0.96);

        assertThat(curve.needs(2, 0.95)).isFalse();
        assertThat(IntStream.range(0, 4).filter(i -> curve.brackets(i, new double[] {0.95, 0.99})))
                .containsExactly(0, 1);
        assertThat(curve.firstReaching(0.95).recall()).isEqualTo(0.96);
    }

    private void addRound(int efIndex, double recall, long queryNs) {
        DriverProcess.Timing timing = new DriverProcess.Timing(2 * queryNs, 2 * 2 * queryNs);
        curve.add(efIndex, new DriverProcess.Pass(timing, new int[0], new long[] {queryNs, queryNs}), recall);
    }
}
