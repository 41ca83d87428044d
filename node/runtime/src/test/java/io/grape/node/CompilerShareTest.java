package io.grape.node;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.priority.ScheduledThread.Times;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompilerShareTest {
    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "40, 960, true, behind threads that go first",
        "200, 800, false, among its equals",
        "1, 100, false, with little to compile",
        "0, 0, false, idle"
    })
    void onlyACompilerThatWaitsAndHardlyRunsIsStarved(int ranMs, int waitedMs, boolean isStarved, String how) {
        Times before = new Times(SECONDS.toNanos(5), SECONDS.toNanos(7));
        Times now = new Times(
                before.ranNs() + MILLISECONDS.toNanos(ranMs), before.waitedNs() + MILLISECONDS.toNanos(waitedMs));

        assertThat(CompilerShare.isStarved(before, now, SECONDS.toNanos(1)))
                .as(how)
                .isEqualTo(isStarved);
    }

    @Test
    void threadsThatMostlySleepHaveNoUseForALoan() {
        assertThat(CompilerShare.areBusy(MILLISECONDS.toNanos(170), SECONDS.toNanos(1)))
                .isFalse();
        assertThat(CompilerShare.areBusy(MILLISECONDS.toNanos(550), SECONDS.toNanos(1)))
                .isTrue();
    }
}
