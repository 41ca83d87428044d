package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.TimeAdvanceDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReplicatedClockTest {
    private static final int EXPIRY_MS = 16_000;
    private static final long TICK_MS = 1_000;

    private final List<Long> proposed = new ArrayList<>();
    private long term = ReplicatedClock.NOT_LEADER;
    private int clients = 1;
    private boolean queueFull;
    private long nowMs = 5_000;
    private final ReplicatedClock clock = new ReplicatedClock(
            () -> term,
            () -> clients,
            (command, length) -> {
                assertThat(FrameValidator.validate(command, 0, length)).isSameAs(ErrorCode.OK);
                TimeAdvanceDecoder advance =
                        new TimeAdvanceDecoder().wrapAndApplyHeader(command, 0, new MessageHeaderDecoder());
                assertThat(advance.expiryMs()).isEqualTo(EXPIRY_MS);
                if (!queueFull) {
                    proposed.add(advance.elapsedMs());
                }
                return !queueFull;
            },
            EXPIRY_MS,
            TimeUnit.MILLISECONDS.toNanos(nowMs));

    /** Advances time, polling the clock every 10 ms. */
    private void runFor(long durationMs) {
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += 10) {
            clock.doWork(TimeUnit.MILLISECONDS.toNanos(nowMs));
        }
    }

    @Test
    void leaderTicksSixteenTimesPerExpiry() {
        term = 3;
        runFor(EXPIRY_MS + 10);
        assertThat(proposed).hasSize(16).containsOnly(TICK_MS);
    }

    @Test
    void ticksOnlyOnLeaderWithClients() {
        runFor(10 * TICK_MS);
        term = 3;
        clients = 0;
        runFor(10 * TICK_MS);
        assertThat(proposed).isEmpty();
        clients = 1;
        runFor(TICK_MS);
        assertThat(proposed).isEmpty();
        runFor(20);
        assertThat(proposed).containsExactly(TICK_MS);
    }

    @Test
    void leaderMeasuresFromStartOfItsTerm() {
        term = 3;
        runFor(200);
        term = ReplicatedClock.NOT_LEADER;
        runFor(200);
        term = 5;
        runFor(200);
        term = 6;
        runFor(400);
        assertThat(proposed).isEmpty();

        runFor(10);
        assertThat(proposed).containsExactly(400L);
    }

    @Test
    void realignsAfterLateStartOrDelayedTick() {
        runFor(300);
        term = 3;
        queueFull = true;
        runFor(800);
        queueFull = false;

        runFor(2 * TICK_MS);

        assertThat(proposed).containsExactly(800L, 900L, TICK_MS);
    }

    @Test
    void tickDelayedByFullQueueIncludesTheDelay() {
        term = 3;
        queueFull = true;
        runFor(1_500);
        queueFull = false;
        runFor(10);
        assertThat(proposed)
                .singleElement()
                .satisfies(elapsed -> assertThat(elapsed).isBetween(1_490L, 1_510L));
    }

    @Test
    void suspensionDoesNotExpireClients() {
        term = 3;
        runFor(10);
        nowMs += TimeUnit.HOURS.toMillis(8);
        runFor(10);
        assertThat(proposed).containsExactly(4 * TICK_MS);
    }
}
