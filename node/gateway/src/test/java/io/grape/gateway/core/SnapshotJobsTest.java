package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotJobsTest {
    @Test
    void oneScopeCannotFillTheQueue() {
        var attacker = new Principal("a", Role.ADMIN, List.of("a*"));
        var never = new CompletableFuture<Boolean>();
        try (var jobs = new SnapshotJobs()) {
            assertThatThrownBy(() -> IntStream.range(0, 20).forEach(_ -> jobs.submit(attacker, never::get)))
                    .hasMessageContaining("retry later");

            for (int i = 0; i < 4; i++) {
                assertThat(jobs.submit(new Principal("b", Role.ADMIN, List.of("b*")), never::get))
                        .isNotDone();
            }
        }
    }
}
