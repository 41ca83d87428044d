package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetriesTest {
    @Test
    void onlyTransientErrorsAreRetriedAndNotForever() {
        assertThat(pausesMs(ErrorCode.TIMED_OUT)).containsExactly(500L, 1000L, 2000L, 4000L, 8000L);
        assertThat(pausesMs(ErrorCode.DATA_CORRUPT)).isEmpty();
    }

    @Test
    void backoffChoosesThePausesAndTheLastAttempt() {
        List<Duration> pauses = new ArrayList<>();
        GrapeException failure = new GrapeException(ErrorCode.DATA_CORRUPT, "failed");
        Retries.Step<Void, RuntimeException> step = () -> {
            throw failure;
        };

        assertThatThrownBy(() -> new Retries(pauses::add)
                        .repeat(step, (_, attempt) -> attempt < 3 ? Duration.ofDays(attempt) : null))
                .isSameAs(failure);
        assertThat(pauses).containsExactly(Duration.ofDays(1), Duration.ofDays(2));
    }

    private static List<Long> pausesMs(ErrorCode code) {
        List<Long> pauses = new ArrayList<>();
        GrapeException failure = new GrapeException(code, "failed");
        assertThatThrownBy(() -> new Retries(delay -> pauses.add(delay.toMillis())).run(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
        return pauses;
    }
}
