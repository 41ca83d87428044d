package io.grape.shards.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.shards.migration.HandoffThrottle.Clients;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the migration rate limit and its response to client latency. */
class HandoffThrottleTest {
    private static final long RATE = 64 << 20;
    private static final long CHUNK = 32 << 10;
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final HandoffThrottle throttle = new HandoffThrottle(RATE, 0);

    /** Attempts to send chunks for one second and returns the bytes admitted. */
    private long secondFrom(long startNs) {
        long sent = 0;
        for (long nowNs = startNs; nowNs < startNs + 1000 * MS; nowNs += MS / 10) {
            sent += throttle.takeOut(CHUNK, nowNs) ? CHUNK : 0;
        }
        return sent;
    }

    @Test
    void eachDirectionHasItsOwnRateAndItsOwnBurst() {
        long first = secondFrom(0);
        assertThat(first).isBetween(RATE, RATE + RATE / 4 + CHUNK);
        assertThat(secondFrom(1000 * MS)).isBetween(RATE - CHUNK, RATE + CHUNK);
        assertThat(throttle.takeIn(CHUNK, 2000 * MS)).isTrue();
    }

    @Test
    void whatANodeSendsToItselfTakesOfBothDirectionsOrOfNone() {
        long most = RATE / 4;
        assertThat(throttle.takeIn(most, 0)).isTrue();
        assertThat(throttle.takeBoth(CHUNK, 0)).as("inbound bucket is empty").isFalse();
        assertThat(throttle.takeOut(most, 0))
                .as("failed attempt consumed no outbound tokens")
                .isTrue();
        assertThat(throttle.takeBoth(CHUNK, 0)).isFalse();
        assertThat(throttle.takeBoth(CHUNK, 6 * MS / 10)).isTrue();
        assertThat(throttle.takeIn(CHUNK, 6 * MS / 10)).as("local copy consumed the inbound tokens").isFalse();
    }

    @Test
    void slowClientsHalveTheRateAndQuickOnesGiveItBackStepByStep() {
        for (int i = 0; i < 30; i++) {
            throttle.measured(2 * MS, 1000, false);
        }
        assertThat(throttle.baselineNs()).isEqualTo((double) (2 * MS));
        throttle.measured(3 * MS, 1000, true);
        assertThat(throttle.bytesPerS()).as("latency exactly at the threshold is not slow").isEqualTo((double) RATE);
        throttle.measured(3 * MS + 1, 1000, true);
        throttle.measured(30 * MS, 1000, true);
        assertThat(throttle.bytesPerS()).isEqualTo((double) RATE / 4);
        assertThat(throttle.part()).isEqualTo(0.25);
        assertThat(throttle.halvings()).isEqualTo(2);
        secondFrom(0);
        assertThat(secondFrom(1000 * MS)).isBetween(RATE / 4 - CHUNK, RATE / 4 + CHUNK);
        throttle.measured(MS, 1000, true);
        assertThat(throttle.bytesPerS()).isEqualTo((double) RATE * 3 / 8);
        for (int i = 0; i < 20; i++) {
            throttle.measured(30 * MS, 1000, true);
        }
        assertThat(throttle.bytesPerS()).as("rate stays at the minimum").isEqualTo((double) RATE / 64);
        throttle.measured(MS, 1000, false);
        assertThat(throttle.bytesPerS()).isEqualTo((double) RATE);
    }

    @Test
    void fewRequestsSayNothingAndABaselineIsNotMadeWhileShardsMove() {
        throttle.measured(MS, HandoffThrottle.LEAST_REQUESTS - 1, false);
        assertThat(throttle.baselineNs()).isZero();
        throttle.measured(99 * MS, 1000, true);
        assertThat(throttle.baselineNs()).isZero();
        assertThat(throttle.halvings()).isZero();
        throttle.measured(MS, 1000, false);
        throttle.measured(99 * MS, 10, true);
        assertThat(throttle.halvings()).isZero();
    }

    @Test
    void aChunkThatIsLargerThanTheBucketGoesWhenTheBucketIsFullAndLeavesADebt() {
        HandoffThrottle small = new HandoffThrottle(4096, 0);
        assertThat(small.takeOut(CHUNK, 0)).isTrue();
        assertThat(small.takeOut(1, 1000 * MS)).isFalse();
        assertThat(small.takeOut(CHUNK, 8000 * MS)).isTrue();
        assertThatThrownBy(() -> new HandoffThrottle(1, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void clientsThatGetNoAnswersForAMomentAreNotGone() {
        HandoffThrottle fresh = new HandoffThrottle(1 << 20, 0);
        assertThat(fresh.clients()).isEqualTo(Clients.NONE);
        fresh.measured(1_000, HandoffThrottle.LEAST_REQUESTS, false);
        for (int i = 0; i < HandoffThrottle.QUIET_INTERVALS; i++) {
            assertThat(fresh.clients()).isEqualTo(Clients.SERVED);
            fresh.measured(0, 0, true);
        }
        assertThat(fresh.clients()).isEqualTo(Clients.NONE);
        fresh.measured(2_000, HandoffThrottle.LEAST_REQUESTS, true);
        assertThat(fresh.clients()).isEqualTo(Clients.WAITING);
    }
}
