package io.grape.benchmarks.report.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.report.chart.LineChart.Point;
import io.grape.benchmarks.report.chart.LineChart.Series;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xml.sax.InputSource;

/** Compares charts with golden files. Run with {@code -Dgrape.golden.write=true} to regenerate them for review. */
class ChartTest {
    private static final Path GOLDEN = Path.of("src/test/resources/io/grape/benchmarks/report/chart");

    private static final LineChart RECALL = new LineChart(
            "Recall beside speed <100-d>",
            Axis.linear("recall@10"),
            Axis.logarithmic("queries/s"),
            List.of(
                    new Series("ours", List.of(new Point(0.9, 12_000, 11_000, 12_500), new Point(0.99, 3_000))),
                    new Series("theirs", List.of(new Point(0.91, 9_000), new Point(0.985, 1_800), new Point(1, 0)))));

    private static final LineChart LATENCY = new LineChart(
            "Commit round trip",
            Axis.percentiles(),
            Axis.logarithmic("us"),
            List.of(new Series(
                    "force",
                    List.of(
                            new Point(Axis.percentile(0), 90),
                            new Point(Axis.percentile(50), 150),
                            new Point(Axis.percentile(99), 400),
                            new Point(Axis.percentile(99.99), 9_000)))));

    @Test
    void recallChartMatchesGoldenFile() throws IOException {
        assertMatchesGolden(RECALL, "recall.svg");
    }

    @Test
    void latencyChartMatchesGoldenFile() throws IOException {
        assertMatchesGolden(LATENCY, "latency.svg");
    }

    @Test
    void chartsAreWellFormedAndSupportDarkMode() throws Exception {
        for (LineChart chart :
                List.of(RECALL, LATENCY, new LineChart("none", Axis.linear("x"), Axis.linear("y"), List.of()))) {
            DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(chart.svg())));
            assertThat(chart.svg()).contains("prefers-color-scheme: dark").doesNotContain("NaN", "Infinity");
        }
    }

    @ParameterizedTest
    @CsvSource({"0.95,0.95", "0,0", "12,12", "123.4,123", "34500,34.5k", "2000000,2M", "0.00001,0"})
    void tickLabelsAreCompact(double value, String text) {
        assertThat(Scale.format(value)).isEqualTo(text);
    }

    private static void assertMatchesGolden(LineChart chart, String name) throws IOException {
        if (Boolean.getBoolean("grape.golden.write")) {
            chart.write(GOLDEN.resolve(name));
        }
        try (InputStream expected = Files.newInputStream(GOLDEN.resolve(name))) {
            assertThat(chart.svg()).isEqualTo(new String(expected.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
