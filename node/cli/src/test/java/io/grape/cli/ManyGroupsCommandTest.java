package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.TestNode;
import io.grape.store.config.NodeLimits;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ManyGroupsCommandTest {
    private static final NodeLimits LIMITS =
            new NodeLimits(128 << 10, 1024, 1024, 1024, 16, 64, 4, 256 << 10, 8L << 30, 32L << 30, 0, 86_400, 10);

    @Test
    void searchSpansMoreGroupsThanDefaultRequestSlots(@TempDir Path directory) {
        TestNode testNode = new TestNode(directory, 128, 65, LIMITS);
        try (GrapeNode _ = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            client.bulk()
                    .upsert(
                            client.createCollection("points", 1, Metric.DOT).info(),
                            new PointBatch(1).add(1, new float[] {1}).add(4711, new float[] {2}));
            StringWriter output = new StringWriter();
            PrintWriter out = new PrintWriter(output, true);

            int exitCode = GrapeCli.run(
                    out,
                    out,
                    "search",
                    "--collection",
                    "points",
                    "--id",
                    "1",
                    "--timeout",
                    "60",
                    "-e",
                    testNode.endpoint());

            assertThat(output.toString()).contains("4711");
            assertThat(exitCode).isEqualTo(ExitCode.OK);
        }
    }
}
