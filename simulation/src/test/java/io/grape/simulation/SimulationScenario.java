package io.grape.simulation;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.fault.FaultScript;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs whole clusters under seeded fault schedules. */
class SimulationScenario {
    @ParameterizedTest(name = "nodes={0}, data groups={1}, {2} seeds")
    @CsvSource({"3, 1, 40", "5, 1, 10", "3, 3, 15"})
    @Tag("slow")
    void invariantsHoldUnderSeededFaults(int nodes, int groups, int seeds) {
        Simulation simulation = new Simulation(SimulationConfig.of(nodes).withGroups(groups));
        RunStats total = RunStats.ZERO;
        for (long seed = 1; seed <= scaled(seeds); seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation())
                    .as("./grape simulate --seed %d --nodes %d --groups %d", seed, nodes, groups)
                    .isNull();
            total = total.plus(result.stats());
        }
        assertThat(total.acknowledged()).as("acknowledged writes").isGreaterThan(seeds * 50L);
        assertThat(total.elections()).as("elections").isGreaterThan(seeds);
        assertThat(total.followerReads()).as("follower reads").isPositive();
        assertThat(total.installedSnapshots()).as("installed snapshots").isPositive();
        assertThat(total.starts()).as("node starts").isGreaterThan(seeds * nodes);
    }

    /**
     * These seeds exposed bugs: no retry after a full disk, bytes not covered by any sync, and gaps in two checkers.
     */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1060, 1158, 1197, 1873, 3151, 3219, 3521, 5505})
    void invariantsHoldForRegressionSeeds(long seed) {
        assertThat(new Simulation(SimulationConfig.of(3)).run(seed).violation())
                .as("./grape simulate --seed %d", seed)
                .isNull();
    }

    /** The run fails unless the metadata group ends up with both endpoints. */
    @Test
    @Tag("extended")
    void clusterFollowsMembersThatMove() {
        FaultScript script = FaultScript.parse("600 MoveEndpoint 0\n700 MoveEndpoint 1");

        RunResult result = new Simulation(SimulationConfig.of(3).withFaultDurationMs(1_000)).run(1, script, false);

        assertThat(result.violation()).isNull();
        assertThat(result.stats().starts()).isEqualTo(5);
    }

    @Test
    @Tag("slow")
    void sameSeedProducesSameHistory() {
        Simulation simulation = new Simulation(SimulationConfig.of(3));
        for (long seed = 1; seed <= 8; seed++) {
            RunResult firstRun = simulation.run(seed);
            RunResult secondRun =
                    new Simulation(SimulationConfig.of(3)).run(seed, simulation.generateScript(seed), true);
            assertThat(secondRun.eventHash()).as("seed %d", seed).isEqualTo(firstRun.eventHash());
            assertThat(secondRun.stats()).isEqualTo(firstRun.stats());
            assertThat(secondRun.script()).isEqualTo(firstRun.script());
        }
        assertThat(simulation.run(1).eventHash()).isNotEqualTo(simulation.run(2).eventHash());
    }

    @Test
    @Tag("extended")
    void leadersAreStableWithoutFaults() {
        Simulation simulation = new Simulation(SimulationConfig.of(3));
        for (long seed = 1; seed <= 5; seed++) {
            RunResult result = simulation.run(seed, FaultScript.EMPTY, false);
            assertThat(result.violation()).isNull();
            assertThat(result.stats().elections())
                    .as("one election each in groups 0 and 1, seed %d", seed)
                    .isEqualTo(2);
            assertThat(result.stats().starts()).isEqualTo(3);
        }
    }
}
