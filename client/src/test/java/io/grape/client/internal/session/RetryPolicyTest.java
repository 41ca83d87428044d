package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.RetryAdvice;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorCode;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RetryPolicyTest {
    private static final Set<ErrorCode> RETRIED = EnumSet.of(
            ErrorCode.NOT_LEADER,
            ErrorCode.NOT_OWNER,
            ErrorCode.QUARANTINED,
            ErrorCode.MIGRATING,
            ErrorCode.BACK_PRESSURE,
            ErrorCode.NODE_STOPPING,
            ErrorCode.POSITION_NOT_REACHED,
            ErrorCode.LEADERSHIP_LOST,
            ErrorCode.SESSION_UNKNOWN);

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void retriesOnlyTransientErrors(ErrorCode code) {
        assertThat(RetryPolicy.actionFor(code, 5) != RetryPolicy.Action.FAIL).isEqualTo(RETRIED.contains(code));
    }

    @Test
    void negativeRetryAfterPreventsRetryButNotRedirect() {
        assertThat(RetryPolicy.actionFor(ErrorCode.BACK_PRESSURE, -1)).isEqualTo(RetryPolicy.Action.FAIL);
        assertThat(RetryPolicy.actionFor(ErrorCode.NOT_LEADER, -1)).isEqualTo(RetryPolicy.Action.FOLLOW_LEADER);
    }

    @Test
    void backpressureBackoffGrowsExponentiallyUpToCap() {
        Rejection rejection = new Rejection(1, 2, ErrorCode.BACK_PRESSURE, 10, -1, ErrorDetails.NONE, "");
        assertThat(RetryPolicy.backoffNs(rejection, 0, true)).isEqualTo(10_000_000);
        assertThat(RetryPolicy.backoffNs(rejection, 2, true)).isEqualTo(40_000_000);
        assertThat(RetryPolicy.backoffNs(rejection, 9, true)).isEqualTo(80_000_000);
    }

    @Test
    void migrationBackoffStartsSmallAndHasHigherCapForWrites() {
        Rejection rejection = new Rejection(1, 2, ErrorCode.MIGRATING, 50, -1, ErrorDetails.NONE, "");
        assertThat(RetryPolicy.backoffNs(rejection, 0, true)).isEqualTo(2_000_000);
        assertThat(RetryPolicy.backoffNs(rejection, 3, true)).isEqualTo(16_000_000);
        assertThat(RetryPolicy.backoffNs(rejection, 9, true))
                .as("capped at the node's retry-after hint")
                .isEqualTo(50_000_000);
        assertThat(RetryPolicy.backoffNs(rejection, 0, false)).isEqualTo(2_000_000);
        assertThat(RetryPolicy.backoffNs(rejection, 9, false)).isEqualTo(16_000_000);
    }

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void retryAdviceAgreesWithRetryPolicy(ErrorCode code) {
        if (RetryPolicy.isDeterministic(code)) {
            assertThat(RetryAdvice.of(code)).isEqualTo(RetryAdvice.CHANGE_REQUEST);
        }
        assertThat(RetryAdvice.of(code).description()).isNotBlank();
        if (RETRIED.contains(code)) {
            assertThat(RetryAdvice.of(code).isRetryable()).isTrue();
        }
    }
}
