package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WriteWindowTest {
    @Test
    void fullWindowAdvancesWhenOldestWriteCompletes() {
        WriteWindow window = new WriteWindow(1000);
        for (int i = 0; i < WriteWindow.LENGTH; i++) {
            window.assign(new RequestSlot(0));
        }
        assertThat(window.hasCapacity()).isFalse();
        assertThatThrownBy(() -> window.assign(new RequestSlot(0))).isInstanceOf(IllegalStateException.class);
        window.complete(1001);
        assertThat(window.hasCapacity()).isFalse();
        window.complete(1000);
        assertThat(window.acknowledgedThrough()).isEqualTo(1001);
        assertThat(window.hasCapacity()).isTrue();
        assertThat(window.lastSequence()).isEqualTo(2023);
    }

    @Test
    void completingSequenceOutsideWindowThrows() {
        WriteWindow window = new WriteWindow(1);
        assertThatThrownBy(() -> window.complete(1)).isInstanceOf(IllegalStateException.class);
        window.assign(new RequestSlot(0));
        window.complete(1);
        assertThatThrownBy(() -> window.complete(1)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void callerAssignedSequencesMustIncreaseAndMayHaveGaps() {
        WriteWindow window = new WriteWindow(1);
        window.limitAcknowledgement(4);
        assertThat(reserve(window, 6)).isTrue();
        assertThat(reserve(window, 6)).isFalse();
        assertThat(reserve(window, 9)).isTrue();
        assertThat(window.get(7)).isNull();
        window.complete(9);
        assertThat(window.acknowledgedThrough()).isEqualTo(5);
        window.complete(6);
        assertThat(window.acknowledgedThrough()).isEqualTo(9);
        assertThat(window.reportedThrough()).isEqualTo(4);
        assertThat(reserve(window, 4 + WriteWindow.LENGTH + 1)).isFalse();
        assertThat(window.acknowledgedThrough()).isEqualTo(9);
        assertThat(reserve(window, 4 + WriteWindow.LENGTH)).isTrue();
        window.complete(4 + WriteWindow.LENGTH);
        // A gap of any size is allowed while no write is pending.
        window.limitAcknowledgement(9_999);
        assertThat(reserve(window, 10_000)).isTrue();
        assertThat(window.lastSequence()).isEqualTo(10_000);
    }

    private static boolean reserve(WriteWindow window, long sequence) {
        RequestSlot slot = new RequestSlot(0);
        slot.sequence = sequence;
        return window.reserve(slot);
    }

    @SeededTest(cases = 200)
    void acknowledgedThroughPrecedesOldestPendingWrite(@Range(max = 255) int steps, long seed) {
        Random random = new Random(seed);
        WriteWindow window = new WriteWindow(1);
        Deque<Long> pending = new ArrayDeque<>();
        boolean fromFront = false;
        for (int step = 0; step < steps; step++) {
            if (random.nextBoolean() && window.hasCapacity()) {
                RequestSlot slot = new RequestSlot(0);
                window.assign(slot);
                assertThat(window.get(slot.sequence)).isSameAs(slot);
                pending.addLast(slot.sequence);
            } else if (!pending.isEmpty()) {
                fromFront = !fromFront;
                window.complete(fromFront ? pending.removeFirst() : pending.removeLast());
            }
            long expected = pending.isEmpty() ? window.next() - 1 : pending.getFirst() - 1;
            assertThat(window.acknowledgedThrough()).isEqualTo(expected);
        }
    }
}
