package io.grape.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StolenTimeTest {
    private final StolenTime before = StolenTime.of("cpu  100 0 50 800 10 0 5 35 0 0");

    @Test
    void itIsAShareOfAllTimeInWhichGuestsAreNotCountedTwice() {
        assertThat(StolenTime.of("cpu  200 0 70 830 10 0 5 85 60 0").percentSince(before))
                .isEqualTo(25);
    }

    @Test
    void whereNoTimeWasCountedThereIsNoFigure() {
        assertThat(before.percentSince(before)).isNaN();
    }
}
