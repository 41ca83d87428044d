package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.check.Violation;
import io.grape.simulation.node.Defect;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that updates are applied atomically and exactly once, and that the workloads would notice if they were not. */
@Tag("extended")
class UpdatesScenario {
    private static final SimulationConfig MIGRATING =
            SimulationConfig.of(3).withGroups(2).withMigrations(8, 4);

    @Test
    void runOnMappedStoresMatchesModelAndIsReproducible() {
        long seed = 7;
        assertThat(SimCluster.hasMappedStores(seed)).isTrue();
        RunResult first = new Simulation(MIGRATING).run(seed);
        assertThat(first.violation()).isNull();
        assertThat(first.stats().verifiedEdits()).isGreaterThan(10);
        assertThat(first.stats().committedMigrations()).isPositive();
        assertThat(new Simulation(MIGRATING).run(seed).eventHash()).isEqualTo(first.eventHash());
    }

    @Test
    void writesToOneGroupAreAtomic() {
        assertAtomicUnlessCutShort(SimulationConfig.of(3));
    }

    @Test
    void writesUnderAMigratingKeyAreAtomic() {
        assertAtomicUnlessCutShort(MIGRATING);
    }

    private static void assertAtomicUnlessCutShort(SimulationConfig config) {
        List<RunResult> runs = LongStream.rangeClosed(1, 3)
                .mapToObj(new Simulation(config)::run)
                .toList();
        assertThat(runs).extracting(RunResult::violation).containsOnlyNulls();
        assertThat(runs).anyMatch(run -> run.stats().atomicReads() > 0);

        SimulationConfig defective = config.with(Defect.UPDATE_CUT_SHORT);
        assertDetected(defective, Violation.Invariant.ATOMICITY, "the document");
        assertDetected(defective, Violation.Invariant.ATOMICITY, "half applied");
    }

    @Test
    void candidatesAndScansGiveTheSameOutcomes() {
        RunResult run = new Simulation(MIGRATING).run(1);

        assertThat(run.violation()).isNull();
        assertThat(run.stats().scannedWrites())
                .isPositive()
                .isLessThan(run.stats().candidateWrites());
        assertDetected(MIGRATING.with(Defect.STALE_CANDIDATES), Violation.Invariant.STATE_MACHINE_SAFETY, "");
    }

    @Test
    void lostIncrementIsDetected() {
        assertDetected(MIGRATING.with(Defect.RESEND_LOSES_INCREMENT), "should have produced");
    }

    @Test
    void incrementDoubledByMigrationIsDetected() {
        assertDetected(MIGRATING.with(Defect.UPDATE_IGNORES_SHARDS), "applied twice");
    }

    @Test
    @Tag("slow")
    void incrementDoubledByLeaderChangeIsDetected() {
        assertDetected(MIGRATING.with(Defect.UPDATE_REPEATED_BY_NEW_LEADER), "applied twice");
    }

    private static void assertDetected(SimulationConfig config, String symptom) {
        assertDetected(config, Violation.Invariant.UPDATES_MATCH_MODEL, symptom);
    }

    private static void assertDetected(SimulationConfig config, Violation.Invariant invariant, String symptom) {
        Simulation simulation = new Simulation(config);
        assertThat(LongStream.rangeClosed(1, 100)
                        .mapToObj(seed -> simulation.run(seed).violation())
                        .filter(violation -> violation != null && violation.invariant() == invariant)
                        .filter(violation -> violation.getMessage().contains(symptom))
                        .findFirst())
                .as("a seed that exposes %s", config.defect())
                .isPresent();
    }
}
