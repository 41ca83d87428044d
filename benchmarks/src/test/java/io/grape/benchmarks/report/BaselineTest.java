package io.grape.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BaselineTest {
    private final Report report = new Report("Phases", List.of(new Report.Column("p99 / idle", 2)));

    @ParameterizedTest
    @ValueSource(doubles = {0, 1, Double.NaN})
    void phaseThatTheHostIsNotKnownToHaveSpoiltGivesRatios(double stolenPercent) {
        assertThat(new Baseline(4, stolenPercent).explainIn(report).ratioOf(10)).isEqualTo(2.5);
        assertThat(printed()).doesNotContain("no ratios");
    }

    @Test
    void phaseThatTheHostHasSpoiltGivesNoneAndTheReportSaysWhy() {
        assertThat(new Baseline(254, 48).explainIn(report).ratioOf(153)).isNaN();
        assertThat(printed()).contains("no ratios: the host kept 48.0 %");
    }

    private String printed() {
        StringWriter text = new StringWriter();
        report.print(new PrintWriter(text));
        return text.toString();
    }
}
