package io.grape.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.StrictMode.Limit;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StrictLimitsTest {
    private static final long SECOND_NS = 1_000_000_000;

    @Test
    void bucketStartsFullAndRefillsUpToOneMinute() {
        var bucket =
                StrictLimits.Rate.of(StrictMode.enabled(true).limit(Limit.READ_RATE_LIMIT, 7), Limit.READ_RATE_LIMIT);
        for (long nowNs : new long[] {-5 * SECOND_NS, 1000 * SECOND_NS}) {
            assertLimited(bucket, 8, nowNs, OptionalInt.empty());
            for (int i = 0; i < 7; i++) {
                bucket.acquire(1, nowNs);
            }
            assertLimited(bucket, 1, nowNs, OptionalInt.of(9));
            assertLimited(bucket, 1, nowNs + 8 * SECOND_NS, OptionalInt.of(1));
            bucket.acquire(1, nowNs + 9 * SECOND_NS);
        }
    }

    private static void assertLimited(StrictLimits.Rate bucket, long tokens, long nowNs, OptionalInt seconds) {
        assertThatThrownBy(() -> bucket.acquire(tokens, nowNs))
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        error -> assertThat(IntStream.of(error.details().retryAfterMs())
                                        .filter(delayMs -> delayMs >= 0)
                                        .map(delayMs -> Math.ceilDiv(delayMs, 1000))
                                        .findAny())
                                .isEqualTo(seconds));
    }
}
