package io.grape.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.check.Violation;
import io.grape.simulation.node.Defect;
import io.grape.simulation.node.PlacementConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requires leaders to leave a slow node, and only that; see {@link SlowNodeCheck}. */
@Tag("extended")
class SlowNodeScenario {
    private static final int STOPPED = 0;
    private static final int SLOW_SYNCS = 600;
    private static final int HUNG_SYNCS = Integer.MAX_VALUE;

    @ParameterizedTest
    @ValueSource(ints = {STOPPED, SLOW_SYNCS, HUNG_SYNCS})
    @Tag("slow")
    void slowLeaderIsReplacedUntilItHasRecovered(int syncMs) {
        assertThat(run(Defect.NONE, List.of(1), syncMs)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {STOPPED, SLOW_SYNCS, HUNG_SYNCS})
    @Tag("slow")
    void slowLeaderThatStaysIsDetected(int syncMs) {
        assertThat(run(Defect.SLOW_LEADER_STAYS, List.of(1), syncMs)).hasMessageContaining("a slow node still leads");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void slowMajorityCausesNoElection(int slowNodes) {
        assertThat(run(Defect.NONE, List.of(0, 1, 2).subList(0, slowNodes), SLOW_SYNCS))
                .isNull();
    }

    private static @Nullable Violation run(Defect defect, List<Integer> slowNodes, int syncMs) {
        var config = new SimulationConfig(3, 3, 16, 0, 3, 1, defect, new PlacementConfig(0, 0, 3, 0, 0));
        return new Simulation(config).runWithSlowNodes(2, slowNodes, syncMs).violation();
    }
}
