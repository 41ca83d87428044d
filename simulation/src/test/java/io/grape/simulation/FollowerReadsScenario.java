package io.grape.simulation;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.check.Violation;
import io.grape.simulation.node.Defect;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks reads on followers among the seeded faults and migrations. {@link RepairScenario} adds repairs. */
@Tag("extended")
class FollowerReadsScenario {
    private static final int SEEDS = scaled(2);

    @Test
    void followersServeLinearizableReadsWhileShardsMove() {
        Simulation simulation =
                new Simulation(SimulationConfig.of(3).withGroups(2).withMigrations(4, 16));
        RunStats total = RunStats.ZERO;
        for (long seed = 1; seed <= SEEDS; seed++) {
            RunResult result = simulation.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            total = total.plus(result.stats());
        }
        assertThat(total.committedMigrations()).isPositive();
        assertThat(total.followerReads()).isGreaterThan(total.operations() / 20);
    }

    @Test
    @Tag("slow")
    void followerThatIgnoresItsReadIndexIsDetected() {
        Simulation simulation = new Simulation(SimulationConfig.of(3).with(Defect.FOLLOWER_IGNORES_READ_INDEX));
        boolean isDetected = LongStream.rangeClosed(1, 60)
                .mapToObj(seed -> simulation.run(seed).violation())
                .anyMatch(found -> found != null && found.invariant() == Violation.Invariant.LINEARIZABILITY);
        assertThat(isDetected).isTrue();
    }
}
