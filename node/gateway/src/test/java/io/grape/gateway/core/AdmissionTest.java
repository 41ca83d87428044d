package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private final Admission admission = new Admission(new GatewaySettings.Limits(1, 4, 1, 4 << 20, Duration.ZERO));

    private static void assertStatus(int status, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        ApiException.class, ex -> assertThat(ex.status()).isEqualTo(status));
    }

    @Test
    void largeRequestKeepsItsShareInsteadOfWaiting() {
        try (Admission.Permit large = admission.admit(3 << 20);
                Admission.Permit _ = admission.admit(0)) {
            large.grow(1 << 20);
            assertStatus(429, () -> admission.admit(0));
        }
    }

    @Test
    void limitsTheNumberOfSmallRequests() {
        List<Admission.Permit> permits =
                Stream.generate(() -> admission.admit(0)).limit(4).toList();
        assertStatus(429, () -> admission.admit(0));
        permits.forEach(Admission.Permit::close);
        admission.admit(4 << 20).close();
    }

    @Test
    void resultsBeyondTheirEstimateTakeOnlyFreeMemory() {
        try (Admission.Permit reader = admission.admit(0);
                Admission.Permit _ = admission.admit(0)) {
            reader.grow(1L << 40);
            reader.charge(3 << 20);
            assertStatus(429, () -> reader.charge(1 << 20));
            assertStatus(413, () -> reader.charge(2 << 20));
        }
        admission.admit(4 << 20).close();
    }
}
