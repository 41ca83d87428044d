package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CountersTest {
    private static final int FAILURES_PER_THREAD = 5_000_000;

    private enum Counter {
        FAILED,
        BYTES
    }

    private final Counters<Counter> counters = new Counters<>(Counter.class);

    @Test
    void countsConcurrentIncrements() throws InterruptedException {
        Runnable countFailures = () -> {
            for (int i = 0; i < FAILURES_PER_THREAD; i++) {
                counters.increment(Counter.FAILED);
            }
        };
        Thread other = Thread.ofPlatform().start(countFailures);
        countFailures.run();
        other.join();
        assertThat(counters.get(Counter.FAILED)).isEqualTo(2L * FAILURES_PER_THREAD);
    }

    @Test
    void eachConstantHasItsOwnValue() {
        counters.set(Counter.BYTES, 40);
        counters.add(Counter.BYTES, 2);
        counters.incrementRelease(Counter.FAILED);

        assertThat(counters.get(Counter.BYTES)).isEqualTo(42);
        assertThat(counters.get(Counter.FAILED)).isOne();
    }
}
