package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.rebalance.MoveState;
import org.junit.jupiter.api.Test;

class RebalanceReportTest {
    @Test
    void jsonMoveStatesAreStable() {
        assertThat(MoveState.values())
                .extracting(RebalanceReport::jsonName)
                .containsExactly("waits", "moves", "done", "given_up");
    }
}
