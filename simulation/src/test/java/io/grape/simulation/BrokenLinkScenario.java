package io.grape.simulation;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.simulation.node.Defect;
import io.grape.simulation.node.PlacementConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requires progress while one link between two nodes is cut; see {@link BrokenLinkCheck}. */
class BrokenLinkScenario {
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"1, 3, 0, 1, true", "2, 3, 2, 0, false", "3, 5, 1, 4, true", "4, 5, 2, 3, false"})
    void serviceContinuesWhileALinkIsCut(long seed, int nodes, int from, int to, boolean bothDirections) {
        var threeReplicas = new PlacementConfig(0, 0, 3, 0, 0);
        var config = new SimulationConfig(nodes, nodes, 16, 1, nodes, 1, Defect.NONE, threeReplicas);

        RunResult result = new Simulation(config).runWithBrokenLink(seed, from, to, bothDirections);

        assertThat(result.violation())
                .as("seed %d, %d nodes, link %d to %d, both directions: %b", seed, nodes, from, to, bothDirections)
                .isNull();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void serviceContinuesWhicheverLinkIsCut(int nodes) {
        long seed = 100;
        for (int round = 0; round < scaled(1); round++) {
            for (int first = 0; first < nodes; first++) {
                for (int second = first + 1; second < nodes; second++) {
                    serviceContinuesWhileALinkIsCut(seed++, nodes, first, second, true);
                    serviceContinuesWhileALinkIsCut(seed++, nodes, first, second, false);
                    serviceContinuesWhileALinkIsCut(seed++, nodes, second, first, false);
                }
            }
        }
    }
}
