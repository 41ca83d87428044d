package io.grape.store.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppliedEffectsTest {
    @Test
    void tracksRecentEntriesAndReportsFirstAvailableIndex() {
        AppliedEffects effects = new AppliedEffects();
        assertThat(effects.firstAvailableIndex(0)).isOne();
        effects.record(1, true);
        effects.record(2, false);
        assertThat(effects.hadEffect(1)).isTrue();
        assertThat(effects.hadEffect(2)).isFalse();

        effects.reset(1000);
        assertThat(effects.firstAvailableIndex(1000)).isEqualTo(1001);
        long end = 1000L + AppliedEffects.CAPACITY;
        for (long index = 1001; index <= end; index++) {
            effects.record(index, index % 3 == 0);
        }
        long first = effects.firstAvailableIndex(end);
        assertThat(first).isBetween(end - AppliedEffects.CAPACITY + 2, end - 1000);
        for (long index = first; index <= end; index++) {
            if (effects.hadEffect(index) != (index % 3 == 0)) {
                assertThat(index).as("index with an incorrect effect bit").isNegative();
            }
        }
    }
}
