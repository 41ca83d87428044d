package io.grape.benchmarks.stores;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class EfTuningTest {
    @ParameterizedTest
    @CsvSource({"1, 10, 11", "17, 17, 17", "100, 100, 105", "900, 900, 945", "5000, 1000, 1000"})
    void tuningFindsNearlyTheSmallestSufficientEf(int needed, int min, int max) {
        assertThat(EfTuning.smallestEf(ef -> ef >= needed)).isBetween(min, max);
    }
}
