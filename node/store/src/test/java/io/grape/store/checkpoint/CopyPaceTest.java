package io.grape.store.checkpoint;

import static io.grape.vectors.StoreRenewal.COPY_COST;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CopyPaceTest {
    private static final long MS = 1_000_000;

    private final CopyPace pace = new CopyPace(0, 1_000);

    @Test
    void aThreadThatAsksAllTheTimeCopiesNoFasterForIt() {
        long looks = 0;
        for (long nowNs = 0; nowNs <= 100 * MS; nowNs += 10_000) {
            looks += pace.take(nowNs, 1_000);
        }
        assertThat(looks / COPY_COST).isEqualTo(3_200);
    }

    @Test
    void theCopyGainsOnWritesThoughNoTimePasses() {
        long looks = 0;
        for (int written = 1; written <= 1_600; written++) {
            looks += pace.take(0, 1_000 + written);
        }
        assertThat(looks / COPY_COST).isEqualTo(3_200);
    }

    @Test
    void itGainsAsMuchOnTheFullTurnsOfAFlood() {
        assertThat(pace.take(0, 1_000 + 256) / COPY_COST).isEqualTo(512);
    }

    @Test
    void aBulkWriteMakesNoLongerTurnOfIt() {
        assertThat(pace.take(0, 1_000 + 10_000) / COPY_COST).isEqualTo(512);
    }

    @Test
    void aLongSleepIsNotMadeUpFor() {
        assertThat(pace.take(5_000 * MS, 1_000) / COPY_COST).isEqualTo(128);
        assertThat(pace.take(5_000 * MS, 1_000)).isZero();
    }
}
