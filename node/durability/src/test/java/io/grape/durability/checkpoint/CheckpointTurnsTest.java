package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.membership.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointTurnsTest {
    /** Journals grow at different rates if the nodes host different groups. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void replicasStayApartEvenIfTheyReachTheirLimitsAtDifferentRates(int replicas) {
        List<Integer> nodes =
                IntStream.rangeClosed(1, replicas).mapToObj(i -> 3 * i).toList();
        List<Long> checkpoints = new ArrayList<>();
        for (int node : nodes) {
            CheckpointTurns turns = CheckpointTurns.of(Membership.ofVoters(nodes), node, 1);
            long limit = 1_000L + 100L * node;
            long last = 0;
            for (long index = 1; index < 50_000; index++) {
                if (turns.hasTurn(last, index, (double) (index - last) / limit)) {
                    if (last > limit) {
                        assertThat(index - last).isBetween(limit / 2, limit);
                        checkpoints.add(index);
                    }
                    last = index;
                }
            }
            assertThat(last).isGreaterThan(50_000 - limit);
        }
        assertThat(checkpoints).doesNotHaveDuplicates().allMatch(index -> index % 256 == 0);
    }
}
