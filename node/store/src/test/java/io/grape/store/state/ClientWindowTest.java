package io.grape.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class ClientWindowTest {
    private final ClientWindow window = new ClientWindow(1, 0);

    @Test
    void remembersOutcomesInAnyOrderOfSequences() {
        window.put(3, 103, 7, (short) 0);
        window.put(1, 104, 1, (short) 64);
        assertThat(window.holds(3)).isTrue();
        assertThat(window.holds(2)).isFalse();
        assertThat(window.index(3)).isEqualTo(103);
        assertThat(window.changed(3)).isEqualTo(7);
        assertThat(window.code(1)).isEqualTo((short) 64);
    }

    @Test
    void whatAnotherGroupDidIsRepeatedWithAnIndexOfThisOnesLog() {
        ClientWindow other = new ClientWindow(1, 0);
        other.put(1, 100, 7, (short) 0);
        other.put(2, 90, 3, (short) ErrorCode.VERSION_MISMATCH.value());
        other.put(3, 101, 0, (short) ErrorCode.NOT_OWNER.value());
        window.merge(other, 40);
        assertThat(window.index(1)).isEqualTo(40);
        assertThat(window.changed(1)).isEqualTo(7);
        assertThat(window.index(2)).as("the point's actual version").isEqualTo(90);
        assertThat(window.holds(3)).as("NOT_OWNER outcomes are not merged").isFalse();
    }

    /** Compares the window with a reference map under gaps, duplicates and large watermark jumps. */
    @Test
    void everySequenceAboveTheMarkIsHeldHoweverManyThereAre() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            ClientWindow tested = new ClientWindow(1, 0);
            TreeMap<Long, Long> expected = new TreeMap<>();
            int spread = 1 + random.nextInt(ClientWindow.LENGTH);
            long mark = 0;
            for (int step = 1; step <= 2_000; step++) {
                long sequence = mark + 1 + random.nextInt(spread);
                if (!tested.holds(sequence)) {
                    assertThat(expected).doesNotContainKey(sequence);
                    tested.put(sequence, step, step, (short) 0);
                    expected.put(sequence, (long) step);
                }
                if (random.nextInt(4) == 0) {
                    mark += random.nextInt(random.nextInt(20) == 0 ? 1_000 : 8);
                    tested.acknowledge(mark);
                    expected.headMap(mark, true).clear();
                }
            }
            expected.forEach((sequence, index) -> {
                assertThat(tested.holds(sequence)).isTrue();
                assertThat(tested.index(sequence)).isEqualTo(index);
                assertThat(tested.changed(sequence)).isEqualTo(index.intValue());
            });
        }
    }

    @Test
    void theHighestSequenceThatThereIsIsSavedLikeAnyOther() {
        window.acknowledge(Long.MAX_VALUE - 1);
        window.put(Long.MAX_VALUE, 100, 1, (short) 0);
        ExpandableArrayBuffer saved = new ExpandableArrayBuffer();
        int length = window.encode(saved, 0);
        ClientWindow loaded = ClientWindow.decode(
                1, ByteBuffer.wrap(saved.byteArray(), 0, length).order(ByteOrder.LITTLE_ENDIAN));
        assertThat(loaded.holds(Long.MAX_VALUE)).isTrue();
        assertThat(loaded.hash()).isEqualTo(window.hash());
    }

    @Test
    void theMarkNeverFalls() {
        window.acknowledge(10);
        window.acknowledge(4);
        assertThat(window.isAcknowledged(10)).isTrue();
        assertThat(window.isAcknowledged(11)).isFalse();
    }

    @Test
    void aPlaceIsUsedAgainOnlyBelowTheMark() {
        window.put(1, 100, 1, (short) 0);
        assertThat(window.isBeyond(1 + ClientWindow.LENGTH)).isTrue();
        window.acknowledge(1);
        assertThat(window.isBeyond(1 + ClientWindow.LENGTH)).isFalse();
        window.put(1 + ClientWindow.LENGTH, 200, 2, (short) 0);
        assertThat(window.holds(1)).isFalse();
        assertThat(window.isAcknowledged(1)).isTrue();
    }

    @Test
    void theHashIsThatOfWhatCanStillBeAskedFor() {
        ClientWindow other = new ClientWindow(1, 0);
        window.put(1, 100, 7, (short) 0);
        window.put(2, 101, 1, (short) 3);
        other.put(2, 101, 1, (short) 3);
        assertThat(window.hash()).isNotEqualTo(other.hash());
        window.acknowledge(1);
        other.acknowledge(1);
        assertThat(window.hash()).isEqualTo(other.hash());
        window.acknowledge(1_000);
        other.acknowledge(1_000);
        window.put(1_001, 200, 1, (short) 0);
        assertThat(window.hash()).isNotEqualTo(other.hash());
        other.put(1_001, 200, 1, (short) 0);
        assertThat(window.hash()).isEqualTo(other.hash());
        window.used(200, 5);
        assertThat(window.hash()).isNotEqualTo(other.hash());
    }
}
