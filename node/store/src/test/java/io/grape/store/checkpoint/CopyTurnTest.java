package io.grape.store.checkpoint;

import static io.grape.store.checkpoint.CopyTurn.PERIOD_NS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyTurnTest {
    @ParameterizedTest
    @ValueSource(longs = {-7_300_000_000L, 0, 123_456_789_012_345L})
    void aLateLookDoesNotShiftTheNextOne(long nowNs) {
        CopyTurn turn = CopyTurn.of(2, 5);
        long dueNs = turn.after(nowNs);

        assertThat(dueNs - nowNs).isBetween(1L, PERIOD_NS);
        assertThat(turn.after(dueNs)).isEqualTo(dueNs + PERIOD_NS);
        assertThat(turn.after(dueNs + PERIOD_NS - 1)).isEqualTo(dueNs + PERIOD_NS);
    }

    @Test
    void threeReplicasAreFurtherApartThanASmallCopyTakes() {
        assertThat(leastGapMs(3, 1)).isGreaterThan(450);
    }

    @Test
    void soAreTheGroupsOfOneNode() {
        assertThat(leastGapMs(1, 3)).isGreaterThan(250);
    }

    @Test
    void noTwoReplicasOfADefaultClusterBeginTogether() {
        assertThat(leastGapMs(3, 3)).isGreaterThan(100);
    }

    private static long leastGapMs(int nodes, int groups) {
        long[] moments = IntStream.range(0, nodes * groups)
                .mapToLong(i -> CopyTurn.of(1 + i % nodes, 1 + i / nodes).after(0))
                .sorted()
                .toArray();
        long leastNs = moments[0] + PERIOD_NS - moments[moments.length - 1];
        for (int i = 1; i < moments.length; i++) {
            leastNs = Math.min(leastNs, moments[i] - moments[i - 1]);
        }
        return TimeUnit.NANOSECONDS.toMillis(leastNs);
    }
}
