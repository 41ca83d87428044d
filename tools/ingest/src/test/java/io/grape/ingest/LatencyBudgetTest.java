package io.grape.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LatencyBudgetTest {
    @Test
    void rateDropsQuicklyAndRecoversGradually() {
        LatencyBudget budget = new LatencyBudget(2_000_000, Double.POSITIVE_INFINITY);
        assertThat(budget.adjustRate(1_000_000, 50_000)).isInfinite();
        assertThat(budget.adjustRate(3_000_000, 50_000)).isEqualTo(35_000);
        assertThat(budget.adjustRate(3_000_000, 35_000)).isEqualTo(24_500);
        assertThat(budget.adjustRate(2_000_000, 24_500)).isEqualTo(24_500 * 1.1);
        for (int i = 0; i < 100; i++) {
            budget.adjustRate(9_000_000, 100);
        }
        assertThat(budget.adjustRate(9_000_000, 0)).isEqualTo(LatencyBudget.MIN_POINTS_PER_SECOND);
        LatencyBudget bounded = new LatencyBudget(2_000_000, 1000);
        assertThat(bounded.adjustRate(3_000_000, 900)).isEqualTo(630);
        for (int i = 0; i < 100; i++) {
            bounded.adjustRate(1, 630);
        }
        assertThat(bounded.adjustRate(1, 630)).isEqualTo(1000);
    }

    @Test
    void minimumRateNeverExceedsConfiguredMaximum() {
        LatencyBudget budget = new LatencyBudget(2_000_000, 20);
        assertThat(budget.adjustRate(9_000_000, 20)).isEqualTo(20);
        assertThat(budget.adjustRate(1_000_000, 20)).isEqualTo(20);
    }
}
