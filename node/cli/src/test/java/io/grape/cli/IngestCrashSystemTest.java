package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.Repository;
import io.grape.cli.demo.WordVectors;
import io.grape.cli.demo.WriteVerifier;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.Payloads;
import io.grape.model.query.Hit;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.Metric;
import io.grape.platform.JavaCommand;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code grape ingest} against a three-process cluster and kills the importer, the leader and a follower with
 * SIGKILL mid-import.
 *
 * <p>Override the input with {@code -Dgrape.ingest.file=FILE.gvec} and the rate with {@code -Dgrape.ingest.rate=N}.
 */
@Tag("slow")
class IngestCrashSystemTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> JVM_OPTIONS =
            List.of("-Xms32m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    @TempDir
    private Path directory;

    @Test
    @DisplayName("importsExactlyOnceDespiteImporterAndNodeCrashes (N=3, RF=3, groups=3, sync=force)")
    void importsExactlyOnceDespiteImporterAndNodeCrashes() throws Exception {
        Path file = Path.of(
                System.getProperty("grape.ingest.file", Repository.wordFile().toString()));
        WordVectors words = WordVectors.load(file, Integer.MAX_VALUE);
        int count = words.count();
        ClusterSpec spec = new ClusterSpec(3, directory, GrapeCli.class.getName(), "force", JVM_OPTIONS);
        try (LocalCluster cluster = LocalCluster.create(spec, false)) {
            cluster.setClusterKey("groups", "per-node");
            cluster.startAll();
            try (GrapeClient client = ClusterMonitor.connect(cluster, TIMEOUT, REQUEST_TIMEOUT)) {
                ClusterMonitor monitor = new ClusterMonitor(cluster, client);
                monitor.awaitLeader(TIMEOUT);
                client.createCollection("words", words.dimension(), Metric.COSINE);

                Process first = ingest(cluster, file);
                awaitPoints(client, first, count / 5);
                first.destroyForcibly().waitFor();
                CollectionInfo stored = client.fixedCollection("words").info();
                Map<Long, Long> observedVersions = new HashMap<>(versions(client, stored));
                assertThat(directory.resolve("state")).exists();

                Process second = ingest(cluster, file);
                awaitPoints(client, second, count * 2 / 5);
                versions(client, stored).forEach(observedVersions::putIfAbsent);
                int leader = client.leaderNodeId();
                cluster.kill(leader);
                awaitPoints(client, second, count * 3 / 5);
                cluster.start(leader);
                versions(client, stored).forEach(observedVersions::putIfAbsent);
                int follower = 1 + leader % 3;
                cluster.kill(follower);
                awaitPoints(client, second, count * 4 / 5);
                cluster.start(follower);
                assertThat(second.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();

                String output = Files.readString(log());
                assertThat(second.exitValue()).as(output).isEqualTo(ExitCode.OK);
                assertThat(output).contains("\"rows\":" + count + ",\"points\":" + count + ",\"rejected\":0");
                // If the import ended before the second kill, two nodes may still be starting.
                monitor.awaitConvergence(TIMEOUT);
                CollectionInfo collection = client.fixedCollection("words").info();
                assertThat(collection.points()).isEqualTo(count);
                assertThat(client.groupIds()).hasSize(3);
                Map<Long, Long> finalVersions = versions(client, collection);
                assertThat(observedVersions)
                        .as("points written before a kill keep their versions")
                        .hasSizeGreaterThan(count / 2)
                        .allSatisfy((id, version) -> assertThat(finalVersions.get(id))
                                .as("point %d", id)
                                .isEqualTo(version));
                verifyAllNodes(client, words, collection);
            }
        }
    }

    private static Map<Long, Long> versions(GrapeClient client, CollectionInfo collection) {
        Map<Long, Long> versions = new HashMap<>();
        for (Hit point :
                client.collection(collection).scrollAll(ScrollRequest.all().limit(1000))) {
            versions.put(point.id().number(), point.version());
        }
        return versions;
    }

    private Path log() {
        return directory.resolve("ingest.log");
    }

    private Process ingest(LocalCluster cluster, Path file) throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of(GrapeCli.class.getName(), JVM_OPTIONS));
        command.addAll(List.of("ingest", file.toString(), "-c", "words", "--json"));
        command.addAll(List.of("--endpoints", String.join(",", cluster.endpoints())));
        command.addAll(List.of("--state", directory.resolve("state").toString()));
        command.addAll(List.of("--rejects", directory.resolve("rejects").toString()));
        // Limit the rate so that the kills happen mid-import even on a fast machine.
        command.addAll(List.of("--max-rate", System.getProperty("grape.ingest.rate", "4000"), "--batch", "50"));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private static void awaitPoints(GrapeClient client, Process ingester, int points) {
        Wait.until(points + " points, or the importer to exit", () -> {
            return !ingester.isAlive() || client.fixedCollection("words").info().points() >= points;
        });
    }

    private static void verifyAllNodes(GrapeClient client, WordVectors words, CollectionInfo collection) {
        BitSet all = new BitSet();
        all.set(0, words.count());
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            WriteVerifier.Result result = new WriteVerifier(
                            words, id -> Payloads.toBytes(Payloads.empty().put("text", words.word(id))))
                    .check(client.collection(collection).onNode(nodeId), all);
            assertThat(result.checked()).isEqualTo(words.count());
            assertThat(result.missing()).as("lost on node %d", nodeId).isEmpty();
            assertThat(result.mismatched()).as("mismatched on node %d", nodeId).isEmpty();
        }
    }
}
