package io.grape.client.session;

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
    void windowClosesAtItsLengthAndOpensWithTheOldestOutcome() {
        WriteWindow window = new WriteWindow(1000);
        for (int i = 0; i < WriteWindow.LENGTH; i++) {
            window.assign(new RequestSlot(0));
        }
        assertThat(window.isOpen()).isFalse();
        assertThatThrownBy(() -> window.assign(new RequestSlot(0))).isInstanceOf(IllegalStateException.class);
        window.answered(1001);
        assertThat(window.isOpen()).isFalse();
        window.answered(1000);
        assertThat(window.acknowledgedThrough()).isEqualTo(1001);
        assertThat(window.isOpen()).isTrue();
        assertThat(window.lastSequence()).isEqualTo(2023);
    }

    @Test
    void outcomeOfASequenceOutsideTheWindowIsADefect() {
        WriteWindow window = new WriteWindow(1);
        assertThatThrownBy(() -> window.answered(1)).isInstanceOf(IllegalStateException.class);
        window.assign(new RequestSlot(0));
        window.answered(1);
        assertThatThrownBy(() -> window.answered(1)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void sequencesThatTheCallerChoosesRiseAndMayLeaveSomeOut() {
        WriteWindow window = new WriteWindow(1);
        window.tellThrough(4);
        assertThat(reserve(window, 6)).isTrue();
        assertThat(reserve(window, 6)).isFalse();
        assertThat(reserve(window, 9)).isTrue();
        assertThat(window.at(7)).isNull();
        window.answered(9);
        assertThat(window.acknowledgedThrough()).isEqualTo(5);
        window.answered(6);
        assertThat(window.acknowledgedThrough()).isEqualTo(9);
        assertThat(window.toldThrough()).isEqualTo(4);
        assertThat(reserve(window, 4 + WriteWindow.LENGTH + 1)).isFalse();
        assertThat(window.acknowledgedThrough()).isEqualTo(9);
        assertThat(reserve(window, 4 + WriteWindow.LENGTH)).isTrue();
        window.answered(4 + WriteWindow.LENGTH);
        // A gap of any size is allowed while no write is pending.
        window.tellThrough(9_999);
        assertThat(reserve(window, 10_000)).isTrue();
        assertThat(window.lastSequence()).isEqualTo(10_000);
    }

    private static boolean reserve(WriteWindow window, long sequence) {
        RequestSlot slot = new RequestSlot(0);
        slot.sequence = sequence;
        return window.reserve(slot);
    }

    @SeededTest(cases = 200)
    void acknowledgedThroughIsTheLastSequenceBeforeTheOldestUnanswered(@Range(max = 255) int steps, long seed) {
        Random random = new Random(seed);
        WriteWindow window = new WriteWindow(1);
        Deque<Long> open = new ArrayDeque<>();
        boolean fromFront = false;
        for (int step = 0; step < steps; step++) {
            if (random.nextBoolean() && window.isOpen()) {
                RequestSlot slot = new RequestSlot(0);
                window.assign(slot);
                assertThat(window.at(slot.sequence)).isSameAs(slot);
                open.addLast(slot.sequence);
            } else if (!open.isEmpty()) {
                fromFront = !fromFront;
                window.answered(fromFront ? open.removeFirst() : open.removeLast());
            }
            long expected = open.isEmpty() ? window.next() - 1 : open.getFirst() - 1;
            assertThat(window.acknowledgedThrough()).isEqualTo(expected);
        }
    }
}
