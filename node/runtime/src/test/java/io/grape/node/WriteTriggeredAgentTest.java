package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

class WriteTriggeredAgentTest {
    private long nowNs = -5;
    private long writtenPosition;
    private final Agent agent = new WriteTriggeredAgent(List.of(new BusyAgent()), () -> writtenPosition, () -> nowNs);

    private static final class BusyAgent implements Agent {
        @Override
        public int doWork() {
            return 1;
        }

        @Override
        public String roleName() {
            return "busy";
        }
    }

    @Test
    void runsAtIdleIntervalWithoutWrites() throws Exception {
        assertThat(runsInThreeCyclesAfter(WriteTriggeredAgent.ACTIVE_PERIOD_NS)).isOne();
        assertThat(runsInThreeCyclesAfter(WriteTriggeredAgent.IDLE_INTERVAL_NS - 1))
                .isZero();
        assertThat(runsInThreeCyclesAfter(1)).isOne();
    }

    @Test
    void runsEveryCycleDuringActivePeriodAfterWrite() throws Exception {
        runsInThreeCyclesAfter(WriteTriggeredAgent.ACTIVE_PERIOD_NS);
        writtenPosition++;

        assertThat(runsInThreeCyclesAfter(0)).isEqualTo(3);
        assertThat(runsInThreeCyclesAfter(WriteTriggeredAgent.ACTIVE_PERIOD_NS - 1))
                .isEqualTo(3);
        assertThat(runsInThreeCyclesAfter(1)).isZero();
    }

    private int runsInThreeCyclesAfter(long elapsedNs) throws Exception {
        nowNs += elapsedNs;
        return agent.doWork() + agent.doWork() + agent.doWork();
    }
}
