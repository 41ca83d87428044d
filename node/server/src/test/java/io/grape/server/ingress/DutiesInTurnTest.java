package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.InboundDuty;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DutiesInTurnTest {
    @Test
    void aFewHaveTheirTurnEveryTimeAndOfManyEachComesRound() {
        for (int count : new int[] {0, 1, 5, DutiesInTurn.A_TURN, 100}) {
            int[] turns = new int[count];
            List<InboundDuty> duties = IntStream.range(0, count)
                    .<InboundDuty>mapToObj(i -> nowNs -> {
                        turns[i]++;
                        return 1;
                    })
                    .toList();
            DutiesInTurn some = new DutiesInTurn(duties);
            int expected = Math.min(count, DutiesInTurn.A_TURN);
            for (int turn = 0; turn < 100; turn++) {
                assertThat(some.doWork((turn + 1) * DutiesInTurn.PAUSE_NS)).isEqualTo(expected);
            }
            assertThat(turns)
                    .containsOnly(IntStream.range(0, count)
                            .map(duty -> 100 * expected / count)
                            .toArray());
        }
    }
}
