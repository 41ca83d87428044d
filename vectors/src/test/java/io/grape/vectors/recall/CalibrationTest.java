package io.grape.vectors.recall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The simulated queries miss each of ten results with a probability that falls with the effort, and that varies between them. */
class CalibrationTest {
    private static final double EASY = 0.002;
    private static final double HARD = 0.04;

    private final Calibration calibration = new Calibration();
    private Random random = new Random(1);

    @ParameterizedTest
    @CsvSource({"0.002, 0.99", "0.04, 0.99", "0.002, 0.9", "0.04, 0.95", "0.002, 0.999"})
    void settlesAtAnEffortThatJustMeetsTheTarget(double missByDefault, double target) {
        audit(missByDefault, target, 8_000);

        assertThat(miss(missByDefault, calibration.effort(target))).isBetween((1 - target) / 3, 1.1 * (1 - target));
        RecallEstimate estimate = calibration.estimate(0, SearchKind.PLAIN);
        assertThat(1 - miss(missByDefault, calibration.effort(target)))
                .isCloseTo(estimate.recall(), within(1.5 * estimate.margin()));
        assertThat(estimate.isCapped()).isFalse();
        assertThat(estimate.audits()).isEqualTo(8_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void effortStaysSteadyUnderSteadyQueries(int seed) {
        random = new Random(seed);
        double missByDefault = EASY * (1 + seed * seed / 4.0);
        audit(missByDefault, 0.99, 2_000);
        int lowest = calibration.servedLevel();
        int highest = lowest;
        int changes = 0;
        for (int i = 0; i < 10_000; i++) {
            int before = calibration.servedLevel();
            audit(missByDefault, 0.99, 1);
            changes += calibration.servedLevel() == before ? 0 : 1;
            lowest = Math.min(lowest, calibration.servedLevel());
            highest = Math.max(highest, calibration.servedLevel());
        }
        assertThat(highest - lowest).isLessThanOrEqualTo(2);
        assertThat(changes).isLessThanOrEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void followsAChangeOfQueriesInBothDirections(int seed) {
        random = new Random(seed);
        audit(EASY, 0.99, 3_000);

        audit(HARD, 0.99, 60);
        assertThat(miss(HARD, calibration.effort(0.99))).isLessThan(0.02);
        assertThat(calibration.isSettled()).isFalse();

        audit(HARD, 0.99, 1_000);
        audit(EASY, 0.99, 800);
        assertThat(calibration.effort(0.99)).isLessThan(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void hardQueriesComeCloseToTheTargetFromTheStartAndWithoutAuditsAfterADrift(int seed) {
        random = new Random(seed);
        for (int i = 0; i < 100; i++) {
            assertThat(miss(HARD, calibration.effort(0.99))).isLessThan(i < 32 ? 0.02 : 0.041);
            audit(HARD, 0.99, 1);
        }
        audit(EASY, 0.99, 3_000);
        observe(0, 5_000);
        assertThat(calibration.effort(0.99)).isLessThan(0.6);

        observe(-1, 100);

        assertThat(calibration.isSettled()).isFalse();
        for (int i = 0; i < 200; i++) {
            assertThat(miss(HARD, calibration.effort(0.99))).isLessThan(0.025);
            audit(HARD, 0.99, 1);
        }
    }

    /** A busy node can need minutes for the audits of a trial. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void theFirstAuditsOfMuchHarderQueriesRaiseTheEffortAndShowInTheEstimate(int seed) {
        random = new Random(seed);
        audit(EASY, 0.99, 3_000);
        observe(0, 5_000);
        observe(-1, 100);
        double harder = 1.5 * HARD;

        audit(harder, 0.99, 1);
        assertThat(calibration.estimate(0, SearchKind.PLAIN).margin()).isGreaterThan(0.1);
        double misses = 0;
        for (int i = 1; i < 32; i++) {
            misses += miss(harder, calibration.effort(0.99));
            audit(harder, 0.99, 1);
        }

        assertThat(misses / 31).isLessThan(0.02);
    }

    @Test
    void harmlessDriftsSoonStopRaisingTheEffort() {
        audit(EASY, 0.99, 3_000);
        int raised = 0;
        for (int period = 0; period < 200; period++) {
            observe(period % 2, 1_000);
            raised += calibration.effort(0.99) > 1 ? 1 : 0;
            audit(0, 0.99, 40);
            assertThat(calibration.effort(0.99)).isLessThan(1);
        }
        assertThat(raised).isBetween(1, 6);
    }

    @Test
    void steadyScoresRaiseNoDoubt() {
        audit(EASY, 0.99, 3_000);

        observe(7, 200_000);

        assertThat(calibration.effort(0.99)).isLessThan(1);
    }

    @Test
    void aFewPerfectAuditsProveNothing() {
        audit(0, 0.99, 90);

        assertThat(calibration.effort(0.99)).isEqualTo(1);
    }

    @Test
    void trivialQueriesLeaveAHighTargetAQuarterOfTheDefault() {
        audit(0, 0.99, 1_000);

        assertThat(calibration.effort(0.99)).isEqualTo(0.25);
    }

    @Test
    void oneFailedQueryDoesNotMoveASettledEffortFar() {
        audit(EASY, 0.99, 3_000);
        int level = calibration.servedLevel();

        audit(1_000, 0.99, 1);

        assertThat(calibration.servedLevel()).isBetween(level, level + 1);
    }

    @Test
    void reportsATargetThatTheHighestEffortMisses() {
        audit(1, 0.99, 1_000);

        assertThat(calibration.estimate(0, SearchKind.PLAIN).isCapped()).isTrue();
        assertThat(calibration.effort(0.99)).isCloseTo(Calibration.MAX_EFFORT, within(4.0));
    }

    @Test
    void aRaisedTargetAppliesBeforeTheNextAudit() {
        audit(EASY, 0.9, 1_000);

        assertThat(calibration.effort(0.9)).isLessThan(0.2);
        assertThat(calibration.effort(0.99)).isCloseTo(2, within(0.01));
        audit(EASY, 0.99, 1);
        assertThat(miss(EASY, calibration.effort(0.99))).isLessThan(0.015);
    }

    private void observe(double mean, int searches) {
        for (int i = 0; i < searches; i++) {
            calibration.observe((float) (mean + random.nextGaussian()));
        }
    }

    private static double miss(double missByDefault, double effort) {
        return missByDefault / Math.pow(effort, 1.2);
    }

    private void audit(double missByDefault, double target, int count) {
        for (int query = 0; query < count; query++) {
            double hardness = random.nextExponential();
            double[] misses = new double[Calibration.LEVELS];
            for (int result = 0; result < 10; result++) {
                double luck = random.nextDouble();
                for (int level = 0; level < misses.length; level++) {
                    misses[level] += luck < hardness * miss(missByDefault, Calibration.effortAt(level)) ? 0.1 : 0;
                }
            }
            calibration.add(misses, target, 128, 10);
        }
    }
}
