package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.check.Violation;
import io.grape.simulation.node.Defect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that the checkers detect deliberately injected defects. */
@Tag("slow")
class DefectsScenario {
    @ParameterizedTest(name = "{0} violates {1}")
    @CsvSource({
        "SYNC_REPORTED_EARLY, COMMITTED_IS_DURABLE",
        "DISK_IGNORES_SYNC, SYNCED_IS_DURABLE",
        "NO_DEDUPLICATION, EXACTLY_ONCE",
        "REPLY_BEFORE_COMMIT, ACKNOWLEDGED_IS_COMMITTED",
        "STALE_READS, LINEARIZABILITY",
        "SKIPPED_APPLY, STATE_MACHINE_SAFETY"
    })
    void defectIsDetectedWithinFewSeedsAndMinimized(Defect defect, Violation.Invariant invariant) {
        Simulation simulation = new Simulation(SimulationConfig.of(3).with(defect));
        RunResult failedRun = null;
        for (long seed = 1; seed <= 20 && failedRun == null; seed++) {
            RunResult result = simulation.run(seed);
            Violation violation = result.violation();
            if (violation != null && violation.invariant() == invariant) {
                failedRun = result;
            }
        }
        assertThat(failedRun).as("a seed that exposes %s", defect).isNotNull();
        RunResult minimized = simulation.minimize(failedRun, 40);
        assertThat(minimized.violation()).isNotNull();
        assertThat(minimized.violation().invariant()).isEqualTo(invariant);
        assertThat(minimized.script().size())
                .isLessThanOrEqualTo(failedRun.script().size());
        assertThat(minimized.trace()).isNotEmpty();
    }
}
