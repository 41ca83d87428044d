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

final class ArrivalBenchmarkTest {
    private static final int ROWS = 12_000;

    @TempDir
    private Path directory;

    @Test
    void searchesOfAllRoundsAreCountedTogether() throws IOException {
        Report report = run(new ArrivalBenchmark.Settings(2_000, 200, 32, 0.5, 2));

        StringWriter table = new StringWriter();
        report.print(new PrintWriter(table, true));
        assertThat(table.toString())
                .containsPattern("\\| idle \\| 0 \\| 200 \\|")
                .containsPattern("\\| during ingest \\| [1-9][\\d,]* \\| 200 \\|.* (0\\.9\\d\\d|1\\.000) \\|\\R")
                .contains("| idle, fully indexed | 0 | 100 |", "round 1, files synced |", "round 2 |");
    }

    @Test
    void whatWouldLeaveNothingToSearchIsRefused() {
        assertThatThrownBy(() -> run(new ArrivalBenchmark.Settings(20_000, 200, 32, 0.5, 1)))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("lower --seconds or --rate");
    }

    private Report run(ArrivalBenchmark.Settings settings) throws IOException {
        VectorSet set = VectorSets.prepare("random-16", directory, directory, ROWS);
        return ArrivalBenchmark.run(
                set, directory.resolve("points"), settings, new PrintWriter(new StringWriter(), true));
    }
}
