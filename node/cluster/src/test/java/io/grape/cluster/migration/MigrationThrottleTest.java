package io.grape.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.capacity.ClientPressure;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the migration rate limit and its response to client latency. */
class MigrationThrottleTest {
    private static final long RATE = 64 << 20;
    private static final long CHUNK_BYTES = 32 << 10;
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ClientPressure pressure = new ClientPressure();
    private final MigrationThrottle throttle = new MigrationThrottle(RATE, pressure);

    /** Attempts to send chunks for one second and returns the bytes admitted. */
    private long sendForOneSecond(long startNs) {
        long sentBytes = 0;
        for (long nowNs = startNs; nowNs < startNs + 1000 * MS; nowNs += MS / 10) {
            sentBytes += throttle.tryAcquireOutbound(CHUNK_BYTES, nowNs) ? CHUNK_BYTES : 0;
        }
        return sentBytes;
    }

    @Test
    void directionsHaveIndependentRateAndBurst() {
        long first = sendForOneSecond(0);
        assertThat(first).isBetween(RATE, RATE + RATE / 4 + CHUNK_BYTES);
        assertThat(sendForOneSecond(1000 * MS)).isBetween(RATE - CHUNK_BYTES, RATE + CHUNK_BYTES);
        assertThat(throttle.tryAcquireInbound(CHUNK_BYTES, 2000 * MS)).isTrue();
    }

    @Test
    void localCopyAcquiresFromBothBucketsOrNeither() {
        long burstBytes = RATE / 4;
        assertThat(throttle.tryAcquireInbound(burstBytes, 0)).isTrue();
        assertThat(throttle.tryAcquireBoth(CHUNK_BYTES, 0))
                .as("inbound bucket is empty")
                .isFalse();
        assertThat(throttle.tryAcquireOutbound(burstBytes, 0))
                .as("failed attempt consumed no outbound tokens")
                .isTrue();
        assertThat(throttle.tryAcquireBoth(CHUNK_BYTES, 0)).isFalse();
        assertThat(throttle.tryAcquireBoth(CHUNK_BYTES, 6 * MS / 10)).isTrue();
        assertThat(throttle.tryAcquireInbound(CHUNK_BYTES, 6 * MS / 10))
                .as("local copy consumed the inbound tokens")
                .isFalse();
    }

    @Test
    void rateHalvesOnHighLatencyAndRecoversLinearly() {
        for (int i = 0; i < 30; i++) {
            pressure.recordLatency(2 * MS, 1000, false);
        }
        pressure.recordLatency(3 * MS, 1000, true);
        assertThat(throttle.bytesPerSecond())
                .as("latency exactly at the threshold is not slow")
                .isEqualTo((double) RATE);
        pressure.recordLatency(3 * MS + 1, 1000, true);
        pressure.recordLatency(30 * MS, 1000, true);
        assertThat(throttle.bytesPerSecond()).isEqualTo((double) RATE / 4);
        assertThat(pressure.slowdown()).isEqualTo(4);
        assertThat(pressure.halvings()).isEqualTo(2);
        sendForOneSecond(0);
        assertThat(sendForOneSecond(1000 * MS)).isBetween(RATE / 4 - CHUNK_BYTES, RATE / 4 + CHUNK_BYTES);
        pressure.recordLatency(MS, 1000, true);
        assertThat(throttle.bytesPerSecond()).isEqualTo((double) RATE * 3 / 8);
        for (int i = 0; i < 20; i++) {
            pressure.recordLatency(30 * MS, 1000, true);
        }
        assertThat(throttle.bytesPerSecond()).as("rate stays at the minimum").isEqualTo((double) RATE / 64);
        sendForOneSecond(2000 * MS);
        assertThat(sendForOneSecond(3000 * MS)).isBetween(RATE / 64 - CHUNK_BYTES, RATE / 64 + CHUNK_BYTES);
        pressure.recordLatency(MS, 1000, false);
        assertThat(throttle.bytesPerSecond()).isEqualTo((double) RATE);
    }

    @Test
    void baselineIgnoresSmallSamplesAndMigrationIntervals() {
        pressure.recordLatency(MS, ClientPressure.MIN_REQUESTS - 1, false);
        pressure.recordLatency(99 * MS, 1000, true);
        pressure.recordLatency(999 * MS, 1000, true);
        assertThat(pressure.halvings()).isZero();
        pressure.recordLatency(MS, 1000, false);
        pressure.recordLatency(99 * MS, 10, true);
        assertThat(pressure.halvings()).isZero();
    }

    @Test
    void oversizedChunkOverdrawsFullBucket() {
        MigrationThrottle small = new MigrationThrottle(4096, pressure);
        assertThat(small.tryAcquireOutbound(CHUNK_BYTES, 0)).isTrue();
        assertThat(small.tryAcquireOutbound(1, 1000 * MS)).isFalse();
        assertThat(small.tryAcquireOutbound(CHUNK_BYTES, 8000 * MS)).isTrue();
    }

    @Test
    void lateReadsSlowMigrationToAQuarter() {
        pressure.recordLateReads(1, 0);
        sendForOneSecond(0);
        assertThat(sendForOneSecond(1000 * MS)).isBetween(RATE / 4 - CHUNK_BYTES, RATE / 4 + CHUNK_BYTES);
    }
}
