package io.grape.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class StealTimeTest {
    private final StealTime before = StealTime.parse("cpu  100 0 50 800 10 0 5 35 0 0");

    @Test
    void percentageDoesNotCountGuestTimeTwice() {
        assertThat(StealTime.parse("cpu  200 0 70 830 10 0 5 85 60 0").percentSince(before))
                .isEqualTo(25);
    }

    @Test
    void percentageIsNaNWhenNoTicksElapsed() {
        assertThat(before.percentSince(before)).isNaN();
    }
}
