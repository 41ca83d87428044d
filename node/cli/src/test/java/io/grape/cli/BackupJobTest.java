package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.node.EmbeddedGrape;
import io.grape.node.TestNode;
import io.grape.node.config.NodeConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the systemd unit. */
@Tag("extended")
class BackupJobTest {
    private static final String EXEC_START = "ExecStart=/opt/grape/bin/grape ";

    @Test
    void clusterRemembersItsBackupWhichOmitsDroppedCollections(@TempDir Path directory) throws IOException {
        NodeConfig config = TestNode.config(directory.resolve("data"));
        String location = directory.resolve("backups").toString();
        String endpoint = " -e " + config.endpoint();
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            grape.client().createCollection("dropped", 1, Metric.DOT).upsert(Point.of(1));
            run("collection drop -c dropped --yes" + endpoint);
            assertThat(run("status" + endpoint)).contains("Last backup: none");
            for (String line : Files.readAllLines(Path.of("../../deploy/systemd/grape-backup.service"))) {
                if (line.startsWith(EXEC_START)) {
                    run(line.substring(EXEC_START.length())
                            .replace("${LOCATION}", location)
                            .replace("${ENDPOINTS}", config.endpoint()));
                }
            }
            assertThat(run("backup list " + location)).contains("0 collections");
        }
        try (EmbeddedGrape grape = EmbeddedGrape.start(config)) {
            assertThat(run("collection list --dropped" + endpoint)).contains("kept until", "1 points");
            assertThat(run("collection list --dropped --json" + endpoint)).contains("keptUntil", "bytes");
            assertThat(run("collection undrop -c dropped --as back" + endpoint)).contains("back", "1 points");
            assertThat(run("status" + endpoint)).containsPattern("Last backup: 2.*Z");
            assertThat(grape.node().statusPages().get("/metrics", "").body())
                    .containsPattern("grape_last_backup_timestamp_seconds [1-9]");
        }
    }

    private static String run(String command) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(GrapeCli.run(out, out, command.split(" ")))
                .as(text::toString)
                .isZero();
        return text.toString();
    }
}
