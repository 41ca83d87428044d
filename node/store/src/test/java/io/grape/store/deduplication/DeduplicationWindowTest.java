package io.grape.store.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DeduplicationWindowTest {
    private final DeduplicationWindow window = new DeduplicationWindow(1, 0);

    @Test
    void storesOutOfOrderOutcomes() {
        window.put(3, 103, 7, (short) 0);
        window.put(1, 104, 1, (short) 64);
        assertThat(window.contains(3)).isTrue();
        assertThat(window.contains(2)).isFalse();
        assertThat(window.index(3)).isEqualTo(103);
        assertThat(window.changedCount(3)).isEqualTo(7);
        assertThat(window.code(1)).isEqualTo((short) 64);
    }

    @Test
    void mergedOutcomesUseLocalLogIndex() {
        DeduplicationWindow other = new DeduplicationWindow(1, 0);
        other.put(1, 100, 7, (short) 0);
        other.put(2, 90, 3, (short) ErrorCode.VERSION_MISMATCH.value());
        other.put(3, 101, 0, (short) ErrorCode.NOT_OWNER.value());
        window.merge(other, 40);
        assertThat(window.index(1)).isEqualTo(40);
        assertThat(window.changedCount(1)).isEqualTo(7);
        assertThat(window.index(2)).as("the point's actual version").isEqualTo(90);
        assertThat(window.contains(3)).as("NOT_OWNER outcomes are not merged").isFalse();
    }

    /** Compares the window with a reference map under gaps, duplicates and large watermark jumps. */
    @Test
    void retainsEverySequenceAboveWatermark() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            DeduplicationWindow actual = new DeduplicationWindow(1, 0);
            TreeMap<Long, Long> expected = new TreeMap<>();
            int spread = 1 + random.nextInt(DeduplicationWindow.LENGTH);
            long watermark = 0;
            for (int step = 1; step <= 2_000; step++) {
                long sequence = watermark + 1 + random.nextInt(spread);
                if (!actual.contains(sequence)) {
                    assertThat(expected).doesNotContainKey(sequence);
                    actual.put(sequence, step, step, (short) 0);
                    expected.put(sequence, (long) step);
                }
                if (random.nextInt(4) == 0) {
                    watermark += random.nextInt(random.nextInt(20) == 0 ? 1_000 : 8);
                    actual.acknowledge(watermark);
                    expected.headMap(watermark, true).clear();
                }
            }
            expected.forEach((sequence, index) -> {
                assertThat(actual.contains(sequence)).isTrue();
                assertThat(actual.index(sequence)).isEqualTo(index);
                assertThat(actual.changedCount(sequence)).isEqualTo(index.intValue());
            });
        }
    }

    @Test
    void maximumSequenceSurvivesRoundTrip() {
        window.acknowledge(Long.MAX_VALUE - 1);
        window.put(Long.MAX_VALUE, 100, 1, (short) 0);
        DeduplicationWindow loaded =
                DeduplicationWindow.decode(1, ByteBuffer.wrap(window.encode()).order(ByteOrder.LITTLE_ENDIAN));
        assertThat(loaded.contains(Long.MAX_VALUE)).isTrue();
        assertThat(loaded.hash()).isEqualTo(window.hash());
    }

    @Test
    void watermarkNeverDecreases() {
        window.acknowledge(10);
        window.acknowledge(4);
        assertThat(window.isAcknowledged(10)).isTrue();
        assertThat(window.isAcknowledged(11)).isFalse();
    }

    @Test
    void slotIsReusedOnlyAfterAcknowledgement() {
        window.put(1, 100, 1, (short) 0);
        assertThat(window.isBeyondWindow(1 + DeduplicationWindow.LENGTH)).isTrue();
        window.acknowledge(1);
        assertThat(window.isBeyondWindow(1 + DeduplicationWindow.LENGTH)).isFalse();
        window.put(1 + DeduplicationWindow.LENGTH, 200, 2, (short) 0);
        assertThat(window.contains(1)).isFalse();
        assertThat(window.isAcknowledged(1)).isTrue();
    }

    @Test
    void hashExcludesAcknowledgedOutcomes() {
        DeduplicationWindow other = new DeduplicationWindow(1, 0);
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
        window.markUsed(200, 5);
        assertThat(window.hash()).isNotEqualTo(other.hash());
    }
}
