package io.grape.shards.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final long MS = 1_000_000;
    private static final int NODE = 4;

    private final FailureDetector detector = new FailureDetector(100 * MS, 0);
    private long nowNs;

    @Test
    void regularHeartbeatsPreventSuspicion() {
        detector.watch(NODE, nowNs);
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            advanceClock(60 + random.nextInt(80));
            assertThat(detector.isSuspected(NODE, nowNs)).isFalse();
            detector.onHeartbeat(NODE, nowNs);
        }
    }

    @Test
    void nodeIsSuspectedAfterAboutOneSecondAndClearedByHeartbeat() {
        detector.watch(NODE, nowNs);
        sendHeartbeats(200, 100);
        assertThat(timeToSuspicionMs()).isBetween(500L, 1200L);
        detector.onHeartbeat(NODE, nowNs);
        assertThat(detector.isSuspected(NODE, nowNs)).isFalse();
    }

    @Test
    void phiGrowsMonotonicallyWithoutHeartbeats() {
        detector.watch(NODE, nowNs);
        sendHeartbeats(50, 100);
        double previousPhi = detector.phi(NODE, nowNs);
        for (int i = 0; i < 10_000; i++) {
            advanceClock(50);
            double phi = detector.phi(NODE, nowNs);
            assertThat(phi).isGreaterThanOrEqualTo(previousPhi).isNotNaN().isLessThan(Double.POSITIVE_INFINITY);
            previousPhi = phi;
        }
        assertThat(previousPhi).isGreaterThan(1000);
    }

    @Test
    void irregularSenderIsSuspectedLater() {
        detector.watch(NODE, nowNs);
        sendHeartbeats(200, 100);
        long steadySenderMs = timeToSuspicionMs();
        detector.watch(NODE, nowNs);
        Random random = new Random(2);
        for (int i = 0; i < 200; i++) {
            sendHeartbeats(1, 20 + random.nextInt(400));
        }
        assertThat(timeToSuspicionMs()).isGreaterThan(steadySenderMs + 200);
    }

    @Test
    void localPauseDoesNotCauseSuspicion() {
        detector.watch(NODE, nowNs);
        sendHeartbeats(200, 100);
        nowNs += 60_000 * MS;
        assertThat(detector.isSuspected(NODE, nowNs)).isFalse();
        detector.onHeartbeat(NODE, nowNs);
        sendHeartbeats(5, 100);
        assertThat(detector.isSuspected(NODE, nowNs)).isFalse();
        assertThat(timeToSuspicionMs()).isBetween(500L, 2000L);
    }

    @Test
    void stalledOrBackwardClockDoesNotCauseSuspicion() {
        detector.watch(NODE, nowNs);
        sendHeartbeats(10, 100);
        detector.tick(nowNs);
        detector.tick(nowNs - 5000 * MS);
        assertThat(detector.isSuspected(NODE, nowNs - 5000 * MS)).isFalse();
    }

    @Test
    void unmonitoredNodeIsNeverSuspected() {
        detector.onHeartbeat(9, 5);
        assertThat(detector.phi(9, 10_000 * MS)).isZero();
        detector.watch(9, 10_000 * MS);
        detector.unwatch(9);
        assertThat(detector.isSuspected(9, 90_000 * MS)).isFalse();
    }

    @Test
    void worseShardHealthPrevails() {
        assertThat(ShardHealth.OK.worse(ShardHealth.SEALED)).isSameAs(ShardHealth.SEALED);
        assertThat(ShardHealth.CORRUPT.worse(ShardHealth.OK)).isSameAs(ShardHealth.CORRUPT);
    }

    private long timeToSuspicionMs() {
        long startNs = nowNs;
        while (!detector.isSuspected(NODE, nowNs)) {
            advanceClock(10);
        }
        return (nowNs - startNs) / MS;
    }

    private void sendHeartbeats(int count, long intervalMs) {
        for (int i = 0; i < count; i++) {
            advanceClock(intervalMs);
            detector.onHeartbeat(NODE, nowNs);
        }
    }

    private void advanceClock(long ms) {
        nowNs += ms * MS;
        detector.tick(nowNs);
    }
}
