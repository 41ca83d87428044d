package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

class AfterWritesTest {
    private long nowNs = -5;
    private long written;
    private final Agent agents = new AfterWrites(List.of(new Busy()), () -> written, () -> nowNs);

    private static final class Busy implements Agent {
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
    void withoutWritesTurnsBecomeFewAndNeverEnd() throws Exception {
        assertThat(turnsOfThreeAfter(AfterWrites.WHILE_NS)).isOne();
        assertThat(turnsOfThreeAfter(AfterWrites.REST_NS - 1)).isZero();
        assertThat(turnsOfThreeAfter(1)).isOne();
    }

    @Test
    void aWriteBringsEveryTurnBackForAWhile() throws Exception {
        turnsOfThreeAfter(AfterWrites.WHILE_NS);
        written++;

        assertThat(turnsOfThreeAfter(0)).isEqualTo(3);
        assertThat(turnsOfThreeAfter(AfterWrites.WHILE_NS - 1)).isEqualTo(3);
        assertThat(turnsOfThreeAfter(1)).isZero();
    }

    private int turnsOfThreeAfter(long ns) throws Exception {
        nowNs += ns;
        return agents.doWork() + agents.doWork() + agents.doWork();
    }
}
