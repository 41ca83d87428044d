package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.check.Violation;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.move.MigrationStage;
import io.grape.simulation.node.Defect;
import io.grape.simulation.workload.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Disables each of the seven migration guards (guard 4 in both directions) and expects a violation. The same
 * schedules must pass with all guards enabled.
 */
@Tag("slow")
class MigrationGuardsScenario {
    private static final int SHARDS = 2;
    private static final int GROUPS = 2;
    private static final int MIGRATIONS = 6;
    private static final int SEEDS = 20;
    private static final SimulationConfig CONFIG = SimulationConfig.of(3)
            .withGroups(GROUPS)
            .withMigrations(MIGRATIONS, SHARDS)
            .withFaultDurationMs(2_400);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "UNSEALS_BY_TIMER, NONE, ONE_OWNER",
        "READY_TOO_EARLY, NONE, ONE_OWNER",
        "OWNS_BEFORE_COMMIT, NONE, ONE_OWNER",
        "ABORT_UNDOES_COMMIT, NONE, MIGRATION_SAFETY",
        "COMMIT_UNDOES_ABORT, NONE, MIGRATION_SAFETY",
        "CHUNKS_WITH_GAPS, LOST_CHUNKS, MIGRATION_SAFETY",
        "FORGETS_CLOSED_MIGRATIONS, NONE, ONE_OWNER",
        "OPENS_TOO_EARLY, NONE, ONE_OWNER"
    })
    void violationOccursOnlyWhenGuardIsDisabled(
            Defect unguardedDefect, Defect baselineDefect, Violation.Invariant invariant) {
        // Some schedules violate another invariant first, as when a replayed command stalls the migration.
        OptionalLong exposing = LongStream.rangeClosed(1, SEEDS)
                .filter(candidate -> {
                    Violation violation = run(unguardedDefect, candidate).violation();
                    return violation != null && violation.invariant() == invariant;
                })
                .findFirst();
        assertThat(exposing)
                .as("a seed in which %s violates %s", unguardedDefect, invariant)
                .isPresent();
        long seed = exposing.getAsLong();
        RunResult guarded = run(baselineDefect, seed);
        assertThat(guarded.violation()).as("seed %d with all guards", seed).isNull();
        assertThat(guarded.stats().committedMigrations() + guarded.stats().abortedMigrations())
                .isPositive();
    }

    @Test
    void migrationsFinishAfterChunkLossStops() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(run(Defect.LOST_CHUNKS, seed).violation())
                    .as("seed %d", seed)
                    .isNull();
        }
    }

    private static RunResult run(Defect defect, long seed) {
        return new Simulation(CONFIG.with(defect)).run(seed, script(seed), false);
    }

    /** Migrates shards back and forth, races aborts against commits, and replays old commands. */
    private static FaultScript script(long seed) {
        List<TimedFault> faults = new ArrayList<>();
        List<Integer> shards = SimClient.workloadShards(SHARDS);
        // Abort immediately after or immediately before the commit.
        MigrationStage racingStage = seed % 2 == 0 ? MigrationStage.COMMIT : MigrationStage.VERIFY;
        for (int i = 0; i < MIGRATIONS; i++) {
            int atMs = 400 + 300 * i;
            faults.add(new TimedFault(atMs, new Fault.Migrate(shards.get(i / 2 % shards.size()), 1 + i % GROUPS)));
            faults.add(new TimedFault(atMs + 250, new Fault.ReplayCommands(12)));
        }
        for (int i = 0; i < 2; i++) {
            int atMs = 400 + 900 * i;
            faults.add(new TimedFault(atMs, new AtStep(racingStage.number(), 1, AtStep.ABORT, 0, 0, 0)));
        }
        return new FaultScript(faults);
    }
}
