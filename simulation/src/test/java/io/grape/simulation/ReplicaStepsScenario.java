package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.TestScale;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtReplicaStep;
import io.grape.simulation.fault.Fault.MoveReplica;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.move.ReplicaStage;
import io.grape.simulation.node.PlacementConfig;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Cuts power at every step of a replica move and of group creation and retirement, both when the step is first
 * appended and when it is first applied. The victims are the group leader, the source and target nodes, the metadata
 * leader, the node on which the step was first observed, and all nodes at once.
 *
 * <p>By default each step tests half of the victims. Any larger {@link TestScale} tests all of them.
 */
@Tag("slow")
class ReplicaStepsScenario {
    private static final boolean IS_EXHAUSTIVE = TestScale.MULTIPLIER > 1;
    private static final int SHARDS = 4;
    private static final Set<ReplicaStage> MOVE_STAGES = EnumSet.range(ReplicaStage.ASSIGN, ReplicaStage.REPORT);
    private static final Set<ReplicaStage> GROUP_LIFECYCLE_STAGES = EnumSet.of(
            ReplicaStage.DRAIN, ReplicaStage.CREATE, ReplicaStage.BOOTSTRAP, ReplicaStage.RETIRE, ReplicaStage.PARK);

    static Stream<Arguments> moveSteps() {
        return steps(MOVE_STAGES);
    }

    static Stream<Arguments> groupLifecycleSteps() {
        return steps(GROUP_LIFECYCLE_STAGES);
    }

    private static Stream<Arguments> steps(Set<ReplicaStage> stages) {
        return stages.stream()
                .flatMap(stage -> (stage.hasLogEntry() ? Stream.of(0, 1) : Stream.of(0))
                        .map(applied -> Arguments.of(stage, applied)));
    }

    private static List<Integer> victims(int rotation) {
        IntStream all = IntStream.rangeClosed(AtReplicaStep.GROUP_LEADER, AtReplicaStep.ALL_NODES);
        return all.filter(victim -> IS_EXHAUSTIVE || victim % 2 == rotation % 2)
                .boxed()
                .toList();
    }

    /** With four nodes and three replicas per group, moves the leader's replica to the spare node. */
    @ParameterizedTest(name = "{0}, applied={1}")
    @MethodSource("moveSteps")
    void replicaMoveSurvivesPowerLossAtAnyStep(ReplicaStage stage, int applied) {
        SimulationConfig config = SimulationConfig.of(4)
                .withGroups(2)
                .withMigrations(0, SHARDS)
                .withFaultDurationMs(1_900)
                .with(new PlacementConfig(0, 0, 3, 1, 0));
        for (int victim : victims(stage.number() + applied)) {
            long seed = 100L * stage.number() + 10L * applied + victim;
            FaultScript script = new FaultScript(List.of(
                    new TimedFault(1_200, crash(stage, applied, victim)),
                    new TimedFault(1_200, new MoveReplica(1, MoveReplica.LEADER, MoveReplica.ANY_NODE))));
            RunResult result = run(config, seed, script);
            assertThat(result.stats().triggeredFaults())
                    .as("seed %d reaches %s", seed, stage)
                    .isEqualTo(1);
            assertThat(result.stats().replicaMoves()).as("seed %d", seed).isGreaterThan(2);
        }
    }

    /**
     * Starts with two nodes and two groups. A third node joins and gets a new group; then an initial member leaves
     * and its group is retired.
     */
    @ParameterizedTest(name = "{0}, applied={1}")
    @MethodSource("groupLifecycleSteps")
    void groupCreationAndRetirementSurvivePowerLoss(ReplicaStage stage, int applied) {
        SimulationConfig config = SimulationConfig.of(2)
                .withGroups(2)
                .withMigrations(0, SHARDS)
                .withFaultDurationMs(1_600)
                .with(new PlacementConfig(1, 1, 0, 0, 0));
        for (int victim : victims(stage.number() + applied)) {
            long seed = 10_000L + 100L * stage.number() + 10L * applied + victim;
            FaultScript script = new FaultScript(List.of(
                    new TimedFault(0, crash(stage, applied, victim)),
                    new TimedFault(400, new Fault.Join(2)),
                    new TimedFault(1_000, new Fault.Leave(1))));
            RunResult result = run(config, seed, script);
            // The fault does not trigger if the stage is reached after the cluster is healed.
            assertThat(result.stats().triggeredFaults())
                    .as("seed %d reaches %s", seed, stage)
                    .isLessThanOrEqualTo(1);
            assertThat(result.stats().committedMigrations())
                    .as("shards migrated from the retired group")
                    .isPositive();
        }
    }

    static Stream<Arguments> transientNodeSteps() {
        return steps(
                EnumSet.of(ReplicaStage.ADD_LEARNER, ReplicaStage.DRAIN, ReplicaStage.CREATE, ReplicaStage.BOOTSTRAP));
    }

    /** A fourth node is removed while it is still joining, and also crashes in the process. */
    @ParameterizedTest(name = "{0}, applied={1}")
    @MethodSource("transientNodeSteps")
    void nodeCanBeRemovedWhileJoining(ReplicaStage stage, int applied) {
        SimulationConfig config = SimulationConfig.of(3)
                .withGroups(3)
                .withMigrations(0, SHARDS)
                .withFaultDurationMs(2_000)
                .with(new PlacementConfig(1, 0, 0, 0, 1));
        for (int lifetimeMs = 50; lifetimeMs <= 650; lifetimeMs += IS_EXHAUSTIVE ? 50 : 300) {
            long seed = 20_000L + 100L * stage.number() + 10L * applied + lifetimeMs;
            FaultScript script = new FaultScript(List.of(
                    new TimedFault(0, new AtReplicaStep(stage.number(), applied, AtReplicaStep.TARGET_NODE, 1, 700)),
                    new TimedFault(0, new AtReplicaStep(stage.number(), applied, AtReplicaStep.SOURCE_NODE, 1, 700)),
                    new TimedFault(400, new Fault.Join(3)),
                    new TimedFault(400 + lifetimeMs, new Fault.Leave(3))));
            run(config, seed, script);
        }
    }

    private static Fault crash(ReplicaStage stage, int applied, int victim) {
        return new AtReplicaStep(stage.number(), applied, victim, 1, 60);
    }

    private static RunResult run(SimulationConfig config, long seed, FaultScript script) {
        RunResult result = new Simulation(config).run(seed, script, false);
        assertThat(result.violation()).as("seed %d with %n%s", seed, script).isNull();
        return result;
    }
}
