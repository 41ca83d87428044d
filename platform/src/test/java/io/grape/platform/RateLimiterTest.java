package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private static final long MS = 1_000_000;

    private final RateLimiter bucket = new RateLimiter(1_000, 100 * MS);

    @Test
    void repaysOverdraftAtConfiguredRateAcrossClockOverflow() {
        long startNs = Long.MAX_VALUE - MS;
        assertThat(bucket.tryAcquire(150, startNs)).isTrue();
        assertThat(bucket.delayNs(1, startNs)).isEqualTo(51 * MS);
        assertThat(bucket.tryAcquire(1, startNs + 50 * MS)).isFalse();
        assertThat(bucket.tryAcquire(1, startNs + 51 * MS)).isTrue();
    }

    @Test
    void accumulatesAtMostOneBurstForAllThreads() {
        assertThat(bucket.tryAcquire(1, -900 * MS)).isTrue();
        assertThat(IntStream.range(0, 10_000)
                        .parallel()
                        .filter(i -> bucket.tryAcquire(1, 0))
                        .count())
                .isEqualTo(100);
    }

    @Test
    void spacesReservationsEvenlyWithoutABurst() {
        RateLimiter limiter = new RateLimiter(100, 0);
        assertThat(limiter.reserve(50, 0)).isZero();
        assertThat(limiter.reserve(50, 0)).isEqualTo(500 * MS);
        assertThat(limiter.reserve(50, 0)).isEqualTo(1_000 * MS);
        assertThat(limiter.reserve(1, 9_000 * MS)).isZero();
        assertThat(limiter.reserve(1, 9_000 * MS)).isEqualTo(10 * MS);
        limiter.setRate(Double.POSITIVE_INFINITY);
        assertThat(limiter.reserve(1_000_000, 10_000 * MS)).isZero();
        assertThat(limiter.reserve(1_000_000, 10_000 * MS)).isZero();
    }
}
