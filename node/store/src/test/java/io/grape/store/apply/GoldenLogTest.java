package io.grape.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failure means that replay or a mixed cluster would diverge. Fix the code, never the file. */
class GoldenLogTest {
    @ParameterizedTest
    @ValueSource(strings = {"log-writes.tsv", "log-features.tsv"})
    void entriesOfAReleaseKeepTheirOutcomes(String file, @TempDir Path directory) throws IOException {
        try (GoldenLog log = new GoldenLog(directory)) {
            for (String line : GoldenFiles.lines(file)) {
                String[] columns = line.split("\t");
                assertThat(log.apply(columns[1])).as("%s", columns[0]).isEqualTo(columns[2]);
            }
        }
    }
}
