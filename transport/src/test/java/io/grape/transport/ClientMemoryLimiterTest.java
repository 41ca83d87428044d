package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.junit.jupiter.api.Test;

class ClientMemoryLimiterTest {
    private static final long MIB = 1 << 20;

    @Test
    void admitsClientOnlyIfFreeSpaceCoversAllClients() {
        long[] freeBytes = {30 * MIB};
        ClientMemoryLimiter limiter = new ClientMemoryLimiter(() -> freeBytes[0], 12 * MIB);
        limiter.acquire();
        limiter.acquire();
        assertThatThrownBy(limiter::acquire)
                .hasMessageContaining("30 MiB free, but 2 existing clients plus this one need up to 36 MiB")
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT));
        limiter.release();
        limiter.acquire();
        freeBytes[0] = 40 * MIB;
        limiter.acquire();
    }
}
