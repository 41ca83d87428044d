package io.grape.benchmarks.balance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BalanceBenchmarkTest {
    @Test
    void deviationIsSymmetricAroundMean() {
        assertThat(BalanceBenchmark.withDeviation(90, 90, 120)).containsExactly(20, 90, 90, 120);
        assertThat(BalanceBenchmark.withDeviation(110, 110, 80)).containsExactly(20, 110, 110, 80);
    }
}
