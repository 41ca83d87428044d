package io.grape.durability.compaction;

import static io.grape.durability.compaction.CompactionWindow.PERIOD_NS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompactionWindowTest {
    @ParameterizedTest
    @ValueSource(longs = {-7_300_000_000L, 0, 123_456_789_012_345L})
    void latePollDoesNotShiftSchedule(long nowNs) {
        CompactionWindow window = CompactionWindow.of(2, 5);
        long dueNs = window.nextStartNs(nowNs);

        assertThat(dueNs - nowNs).isBetween(1L, PERIOD_NS);
        assertThat(window.nextStartNs(dueNs)).isEqualTo(dueNs + PERIOD_NS);
        assertThat(window.nextStartNs(dueNs + PERIOD_NS - 1)).isEqualTo(dueNs + PERIOD_NS);
    }

    @Test
    void replicasOfOneGroupAreStaggered() {
        assertThat(minGapMs(3, 1)).isGreaterThan(450);
    }

    @Test
    void groupsOnOneNodeAreStaggered() {
        assertThat(minGapMs(1, 3)).isGreaterThan(250);
    }

    @Test
    void allReplicasOfDefaultClusterAreStaggered() {
        assertThat(minGapMs(3, 3)).isGreaterThan(100);
    }

    private static long minGapMs(int nodes, int groups) {
        long[] startTimes = IntStream.range(0, nodes * groups)
                .mapToLong(
                        i -> CompactionWindow.of(1 + i % nodes, 1 + i / nodes).nextStartNs(0))
                .sorted()
                .toArray();
        long minGapNs = startTimes[0] + PERIOD_NS - startTimes[startTimes.length - 1];
        for (int i = 1; i < startTimes.length; i++) {
            minGapNs = Math.min(minGapNs, startTimes[i] - startTimes[i - 1]);
        }
        return TimeUnit.NANOSECONDS.toMillis(minGapNs);
    }
}
