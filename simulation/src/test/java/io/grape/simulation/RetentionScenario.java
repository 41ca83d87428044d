package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.node.Defect;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that drops and expiry delete only what they may, and that the workloads would notice if they did not. */
@Tag("extended")
class RetentionScenario {
    private static final int THREE_DAYS_MS = 3 * 86_400_000;
    private static final SimulationConfig MIGRATING =
            SimulationConfig.of(3).withGroups(2).withMigrations(6, 4);

    @Test
    void undroppedAndRenewedPointsSurviveFaultsAndMigrations() {
        List<RunResult> runs = LongStream.rangeClosed(1, 4)
                .mapToObj(new Simulation(MIGRATING)::run)
                .toList();

        assertThat(runs).extracting(RunResult::violation).containsOnlyNulls();
        RunStats total = runs.stream().map(RunResult::stats).reduce(RunStats.ZERO, RunStats::plus);
        assertThat(total.committedMigrations()).as("committed migrations").isPositive();
        assertThat(total.undroppedReads()).as("reads after an undrop").isPositive();
        assertThat(total.removedCollections()).as("removed collections").isPositive();
        assertThat(total.renewedReads()).as("reads of renewed points").isPositive();
        // A renewal finds its points absent, whether or not they have been deleted yet.
        assertThat(total.expiredPoints()).as("expired points").isGreaterThan(total.renewedReads());
    }

    @ParameterizedTest
    @ValueSource(ints = {THREE_DAYS_MS, -THREE_DAYS_MS})
    @Tag("slow")
    void oneWrongClockDeletesNothingEarly(int offsetMs) {
        List<RunResult> runs = runWithEachClockWrong(Defect.NONE, offsetMs);

        assertThat(runs).extracting(RunResult::violation).containsOnlyNulls();
        RunStats total = runs.stream().map(RunResult::stats).reduce(RunStats.ZERO, RunStats::plus);
        assertThat(total.removedCollections()).as("removed collections").isPositive();
        assertThat(total.renewedReads()).as("reads of renewed points").isPositive();
    }

    @Test
    @Tag("slow")
    void trustInOneClockIsDetected() {
        assertThat(violations(runWithEachClockWrong(Defect.OWN_CLOCK_DECIDES, THREE_DAYS_MS)))
                .anyMatch(message -> message.contains("were renewed until"));
        // A run ends at its first violation, so this clock stays behind the deadlines of the renewed points.
        assertThat(violations(runWithEachClockWrong(Defect.OWN_CLOCK_DECIDES, 3_000)))
                .anyMatch(message -> message.contains("was removed before"));
        assertThat(violations(runWithEachClockWrong(Defect.OWN_CLOCK_DECIDES, -THREE_DAYS_MS)))
                .anyMatch(message -> message.contains("with a retention that ended"));
    }

    private static List<RunResult> runWithEachClockWrong(Defect defect, int offsetMs) {
        Simulation simulation = new Simulation(SimulationConfig.of(3).with(defect));
        return IntStream.range(0, 9)
                .mapToObj(run -> simulation.run(
                        1 + run / 3,
                        new FaultScript(List.of(new TimedFault(0, new Fault.WallClockOffset(run % 3, offsetMs)))),
                        false))
                .toList();
    }

    private static List<String> violations(List<RunResult> runs) {
        return runs.stream()
                .map(RunResult::violation)
                .filter(Objects::nonNull)
                .map(Violation::getMessage)
                .toList();
    }

    @ParameterizedTest(name = "{0} violates {1}")
    @CsvSource({
        "DROP_IGNORES_RETENTION, DROP_IS_RETAINED",
        "DROP_LOSES_POINT, UNDROP_RETURNS_WRITES",
        "EXPIRY_IGNORES_RENEWAL, RENEWED_POINT_SURVIVES"
    })
    void defectIsDetected(Defect defect, Violation.Invariant invariant) {
        Simulation simulation = new Simulation(SimulationConfig.of(3).with(defect));

        assertThat(LongStream.rangeClosed(1, 30)
                        .mapToObj(seed -> simulation.run(seed).violation())
                        .filter(Objects::nonNull)
                        .map(Violation::invariant)
                        .findFirst())
                .contains(invariant);
    }
}
