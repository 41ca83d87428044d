package io.grape.simulation;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.node.PlacementConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Adds and removes nodes using the production placement logic while shards migrate and clients write and search,
 * under seeded faults and step-triggered crashes.
 */
class PlacementScenario {
    @ParameterizedTest(name = "nodes={0}, data groups={1}, shards={2}, replicas={3}, {4} seeds")
    @CsvSource({"3, 3, 16, 0, 2", "5, 5, 64, 3, 1", "5, 5, 1024, 0, 1"})
    @Tag("extended")
    void invariantsHoldWhileNodesJoinAndLeave(int nodes, int groups, int shards, int replicas, int seeds) {
        Simulation simulation = new Simulation(SimulationConfig.of(nodes)
                .withGroups(groups)
                .withMigrations(3, shards)
                .with(new PlacementConfig(2, 1, replicas, 0, 0)));
        RunStats total = RunStats.ZERO;
        for (long seed = 1; seed <= scaled(seeds); seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation())
                    .as(
                            "./grape simulate --seed %d --nodes %d --groups %d --shards %d --moves 3 --joins 2 --leaves 1"
                                    + " --replicas %d",
                            seed, nodes, groups, shards, replicas)
                    .isNull();
            total = total.plus(result.stats());
        }
        assertThat(total.replicaMoves()).as("replica moves").isGreaterThan(seeds * 3L);
        assertThat(total.committedMigrations()).as("committed migrations").isGreaterThan(seeds);
        assertThat(total.triggeredFaults()).as("step-triggered faults").isPositive();
        assertThat(total.acknowledged()).as("acknowledged writes").isGreaterThan(seeds * 30L);
    }

    @Test
    @Tag("extended")
    void threeNodesGrowToNineUnderFaultsAndEndBalanced() {
        Simulation simulation = new Simulation(
                SimulationConfig.of(3).withGroups(3).with(new PlacementConfig(6, 0, 3, 0, 0, true, 2000)));
        for (long seed = 1; seed <= scaled(1); seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            assertThat(result.stats().starts()).as("nodes were restarted").isGreaterThan(9);
            assertThat(result.stats().committedMigrations()).isGreaterThan(SimulationConfig.DEFAULT_SHARDS / 2);
        }
    }

    @Test
    @Tag("extended")
    void onlyGroupIsDividedUnderFaultsWhenNodesOutnumberReplicas() {
        Simulation simulation =
                new Simulation(SimulationConfig.of(2).with(new PlacementConfig(2, 0, 3, 0, 0, true, 500)));
        for (long seed = 1; seed <= scaled(1); seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            assertThat(result.stats().committedMigrations()).isGreaterThan(SimulationConfig.DEFAULT_SHARDS / 2);
        }
    }

    @ParameterizedTest(name = "{0} groups, {1} layouts")
    @CsvSource({"1, 1, 0", "1, 2, 16", "3, 1, 16"})
    @Tag("extended")
    void fullCopiesArePartitionedAndMergedUnderFaults(int groups, int layouts, long minMigrations) {
        Simulation simulation = new Simulation(SimulationConfig.of(3)
                .withGroups(groups)
                .with(new PlacementConfig(2, 1, 3, 0, 0, true, 1000, layouts)));
        for (long seed = 1; seed <= scaled(1); seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            assertThat(result.stats().committedMigrations()).isBetween(minMigrations, 20 * minMigrations);
        }
    }

    @Test
    @Tag("extended")
    void unevenClusterFailsBalanceCheck() {
        var oneGroupOnTwoOfThreeNodes =
                SimulationConfig.of(3).withFaultDurationMs(500).with(new PlacementConfig(0, 0, 2, 0, 0, true, 50));
        assertThat(new Simulation(oneGroupOnTwoOfThreeNodes).run(1).violation())
                .hasMessageContaining("deviate by 70.7 %");
    }

    /** Slow. Enable with {@code -Dgrape.simulation.groups=64} or 1024. */
    @Test
    @EnabledIfSystemProperty(named = "grape.simulation.groups", matches = "\\d+")
    void invariantsHoldWithManyGroups() {
        int groups = Integer.getInteger("grape.simulation.groups");
        Simulation simulation = new Simulation(SimulationConfig.of(5)
                .withGroups(groups)
                .withMigrations(6, 1024)
                .with(new PlacementConfig(2, 1, 0, 0, 0)));
        for (long seed = 1; seed <= scaled(1); seed++) {
            assertThat(simulation.run(seed).violation()).as("seed %d", seed).isNull();
        }
    }
}
