package io.grape.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestStartTimesTest {
    @Test
    void findsRequestBySessionAndCorrelationId() {
        RequestStartTimes startTimes = new RequestStartTimes(64);
        startTimes.put(7, 100, 5_000, 2, 0);
        long entry = startTimes.find(7, 100);
        assertThat(RequestStartTimes.kind(entry)).isEqualTo(2);
        assertThat(RequestStartTimes.elapsedNs(entry, 9_000)).isEqualTo(4_000);
        assertThat(startTimes.find(7, 101)).isEqualTo(RequestStartTimes.UNKNOWN);
        assertThat(startTimes.find(8, 100)).isEqualTo(RequestStartTimes.UNKNOWN);
    }

    @Test
    void elapsedTimeIsCorrectForExtremeClockValues() {
        RequestStartTimes startTimes = new RequestStartTimes(1);
        for (long nowNs : new long[] {Long.MAX_VALUE - 10, -5, 0, Long.MIN_VALUE + 3, 1L << 60}) {
            startTimes.put(1, 1, nowNs, 4, 0);
            assertThat(RequestStartTimes.elapsedNs(startTimes.find(1, 1), nowNs + 77))
                    .isEqualTo(77);
        }
    }

    @Test
    void collidingRequestOverwritesEarlierOne() {
        RequestStartTimes startTimes = new RequestStartTimes(1);
        startTimes.put(1, 1, 10, 0, 0);
        startTimes.put(1, 2, 20, 0, 0);
        assertThat(startTimes.find(1, 1)).isEqualTo(RequestStartTimes.UNKNOWN);
        assertThat(RequestStartTimes.elapsedNs(startTimes.find(1, 2), 25)).isEqualTo(5);
    }

    @Test
    void capacityMustBePowerOfTwo() {
        assertThatThrownBy(() -> new RequestStartTimes(3)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void everyErrorCodeFitsCounterArray() {
        assertThat(Stream.of(ErrorCode.values())
                        .filter(code -> code != ErrorCode.NULL_VAL && code != ErrorCode.SBE_UNKNOWN))
                .allMatch(code -> code.value() >= 0 && code.value() < 256);
    }
}
