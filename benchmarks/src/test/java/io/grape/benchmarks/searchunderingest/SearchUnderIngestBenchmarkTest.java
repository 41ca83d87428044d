package io.grape.benchmarks.searchunderingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.data.VectorSets;
import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SearchUnderIngestBenchmarkTest {
    private static final int ROWS = 12_000;

    @TempDir
    private Path directory;

    @Test
    void mergesSearchesAcrossRounds() throws IOException {
        Report report = run(new SearchUnderIngestBenchmark.Settings(2_000, 200, 32, 0.5, 2));

        StringWriter table = new StringWriter();
        report.print(new PrintWriter(table, true));
        assertThat(table.toString())
                .containsPattern("\\| idle \\| 0 \\| 200 \\|")
                .containsPattern("\\| during ingest \\| [1-9][\\d,]* \\| 200 \\|.* (0\\.9\\d\\d|1\\.000) \\|\\R")
                .contains("| idle, fully indexed | 0 | 100 |", "round 1, files synced |", "round 2 |");
    }

    @Test
    void rejectsRateThatLeavesTooFewPreloadedRows() {
        assertThatThrownBy(() -> run(new SearchUnderIngestBenchmark.Settings(20_000, 200, 32, 0.5, 1)))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("lower --seconds or --rate");
    }

    private Report run(SearchUnderIngestBenchmark.Settings settings) throws IOException {
        VectorSet set = VectorSets.prepare("random-16", directory, directory, ROWS);
        return SearchUnderIngestBenchmark.run(
                set, directory.resolve("points"), settings, new PrintWriter(new StringWriter(), true));
    }
}
