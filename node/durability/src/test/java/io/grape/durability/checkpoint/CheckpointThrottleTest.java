package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.capacity.ClientPressure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a simulated clock, a constant journal write rate and a disk that writes 1,000 MB/s. */
class CheckpointThrottleTest {
    private static final int SYNC_BYTES = 1 << 19;
    private static final long CHECKPOINT_BYTES = 256L << 20;

    private final ClientPressure pressure = new ClientPressure();
    private long nowNs = 5_000_000_000L;

    /** Simulates one checkpoint and returns its duration. */
    private long checkpointDurationNs(int journalMbPerS) {
        long startNs = nowNs;
        CheckpointThrottle throttle =
                new CheckpointThrottle(() -> nowNs * journalMbPerS / 1_000, pressure, ns -> nowNs += ns);
        for (long synced = 0; synced < CHECKPOINT_BYTES; synced += SYNC_BYTES) {
            nowNs += SYNC_BYTES;
            throttle.accept(SYNC_BYTES);
        }
        return nowNs - startNs;
    }

    @ParameterizedTest(name = "({0} MB/s)")
    @ValueSource(ints = {30, 72, 400})
    void checkpointSyncsAtTwiceJournalRate(int journalMbPerS) {
        double written = checkpointDurationNs(journalMbPerS) * journalMbPerS / 1e3;

        // The lower bound checks that the checkpoint runs no faster than necessary.
        assertThat(written / CHECKPOINT_BYTES).isBetween(0.48, 0.52);
    }

    @Test
    void lightLoadPausesAfterEverySync() {
        assertThat(checkpointDurationNs(10)).isEqualTo(checkpointDurationNs(0)).isEqualTo(21 * CHECKPOINT_BYTES);
    }

    @Test
    void pressureLengthensPausesButTheCheckpointStillOutpacesTheJournal() {
        pressure.recordLateReads(1, nowNs);

        assertThat(checkpointDurationNs(0)).isEqualTo(81 * CHECKPOINT_BYTES);
        assertThat(checkpointDurationNs(30) * 30 / 1e3 / CHECKPOINT_BYTES).isBetween(0.48, 0.52);
    }
}
