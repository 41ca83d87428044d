package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtStep;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.move.MoveStep;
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
class HandoffStepsScenario {
    private static final int NODES = 3;
    private static final int GROUPS = 3;
    private static final int SHARDS = 4;
    private static final SimulationConfig CONFIG =
            SimulationConfig.of(NODES).withGroups(GROUPS).withMoves(1, SHARDS).withFaultsMs(1_100);
    private static final List<MoveStep> TO_THE_END = List.of(
            MoveStep.START,
            MoveStep.IMPORT_BEGIN,
            MoveStep.EXPORT_BEGIN,
            MoveStep.COPY,
            MoveStep.SEAL,
            MoveStep.LAST_COPY,
            MoveStep.VERIFY,
            MoveStep.READY,
            MoveStep.COMMIT,
            MoveStep.OWN,
            MoveStep.DROP,
            MoveStep.OPEN,
            MoveStep.PURGE,
            MoveStep.FINISH);
    private static final List<MoveStep> BACK =
            List.of(MoveStep.ABORT, MoveStep.CLEAN_SOURCE, MoveStep.CLEAN_DESTINATION, MoveStep.FINISH);

    static Stream<Arguments> stepsToTheEnd() {
        return TO_THE_END.stream().flatMap(step -> Stream.of(0, 1).map(applied -> Arguments.of(step, applied)));
    }

    static Stream<Arguments> stepsBack() {
        // Cleanup also goes to a destination that never started the import, so that it cannot start late.
        List<MoveStep> lastDone = List.of(MoveStep.START, MoveStep.COPY, MoveStep.SEAL, MoveStep.VERIFY);
        return BACK.stream()
                .flatMap(step -> Stream.of(0, 1)
                        .flatMap(applied -> lastDone.stream().map(after -> Arguments.of(step, applied, after))));
    }

    @ParameterizedTest(name = "{0}, applied={1}")
    @MethodSource("stepsToTheEnd")
    void aPowerCutAtAnyStepLosesNothingAndTheShardArrives(MoveStep step, int applied) {
        for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.EVERYONE; victim++) {
            long seed = 100L * step.number() + 10L * applied + victim;
            RunResult result = run(seed, List.of(crash(step, applied, victim)));
            assertThat(result.counts().struck())
                    .as("seed %d reaches %s", seed, step)
                    .isEqualTo(1);
            boolean mayBeLost = step == MoveStep.START && applied == 0;
            assertThat(result.counts().moved()).as("seed %d", seed).isBetween(mayBeLost ? 0L : 1L, 1L);
        }
    }

    @ParameterizedTest(name = "{0}, applied={1}, aborted at {2}")
    @MethodSource("stepsBack")
    void aPowerCutOnTheWayBackLeavesNothingBehind(MoveStep step, int applied, MoveStep after) {
        for (int victim = AtStep.SOURCE_LEADER; victim <= AtStep.EVERYONE; victim++) {
            long seed = 10_000L + 1_000L * after.number() + 100L * step.number() + 10L * applied + victim;
            Fault giveUp = new AtStep(after.number(), 1, AtStep.GIVE_UP, 0, 0, 0);
            RunResult result = run(seed, List.of(giveUp, crash(step, applied, victim)));
            assertThat(result.counts().struck())
                    .as("seed %d reaches %s", seed, step)
                    .isPositive();
            assertThat(result.counts().moved() + result.counts().aborted())
                    .as("seed %d", seed)
                    .isEqualTo(1);
        }
    }

    private static Fault crash(MoveStep step, int applied, int victim) {
        return new AtStep(step.number(), applied, AtStep.CRASH, victim, 1, 60);
    }

    private static RunResult run(long seed, List<Fault> atSteps) {
        List<TimedFault> faults = new ArrayList<>();
        atSteps.forEach(fault -> faults.add(new TimedFault(0, fault)));
        int shard = SimClient.shardsOfKeys(SHARDS).getFirst();
        faults.add(new TimedFault(400, new Fault.Move(shard, 1 + (int) (seed % GROUPS))));
        FaultScript script = new FaultScript(faults);
        RunResult result = new Simulation(CONFIG).run(seed, script, false);
        assertThat(result.violation()).as("seed %d with %n%s", seed, script).isNull();
        return result;
    }
}
