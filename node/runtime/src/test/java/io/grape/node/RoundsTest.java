package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.pipeline.ReadySlots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

class RoundsTest {
    private final List<Counting> agents = new ArrayList<>();
    private final BitSet urgent = new BitSet();
    private final ReadySlots ready = new ReadySlots(1_000);
    private long nowNs;

    private int asked;

    private static final class Counting implements Agent {
        private int turns;
        private int started;
        private int closed;

        @Override
        public void onStart() {
            started++;
        }

        @Override
        public int doWork() {
            turns++;
            return 1;
        }

        @Override
        public void onClose() {
            closed++;
        }

        @Override
        public String roleName() {
            return "counting";
        }
    }

    private Rounds of(int count) {
        for (int i = 0; i < count; i++) {
            agents.add(new Counting());
        }
        return Rounds.ofGroups("many", List.copyOf(agents), this::isUrgent, ready, () -> nowNs += 1_000_000);
    }

    private boolean isUrgent(int slot) {
        asked++;
        return urgent.get(slot);
    }

    @Test
    void aFewAllHaveTheirTurnEveryTime() throws Exception {
        Rounds rounds = of(3);

        assertThat(rounds.doWork()).isEqualTo(3);
        assertThat(rounds.doWork()).isEqualTo(3);
        assertThat(agents).allMatch(agent -> agent.turns == 2);
    }

    @Test
    void ofManyTheUrgentOnesHaveItEveryTimeAndTheOthersInTurn() throws Exception {
        Rounds rounds = of(40);
        urgent.set(39);
        ready.add(39);

        for (int turn = 0; turn < 9; turn++) {
            rounds.doWork();
        }
        assertThat(agents.get(39).turns).isEqualTo(9);
        assertThat(agents.subList(0, 36)).allMatch(agent -> agent.turns == 1);

        rounds.doWork();
        assertThat(agents.subList(0, 39)).allMatch(agent -> agent.turns == 1);
        assertThat(agents.get(39).turns).isEqualTo(11);
    }

    @Test
    void afterALongRestMoreComeRoundButNoneTwice() throws Exception {
        Rounds rounds = of(100);
        rounds.doWork();
        nowNs += 100_000_000;
        assertThat(rounds.doWork()).isEqualTo(20);
        nowNs += 10_000_000_000L;
        assertThat(rounds.doWork()).isEqualTo(100);
    }

    @Test
    void groupsThatRestAreNotAskedWhenAnotherHasWork() throws Exception {
        Rounds rounds = of(1_000);
        rounds.doWork();
        asked = 0;

        rounds.doWork();
        assertThat(asked).isLessThan(10);

        urgent.set(999);
        ready.add(999);
        rounds.doWork();
        assertThat(agents.get(999).turns).isOne();
        assertThat(asked).isLessThan(20);
    }

    @Test
    void allAreStartedAndClosed() {
        Rounds rounds = of(40);

        rounds.onStart();
        rounds.onClose();

        assertThat(agents).allMatch(agent -> agent.started == 1 && agent.closed == 1);
        assertThat(rounds.roleName()).isEqualTo("many");
    }
}
