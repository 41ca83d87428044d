package io.grape.durability.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoadTrackerTest {
    private final LoadTracker tracker = new LoadTracker();

    @Test
    void loadEndsOnceWhileLighterWritesContinue() {
        assertThat(endsIn(30, 2_000, 5_000)).isZero();

        assertThat(tracker.endsWith(250, 20)).isTrue();
        assertThat(endsIn(1_000, 250, 20)).isZero();
    }

    @Test
    void pausedIndexingDoesNotEndALoad() {
        assertThat(endsIn(30, 2_000, 5_000)).isZero();

        assertThat(tracker.endsWith(0, 5_000)).isFalse();
    }

    @Test
    void smallLoadIsIgnored() {
        assertThat(endsIn(4, 2_000, 0)).isZero();

        assertThat(tracker.endsWith(0, 0)).isFalse();
    }

    private long endsIn(int periods, long indexedRows, long backlogRows) {
        return IntStream.range(0, periods)
                .filter(_ -> tracker.endsWith(indexedRows, backlogRows))
                .count();
    }
}
