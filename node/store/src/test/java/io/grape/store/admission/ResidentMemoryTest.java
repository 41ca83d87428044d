package io.grape.store.admission;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.schema.StrictMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResidentMemoryTest {
    private static final StrictMode HALF =
            StrictMode.enabled(true).limit(StrictMode.Limit.MAX_RESIDENT_MEMORY_PERCENT, 50);

    @Test
    void rejectsUntilALaterSampleIsBelowTheLimit(@TempDir Path directory) throws IOException {
        Path status = Files.writeString(directory.resolve("status"), "VmRSS:\t 990 kB\nRssAnon:\t 500 kB\n");
        var memory = new ResidentMemory(status, () -> 1000L << 10);
        memory.check(StrictMode.enabled(true), 0);
        assertThatThrownBy(() -> memory.check(HALF, 0)).hasMessageContaining("at 50 %");

        Files.writeString(status, "VmRSS:\t 990 kB\nRssAnon:\t 499 kB\n");
        assertThatThrownBy(() -> memory.check(HALF, 1)).hasMessageContaining("at 50 %");
        memory.check(HALF, ResidentMemory.SAMPLE_INTERVAL_NS);
    }

    @Test
    void countsTheHeapWithoutAStatusFile(@TempDir Path directory) {
        var memory = new ResidentMemory(directory.resolve("absent"), () -> 1024);
        assertThatThrownBy(() -> memory.check(HALF, 0)).hasMessageContaining("max_resident_memory_percent");
    }
}
