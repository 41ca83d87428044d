package io.grape.benchmarks.vectors.driver;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class GrapeIndexTest {
    @Test
    void buildFailsInsteadOfHangingWithTooFewRows(@TempDir Path directory) throws IOException {
        String rows = Files.write(directory.resolve("rows"), new byte[100 * 8 * Float.BYTES])
                .toString();
        Job job = Job.parse(List.of("build", rows, rows, "100", "100", "8", "euclidean", directory.toString(), "1"));

        try (GrapeIndex index = new GrapeIndex(job, false)) {
            assertThatIOException()
                    .isThrownBy(() -> index.build(1))
                    .withMessageContaining("100 of 100 rows are not indexed");
        }
    }
}
