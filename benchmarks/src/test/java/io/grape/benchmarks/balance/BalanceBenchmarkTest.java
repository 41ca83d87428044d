package io.grape.benchmarks.balance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class BalanceBenchmarkTest {
    @Test
    void deviationIsSymmetricAroundMean() {
        assertThat(BalanceBenchmark.deviationPercent(90, 90, 120)).isEqualTo(20);
        assertThat(BalanceBenchmark.deviationPercent(110, 110, 80)).isEqualTo(20);
    }
}
