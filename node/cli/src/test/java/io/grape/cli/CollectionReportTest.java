package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.collection.CollectionInfo;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.MeasuredRecall;
import io.grape.model.schema.Metric;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class CollectionReportTest {
    @Test
    void descriptionShowsMeasuredRecallAndThatItsTargetIsMissed() {
        assertThat(describe())
                .contains(
                        "  recall      target 0.99",
                        "0.961 +/- 0.004 in filtered searches, 300 audited; the target costs too much");
        assertThat(describe("--json")).contains("\"recall\":{\"target\":0.99,\"measured\":[{", "\"capped\":true");
    }

    @Test
    void descriptionShowsAutomaticIndexes() {
        assertThat(describe()).contains("index       metadata.source (automatic)");
        assertThat(describe("--json")).contains("\"automaticIndexes\":[\"metadata.source\"]");
    }

    private static String describe(String... arguments) {
        var out = new StringWriter();
        var command = new CollectionsCommand();
        new CommandLine(command).setOut(new PrintWriter(out)).parseArgs(arguments);
        CollectionReport.describe(
                command.printer,
                new CollectionInfo(
                        CollectionDefinition.of(1, "chunks", 2, Metric.DOT),
                        0,
                        0,
                        0,
                        List.of("metadata.source"),
                        0,
                        List.of(new MeasuredRecall("", "filtered", 0.9612, 0.004, 300, 2048, true)),
                        List.of()));
        return out.toString();
    }
}
