package io.grape.store.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class IndexSettingsTest {
    @Test
    void rejectsFewerRowsThanAGraphNeeds() {
        assertThatThrownBy(() -> new IndexSettings(true, 255, 1))
                .hasMessageContainingAll("index.min-rows must be at least 256", "255");
    }
}
