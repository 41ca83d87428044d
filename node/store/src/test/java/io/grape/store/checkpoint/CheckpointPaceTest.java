package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a simulated clock, a constant journal write rate and a disk that writes 1,000 MB/s. */
class CheckpointPaceTest {
    private static final int PIECE_BYTES = 1 << 19;
    private static final long BYTES = 256L << 20;

    private long nowNs = 5_000_000_000L;

    /** Simulates one checkpoint and returns its duration. */
    private long force(int journalMbPerS) {
        long beganNs = nowNs;
        CheckpointPace pace = new CheckpointPace(() -> nowNs * journalMbPerS / 1_000, ns -> nowNs += ns);
        for (long forced = 0; forced < BYTES; forced += PIECE_BYTES) {
            nowNs += PIECE_BYTES;
            pace.accept(PIECE_BYTES);
        }
        return nowNs - beganNs;
    }

    @ParameterizedTest(name = "({0} MB/s)")
    @ValueSource(ints = {30, 72, 400})
    void theJournalTakesHalfAsMuchAsACheckpointForcesMeanwhile(int journalMbPerS) {
        double written = force(journalMbPerS) * journalMbPerS / 1e3;

        // The lower bound checks that the checkpoint runs no faster than necessary.
        assertThat(written / BYTES).isBetween(0.48, 0.52);
    }

    @Test
    void besideALightLoadEveryPieceHasItsPause() {
        assertThat(force(10)).isEqualTo(force(0)).isEqualTo(21 * BYTES);
    }
}
