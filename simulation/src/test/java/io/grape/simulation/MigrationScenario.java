package io.grape.simulation;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.table.InitialShardTable;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.workload.SimClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Migrates shards under all kinds of seeded faults while clients upsert, compare-and-set, delete, get and search.
 */
@Tag("extended")
class MigrationScenario {
    @ParameterizedTest(name = "nodes={0}, data groups={1}, shards={2}, {3} migrations, {4} seeds")
    @CsvSource({"3, 2, 4, 6, 25", "3, 3, 64, 6, 15", "5, 5, 1024, 8, 6"})
    @Tag("slow")
    void invariantsHoldDuringMigrations(int nodes, int groups, int shards, int migrations, int seeds) {
        Simulation simulation =
                new Simulation(SimulationConfig.of(nodes).withGroups(groups).withMigrations(migrations, shards));
        RunStats total = RunStats.ZERO;
        for (long seed = 1; seed <= scaled(seeds); seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation())
                    .as(
                            "./grape simulate --seed %d --nodes %d --groups %d --shards %d --moves %d",
                            seed, nodes, groups, shards, migrations)
                    .isNull();
            total = total.plus(result.stats());
        }
        assertThat(total.committedMigrations()).as("committed migrations").isGreaterThan(seeds);
        assertThat(total.abortedMigrations()).as("aborted migrations").isPositive();
        assertThat(total.triggeredFaults()).as("step-triggered faults").isPositive();
        assertThat(total.acknowledged()).as("acknowledged writes").isGreaterThan(seeds * 30L);
    }

    /** Regression test: recovery reported a write torn by power loss as corruption. */
    @Test
    void tornWriteKeepingOnlySecondFrameIsNotCorruption() {
        FaultScript script = FaultScript.parse("0 AtStep 7 0 1 2 1 60\n400 Migrate 3 1");
        SimulationConfig config =
                SimulationConfig.of(3).withGroups(3).withMigrations(1, 4).withFaultDurationMs(1_100);
        assertThat(new Simulation(config).run(702, script, false).violation()).isNull();
    }

    /** Regression test: a destination group dropped the rows of a collection that was not yet in its catalog. */
    @Test
    void destinationWaitsForCollectionsBeforeTakingOwnership() {
        int shards = 4;
        int shard = SimClient.workloadShards(shards).getFirst();
        int destination = 3 - InitialShardTable.of(shards, 2, List.of(0, 1, 2)).groupOf(shard);
        FaultScript script = new FaultScript(List.of(
                new TimedFault(0, new Fault.DelayCatalog(destination, 1)),
                new TimedFault(700, new Fault.Migrate(shard, destination)),
                new TimedFault(1_500, new Fault.DelayCatalog(destination, 0))));
        SimulationConfig config = SimulationConfig.of(3).withGroups(2).withMigrations(1, shards);

        RunResult result = new Simulation(config).run(1, script, false);

        assertThat(result.violation()).isNull();
        assertThat(result.stats().committedMigrations()).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void twoNodesJoinAndOneLeavesDuringMigrations() {
        int shards = 64;
        SimulationConfig config = SimulationConfig.of(5).withGroups(5).withMigrations(1, shards);
        for (long seed = 1; seed <= 3; seed++) {
            RunResult result = new Simulation(config).run(seed, joinAndLeaveScript(shards, 5, seed), false);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            assertThat(result.stats().committedMigrations()).as("seed %d", seed).isGreaterThan(3);
        }
    }

    /**
     * Starts with three voters, adds and promotes two learners, then removes an initial voter. Shards migrate
     * throughout.
     */
    private static FaultScript joinAndLeaveScript(int shards, int groups, long seed) {
        List<TimedFault> faults = new ArrayList<>();
        int initialVoters = 0b00111;
        int allVoters = 0b11111;
        int remainingVoters = allVoters & ~(1 << (int) (seed % 3));
        faults.add(new TimedFault(1, new Fault.ChangeMembership(initialVoters, 0)));
        faults.add(new TimedFault(900, new Fault.ChangeMembership(allVoters, 0)));
        faults.add(new TimedFault(1_200, new Fault.ChangeMembership(allVoters, 0)));
        faults.add(new TimedFault(1_900, new Fault.ChangeMembership(remainingVoters, 0)));
        List<Integer> activeShards = SimClient.workloadShards(shards);
        for (int i = 0; i < 24; i++) {
            int shard = activeShards.get(i % activeShards.size());
            faults.add(new TimedFault(350 + 100 * i, new Fault.Migrate(shard, 1 + i % groups)));
        }
        return new FaultScript(faults);
    }

    /** Slow. Enable with {@code -Dgrape.simulation.groups=64} or 1024. */
    @Test
    @EnabledIfSystemProperty(named = "grape.simulation.groups", matches = "\\d+")
    void invariantsHoldWithManyGroups() {
        int groups = Integer.getInteger("grape.simulation.groups");
        Simulation simulation = new Simulation(SimulationConfig.of(5)
                .withGroups(groups)
                .withMigrations(6, 1024)
                .withFaultDurationMs(2_500));
        for (long seed = 1; seed <= scaled(1); seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isNull();
        }
    }
}
