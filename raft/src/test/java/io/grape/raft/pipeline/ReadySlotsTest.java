package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.lmax.disruptor.Sequence;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadySlotsTest {
    private static final int SLOTS = 130;
    private static final int PUBLICATIONS = 100_000;

    @Test
    void slotsArePolledInOrderAndReaddedSlotWaitsForNextPass() {
        ReadySlots ready = new ReadySlots(192);
        List.of(191, 0, 63, 64, 70, 129).forEach(ready::add);
        List<Integer> polled = new ArrayList<>();

        for (int slot = ready.takeFrom(0); slot != ReadySlots.NONE; slot = ready.takeFrom(slot + 1)) {
            polled.add(slot);
            if (slot == 64) {
                ready.add(slot);
            }
        }

        assertThat(polled).containsExactly(0, 63, 64, 70, 129, 191);
        assertThat(ready.takeFrom(0)).isEqualTo(64);
        assertThat(ready.takeFrom(0)).isEqualTo(ReadySlots.NONE);
    }

    /** The consumer reads only the slots whose bits it cleared, and must still see the final index of every slot. */
    @Test
    void consumerMissesNoPublishedIndex() throws Exception {
        ReadySlots ready = new ReadySlots(SLOTS);
        Sequence[] published = new Sequence[SLOTS];
        long[] last = new long[SLOTS];
        for (int slot = 0; slot < SLOTS; slot++) {
            published[slot] = new Sequence(0);
        }
        for (int i = 1; i <= PUBLICATIONS; i++) {
            last[i % 7 * 19] = i;
        }
        Thread publisher = new Thread(() -> {
            for (int i = 1; i <= PUBLICATIONS; i++) {
                int slot = i % 7 * 19;
                published[slot].set(i);
                ready.add(slot);
            }
        });
        long[] seen = new long[SLOTS];
        publisher.start();
        boolean finished = false;
        while (!finished) {
            finished = !publisher.isAlive();
            for (int slot = ready.takeFrom(0); slot != ReadySlots.NONE; slot = ready.takeFrom(slot + 1)) {
                seen[slot] = published[slot].get();
            }
            Thread.onSpinWait();
        }
        assertThat(seen).isEqualTo(last);
    }
}
