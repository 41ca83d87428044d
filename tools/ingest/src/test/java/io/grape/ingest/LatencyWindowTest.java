package io.grape.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LatencyWindowTest {
    private static final long MS = 1_000_000;

    private final LatencyWindow window = new LatencyWindow();

    @Test
    void slowSearchesExtendWindowWithoutLosingSamples() {
        for (int search = 1; search < 20; search++) {
            window.record(100 * MS);
            assertThat(window.tryComplete(search * 100 * MS)).isEmpty();
        }
        window.record(MS);
        assertThat(window.tryComplete(2_000 * MS).orElseThrow()).isBetween(100 * MS, 101 * MS);
    }

    @Test
    void longestWindowReportsAvailableSamplesOrItsDuration() {
        window.record(500 * MS);
        assertThat(window.tryComplete(4_000 * MS).orElseThrow()).isBetween(500 * MS, 501 * MS);
        assertThat(window.tryComplete(4_000 * MS)).hasValue(4_000 * MS);
    }
}
