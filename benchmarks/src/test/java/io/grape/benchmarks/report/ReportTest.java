package io.grape.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.benchmarks.report.LineChart.Axis;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ReportTest {
    private final Report report = new Report(
                    "Two ways", List.of(new Report.Column("per s", 0), new Report.Column("p99 us", 1)))
            .metadata("policy", "force");

    @Test
    void tableShowsDashForMissingValue() {
        report.addRow("one \"way\"", 12_345.6, Double.NaN);

        StringWriter text = new StringWriter();
        report.print(new PrintWriter(text));

        assertThat(text.toString())
                .contains("## Two ways")
                .contains("- policy: force")
                .contains("| | per s | p99 us |")
                .contains("| one \"way\" | 12,346 | - |");
    }

    @Test
    void jsonKeepsFullPrecision(@TempDir Path directory) throws IOException {
        report.addRow("one \"way\"", 12_345.6, Double.NaN);
        Path file = directory.resolve("made/on/the/way.json");

        report.writeJson(file);

        assertThat(Files.readString(file))
                .isEqualTo("{\"title\":\"Two ways\",\"facts\":{\"policy\":\"force\"},"
                        + "\"columns\":[{\"name\":\"per s\",\"better\":\"neither\"},"
                        + "{\"name\":\"p99 us\",\"better\":\"neither\"}],"
                        + "\"rows\":[{\"name\":\"one \\\"way\\\"\",\"per s\":12345.6}]}");
    }

    @Test
    void tableShowsMedianAndRangeWhileJsonKeepsEveryRound(@TempDir Path directory) throws IOException {
        report.addRounds(
                "ours", List.of(new double[] {10, Double.NaN}, new double[] {30, 2}, new double[] {20, Double.NaN}));
        StringWriter text = new StringWriter();
        report.print(new PrintWriter(text));
        Path file = directory.resolve("rounds.json");

        report.writeJson(file);

        assertThat(text.toString()).contains("| ours | 20 (10-30) | 2.0 |");
        assertThat(Files.readString(file)).contains("\"rounds\":{\"per s\":[10.0,30.0,20.0],\"p99 us\":[2.0]}");
    }

    @Test
    void valuesDefineTheirColumns() {
        Report named = new Report("Named");
        named.row("a").higher("rate", 0, 5);
        named.round("b").lower("ms", 1, 1);
        named.round("b").lower("ms", 1, 3);
        StringWriter text = new StringWriter();
        named.print(new PrintWriter(text));

        assertThat(text.toString()).contains("| | rate | ms |", "| a | 5 | - |", "| b | - | 2.0 (1.0-3.0) |");
    }

    /** Needs an installed font, which the quick suite does not require. */
    @Test
    @Tag("slow")
    void chartsAreNumberedAndOmitWhatCannotBeDrawn(@TempDir Path directory) throws IOException {
        report.chart("a", Axis.linear("x"), Axis.linear("y")).add("ours", 1, 0);
        LineChart logarithmic = report.chart("b", Axis.logarithmic("x"), Axis.logarithmic("y"));
        List.of(0.0, Double.NaN, 10.0, 1000.0).forEach(value -> logarithmic.add("ours", value, value));
        report.chart("empty", Axis.linear("x"), Axis.linear("y"));

        assertThat(report.writeCharts(directory, "ways"))
                .containsExactly(directory.resolve("ways-0.svg"), directory.resolve("ways-1.svg"))
                .allSatisfy(file -> assertThat(file).content().contains("<svg").doesNotContain("NaN"));
    }

    @Test
    void rejectsRowWithWrongValueCount() {
        assertThatThrownBy(() -> report.addRow("short", 1)).hasMessageContaining("1 values for 2 columns");
    }

    @Test
    void rejectsDuplicateColumnNames() {
        List<Report.Column> duplicates = List.of(new Report.Column("p99 us", 0), new Report.Column("p99 us", 0));
        assertThatThrownBy(() -> new Report("Two ways", duplicates)).hasMessageContaining("duplicate column name");
    }

    @Test
    void machineInfoIncludesLoadAverage(@TempDir Path directory) throws IOException {
        assertThat(MachineInfo.describe(directory)).containsKeys("processors", "load average", "jvm", "disk");
    }
}
