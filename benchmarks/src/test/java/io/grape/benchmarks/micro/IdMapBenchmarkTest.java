package io.grape.benchmarks.micro;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class IdMapBenchmarkTest {
    @Test
    void mapFindsRows() throws IOException {
        IdMapBenchmark maps = new IdMapBenchmark();
        maps.entries = 65_536;
        maps.setUp();
        try {
            for (int i = 0; i < 1_000; i++) {
                assertThat(maps.chronicleMapMiss()).isFalse();
            }
            assertThat(maps.chronicleMap()).isBetween(0L, 65_535L);
        } finally {
            maps.tearDown();
        }
    }
}
