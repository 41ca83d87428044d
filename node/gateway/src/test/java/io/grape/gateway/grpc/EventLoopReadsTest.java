package io.grape.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.common.NonBlocking;
import org.junit.jupiter.api.Test;

class EventLoopReadsTest {
    private static final int SMALL_BYTES = 40;

    private long nowNs;
    private boolean isBusy;
    private final EventLoopReads reads = new EventLoopReads(() -> isBusy, () -> nowNs);

    private boolean isAttempted() {
        return reads.tryAnswer(SMALL_BYTES, () -> true);
    }

    private void assertPausedFor(long pauseNs) {
        nowNs += pauseNs - 1;
        assertThat(isAttempted()).isFalse();
        nowNs++;
        assertThat(isAttempted()).isTrue();
    }

    @Test
    void onlySmallRequestsOfAQuietServerAreAttempted() {
        assertThat(isAttempted()).isTrue();
        assertThat(reads.tryAnswer(100_000, () -> true)).isFalse();
        isBusy = true;
        assertThat(isAttempted()).isFalse();
    }

    @Test
    void failedAttemptPausesFurtherOnes() {
        assertThat(reads.tryAnswer(SMALL_BYTES, () -> false)).isFalse();

        assertPausedFor(EventLoopReads.PAUSE_AFTER_FAILURE_NS);
    }

    @Test
    void slowAttemptPausesFurtherOnesInProportion() {
        long durationNs = 3 * EventLoopReads.SLOW_NS;

        assertThat(reads.tryAnswer(SMALL_BYTES, () -> (nowNs += durationNs) > 0))
                .isTrue();

        assertPausedFor(EventLoopReads.PAUSE_PER_SLOW_NS * durationNs);
    }

    @Test
    void loopThreadsMustNotWait() {
        assertThat(EventLoopReads.threads("test").newThread(() -> {})).isInstanceOf(NonBlocking.class);
    }
}
