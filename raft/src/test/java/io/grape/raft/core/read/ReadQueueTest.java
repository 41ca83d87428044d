package io.grape.raft.core.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReadQueueTest {
    private static final int CAPACITY = 100;

    /**
     * Compares the queue with a reference model. Different seeds resize the ring buffer at different head positions.
     */
    @Test
    void preservesFifoOrderAcrossResizes() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            ReadQueue queue = new ReadQueue(CAPACITY);
            ArrayDeque<Long> expected = new ArrayDeque<>();
            long token = 0;
            for (int step = 0; step < 1_000; step++) {
                // Alternate between filling and draining the queue.
                boolean filling = step / 200 % 2 == 0;
                if (random.nextInt(10) < (filling ? 7 : 3)) {
                    boolean added = queue.add(++token, 10 * token);
                    assertThat(added).isEqualTo(expected.size() < CAPACITY);
                    if (added) {
                        expected.add(token);
                    }
                } else if (!expected.isEmpty()) {
                    queue.maybeStartRound();
                    assertThat(queue.ready(queue.currentRound())).isTrue();
                    assertThat(queue.token()).isEqualTo(expected.remove());
                    assertThat(queue.index()).isEqualTo(10 * queue.token());
                    queue.remove();
                }
                assertThat(queue.count()).isEqualTo(expected.size());
            }
        }
    }

    @Test
    void pendingReadKeepsItsRoundAcrossResize() {
        ReadQueue queue = new ReadQueue(CAPACITY);
        queue.add(1, ReadQueue.UNASSIGNED_INDEX);
        assertThat(queue.maybeStartRound()).isTrue();
        for (int token = 2; token <= CAPACITY; token++) {
            queue.add(token, ReadQueue.UNASSIGNED_INDEX);
        }
        assertThat(queue.add(CAPACITY + 1L, 5)).isFalse();
        assertThat(queue.ready(1)).as("no commit of this term yet").isFalse();
        queue.assignReadIndex(7);
        assertThat(queue.ready(1)).isTrue();
        assertThat(queue.index()).isEqualTo(7);
        queue.remove();
        assertThat(queue.ready(1))
                .as("the other reads arrived after the round started")
                .isFalse();
        assertThat(queue.ready(2)).isTrue();
    }
}
