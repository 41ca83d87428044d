package io.grape.simulation;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.FaultScript;
import io.grape.simulation.fault.TimedFault;
import io.grape.simulation.node.PlacementConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Wipes disks and corrupts stores among the seeded faults. */
@Tag("extended")
class RepairScenario {
    private static final int SEEDS = scaled(2);

    @ParameterizedTest(name = "nodes={0}, replicas={1}")
    @CsvSource({"3, 3", "5, 5"})
    void damagedReplicasAreRebuiltWithoutLosingWrites(int nodes, int replicas) {
        Simulation simulation = new Simulation(SimulationConfig.of(nodes)
                .withGroups(nodes)
                .withMigrations(2, 16)
                .with(new PlacementConfig(0, 0, replicas, 0, 0)));
        long damaged = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            List<TimedFault> faults = new ArrayList<>();
            // The other faults start later, so that the cluster forms and they interrupt the first repair.
            simulation
                    .generateScript(seed)
                    .without(fault -> fault instanceof Fault.AtStep
                            || fault instanceof Fault.WipeDisk
                            || fault instanceof Fault.CorruptStores)
                    .faults()
                    .forEach(timed -> faults.add(new TimedFault(timed.atMs() + 600, timed.fault())));
            for (int i = 0; i < 4; i++) {
                int node = (int) (seed + i) % nodes;
                faults.add(new TimedFault(
                        550, (seed + i) % 2 == 0 ? new Fault.WipeDisk(node) : new Fault.CorruptStores(node)));
            }
            RunResult result = simulation.run(seed, new FaultScript(faults), false);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            assertThat(result.stats().followerReads())
                    .as("follower reads, seed %d", seed)
                    .isPositive();
            damaged += result.stats().triggeredFaults();
        }
        assertThat(damaged).isGreaterThan(SEEDS / 2);
    }
}
