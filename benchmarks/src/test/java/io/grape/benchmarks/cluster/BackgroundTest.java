package io.grape.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackgroundTest {
    @Test
    void itGoesOnUntilItIsClosed() {
        AtomicInteger turns = new AtomicInteger();
        try (Background work = Background.run("counter", ended -> {
            while (!ended.isEnded() || turns.get() == 0) {
                turns.incrementAndGet();
            }
        })) {
            work.check();
        }
        assertThat(turns.get()).isPositive();
    }

    @Test
    void whatItDiedOfIsThrownToWhoeverClosesIt() {
        Background work = Background.run("load", ended -> {
            throw new IllegalStateException("cluster unreachable");
        });
        assertThatThrownBy(work::close).hasMessage("load failed").hasRootCauseMessage("cluster unreachable");
    }
}
