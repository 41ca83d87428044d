package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.move.MigrationStage;
import io.grape.simulation.workload.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Cuts power at every step of a shard migration, both when the step is first appended and when it is first applied.
 * The victims are the source, destination and metadata leaders, the node on which the step was first observed, and
 * all nodes at once.
 */
@Tag("slow")
class MigrationStepsScenario {
    private static final int NODES = 3;
    private static final int GROUPS = 3;
    private static final int SHARDS = 4;
    private static final SimulationConfig CONFIG = SimulationConfig.of(NODES)
            .withGroups(GROUPS)
            .withMigrations(1, SHARDS)
            .withFaultDurationMs(1_100);
    private static final List<MigrationStage> COMMIT_PATH = List.of(
            MigrationStage.START,
            MigrationStage.IMPORT_BEGIN,
            MigrationStage.EXPORT_BEGIN,
            MigrationStage.COPY,
            MigrationStage.SEAL,
            MigrationStage.LAST_COPY,
            MigrationStage.VERIFY,
            MigrationStage.READY,
            MigrationStage.COMMIT,
            MigrationStage.OWN,
            MigrationStage.DROP,
            MigrationStage.OPEN,
            MigrationStage.PURGE,
            MigrationStage.FINISH);
    private static final List<MigrationStage> ABORT_PATH = List.of(
            MigrationStage.ABORT, MigrationStage.CLEAN_SOURCE, MigrationStage.CLEAN_DESTINATION, MigrationStage.FINISH);

    static Stream<Arguments> commitPathSteps() {
        return COMMIT_PATH.stream().flatMap(step -> Stream.of(0, 1).map(applied -> Arguments.of(step, applied)));
    }

    static Stream<Arguments> abortPathSteps() {
        // Cleanup also goes to a destination that never started the import, so that it cannot start late.
        List<MigrationStage> abortPoints =
                List.of(MigrationStage.START, MigrationStage.COPY, MigrationStage.SEAL, MigrationStage.VERIFY);
        return ABORT_PATH.stream()
                .flatMap(step -> Stream.of(0, 1)
                        .flatMap(applied ->
                                abortPoints.stream().map(abortAfter -> Arguments.of(step, applied, abortAfter))));
    }

    @ParameterizedTest(name = "{0}, applied={1}")
    @MethodSource("commitPathSteps")
    void migrationSurvivesPowerLossAtAnyStep(MigrationStage step, int applied) {
        for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.ALL_NODES; victim++) {
            long seed = 100L * step.number() + 10L * applied + victim;
            RunResult result = run(seed, List.of(crash(step, applied, victim)));
            assertThat(result.stats().triggeredFaults())
                    .as("seed %d reaches %s", seed, step)
                    .isEqualTo(1);
            boolean mayBeLost = step == MigrationStage.START && applied == 0;
            assertThat(result.stats().committedMigrations()).as("seed %d", seed).isBetween(mayBeLost ? 0L : 1L, 1L);
        }
    }

    @ParameterizedTest(name = "{0}, applied={1}, aborted at {2}")
    @MethodSource("abortPathSteps")
    void powerLossDuringAbortLeavesNoResidualState(MigrationStage step, int applied, MigrationStage abortAfter) {
        for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.ALL_NODES; victim++) {
            long seed = 10_000L + 1_000L * abortAfter.number() + 100L * step.number() + 10L * applied + victim;
            Fault abort = new AtStep(abortAfter.number(), 1, AtStep.ABORT, 0, 0, 0);
            RunResult result = run(seed, List.of(abort, crash(step, applied, victim)));
            assertThat(result.stats().triggeredFaults())
                    .as("seed %d reaches %s", seed, step)
                    .isPositive();
            assertThat(result.stats().committedMigrations() + result.stats().abortedMigrations())
                    .as("seed %d", seed)
                    .isEqualTo(1);
        }
    }

    private static Fault crash(MigrationStage step, int applied, int victim) {
        return new AtStep(step.number(), applied, AtStep.CRASH, victim, 1, 60);
    }

    private static RunResult run(long seed, List<Fault> stepFaults) {
        List<TimedFault> faults = new ArrayList<>();
        stepFaults.forEach(fault -> faults.add(new TimedFault(0, fault)));
        int shard = SimClient.workloadShards(SHARDS).getFirst();
        faults.add(new TimedFault(400, new Fault.Migrate(shard, 1 + (int) (seed % GROUPS))));
        FaultScript script = new FaultScript(faults);
        RunResult result = new Simulation(CONFIG).run(seed, script, false);
        assertThat(result.violation()).as("seed %d with %n%s", seed, script).isNull();
        return result;
    }
}
