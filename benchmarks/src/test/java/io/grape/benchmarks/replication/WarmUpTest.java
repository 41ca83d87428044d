package io.grape.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class WarmUpTest {
    private double ran;

    /** Returns the seconds that a contender is warmed up for whose compilers have half of its time for so long, and a hundredth then. */
    private double warmUp(WarmUp warmUp, double compilingSeconds) {
        double said = warmUp.run(seconds -> ran += seconds, () -> {
            double young = Math.min(ran, compilingSeconds);
            return new ProcessorTime(ran, young / 2 + (ran - young) / 100);
        });
        assertThat(said).isEqualTo(ran);
        return said;
    }

    @Test
    void itEndsWithTheFirstPassInWhichCompilersWereQuiet() {
        assertThat(warmUp(new WarmUp(20, 180), 50)).isEqualTo(50 + WarmUp.PASS_SECONDS);
    }

    @Test
    void whoHasNothingToCompileIsWarmedUpForTheLeastAllTheSame() {
        assertThat(warmUp(new WarmUp(20, 180), 0)).isEqualTo(20);
    }

    @Test
    void whoNeverEndsIsMeasuredAsItIs() {
        assertThat(warmUp(new WarmUp(20, 45), 1_000)).isEqualTo(45);
    }

    @Test
    void whereTheSystemDoesNotTellItTakesTheLeast() {
        assertThat(new WarmUp(20, 180).run(_ -> {}, () -> new ProcessorTime(Double.NaN, Double.NaN)))
                .isEqualTo(20);
    }

    @Test
    void itCannotEndBeforeItsLeast() {
        assertThatIllegalArgumentException().isThrownBy(() -> new WarmUp(20, 19));
    }
}
