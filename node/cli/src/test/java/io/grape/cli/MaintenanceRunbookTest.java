package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Metric;
import io.grape.node.SmallDisk;
import io.grape.platform.testing.Wait;
import io.grape.transport.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbooks for certificate rotation and a full disk. */
@Timeout(300)
@Tag("extended")
class MaintenanceRunbookTest {
    private static final int DIMENSION = 16_384;

    @TempDir
    private Path directory;

    @Test
    void certificatesAndCaAreRotatedWithoutARestart() throws IOException {
        var files = DevelopmentCa.issue(directory.resolve("cluster"), "node", List.of("localhost"));
        var tls = Map.of(
                "GRAPE_TLS_CA",
                files.ca().toString(),
                "GRAPE_TLS_CERTIFICATE",
                String.valueOf(files.certificate()),
                "GRAPE_TLS_KEY",
                String.valueOf(files.key()));
        // Both nodes are needed for a quorum, so each write also tests the connection between them.
        try (var runbook = new Runbook("security.md", "## Rotate certificates");
                var nodes = new RecoveryFixture(directory, 2, tls)) {
            nodes.start(1, 2);
            int points = 1;
            try (GrapeClient client = nodes.connect(1)) {
                RecoveryFixture.createPoints(client, points);
                while (runbook.hasNext()) {
                    runbook.runNext(command ->
                            command.replace("db1", "localhost").replaceAll("new-ca|cluster", directory + "/$0"));
                    RecoveryFixture.upsertPoints(client, ++points);
                }
            }
            assertThat(files.ca()).hasSameTextualContentAs(directory.resolve("new-ca/ca.pem"));
            // A restarted peer and a new client know only the new CA, so node 1 must have reloaded its files.
            nodes.stop(2);
            nodes.start(2);
            nodes.awaitReady(2, 1);
            try (GrapeClient client = nodes.connect(1)) {
                assertThat(RecoveryFixture.countPoints(client)).isEqualTo(points);
            }
        }
    }

    @Test
    @Tag("slow")
    void droppingACollectionOnAFullDiskLetsWritesResume() throws IOException {
        var settings = Map.of(
                "GRAPE_THREADING",
                "shared",
                "GRAPE_JOURNAL_MIN_FREE_MIB",
                "48",
                "GRAPE_LIMITS_IN_FLIGHT_MIB",
                "2",
                "GRAPE_INDEX_ENABLED",
                "false");
        try (var disk = SmallDisk.mount(directory, 200);
                var runbook = new Runbook("troubleshooting.md", "## The disk is full");
                var nodes = new RecoveryFixture(Files.createDirectories(disk.data()), 1, settings)) {
            nodes.start(1);
            try (GrapeClient client = nodes.connect(1)) {
                fill(client, "archive");
                long written = fill(client, "recent");
                UnaryOperator<String> connect = command -> command + " -e " + nodes.endpoint(1);
                assertThat(runbook.runNext(connect)).contains("archive");
                runbook.runNext(connect);
                Wait.until("writes to resume", () -> tryUpsert(client, "recent", written));
                assertThat(client.fixedCollection("recent").info().points()).isEqualTo(written + 1);
            }
        }
    }

    private static long fill(GrapeClient client, String collection) {
        client.createCollection(collection, DIMENSION, Metric.DOT);
        long written = 0;
        while (tryUpsert(client, collection, written)) {
            written++;
        }
        return written;
    }

    private static boolean tryUpsert(GrapeClient client, String collection, long id) {
        try {
            client.bulk()
                    .upsert(
                            client.fixedCollection(collection).info(),
                            new PointBatch(DIMENSION).add(id, new float[DIMENSION]));
            return true;
        } catch (GrapeException ex) {
            assertThat(ex.code()).isEqualTo(ErrorCode.STORAGE_FULL);
            return false;
        }
    }
}
