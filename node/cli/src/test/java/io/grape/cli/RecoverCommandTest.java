package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.TestNode;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovering a node with a new storage id. */
@Tag("extended")
class RecoverCommandTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void recoversStoppedNodeAndReplacesCorruptCheckpointByItsLog() throws IOException {
        Path data = directory.resolve("data");
        int port = TestPorts.free();

        try (GrapeNode node = GrapeNode.launch(TestNode.durableConfig(data, port));
                GrapeClient client = connect(port)) {
            assertThat(node.config().nodeId()).isZero();
            CollectionInfo points =
                    client.createCollection("points", 2, Metric.EUCLIDEAN).info();
            for (int id = 0; id < 50; id++) {
                client.bulk().upsert(points, new PointBatch(2).add(id, new float[] {id, 1}));
            }
        }

        assertThat(run("checkpoint", "verify", data.toString())).isEqualTo(ExitCode.OK);
        assertThat(run("recover", data.toString(), "--data", data.toString(), "--node", "0"))
                .isEqualTo(ExitCode.CONFIGURATION);
        assertThat(err.toString()).contains("is not empty");
        Path restored = directory.resolve("restored");
        assertThat(run("recover", data.toString(), "--data", restored.toString(), "--node", "0"))
                .isEqualTo(ExitCode.OK);
        assertThat(restored.resolve("node.identity")).doesNotExist();
        assertThat(restored.resolve("journal")).doesNotExist();
        int restoredPoints = startAndCountPoints(restored);
        assertThat(restoredPoints).as(out.toString()).isEqualTo(50);
        assertThat(out.toString()).contains("Recovered 1 collection, " + restoredPoints + " points");

        Path segment = data.resolve("collections").resolve("1").resolve("1").resolve("segment-0-0");
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {77}), 65);
        }
        assertThat(run("checkpoint", "verify", data.toString())).isEqualTo(ExitCode.CHECK_FAILED);
        assertThat(run(
                        "recover",
                        data.toString(),
                        "--data",
                        directory.resolve("other").toString(),
                        "--node",
                        "0"))
                .isEqualTo(ExitCode.OK);
        assertThat(StoredCheckpoints.verify(directory.resolve("other")).stream()
                        .mapToLong(StoredCheckpoints.Summary::points)
                        .sum())
                .isEqualTo(50);
    }

    @Test
    void rejectsRunningNodeAndThenServesAllGroups() throws IOException {
        Path data = directory.resolve("several");
        Path restored = directory.resolve("alone");

        try (GrapeNode node = GrapeNode.launch(threeGroups(data));
                GrapeClient client = connect(port(node))) {
            CollectionInfo points =
                    client.createCollection("points", 2, Metric.EUCLIDEAN).info();
            client.bulk()
                    .upsert(points, new PointBatch(2).add(1, new float[] {1, 1}).add(2, new float[] {2, 1}));
            assertThat(run("recover", data.toString(), "--data", restored.toString(), "--node", "0"))
                    .isNotZero();
            assertThat(err.toString()).contains("is in use by a running node");
        }

        assertThat(run("recover", data.toString(), "--data", restored.toString(), "--node", "0"))
                .as("%s", err)
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("2 points");
        try (GrapeNode node = GrapeNode.launch(threeGroups(restored));
                GrapeClient client = connect(port(node))) {
            assertThat(client.fixedCollection("points").info().points()).isEqualTo(2);
        }
    }

    private NodeConfig threeGroups(Path data) throws IOException {
        String text = "node: {id: 0}\ncluster: {groups: 3, members: [{id: 0, endpoint: 'localhost:" + TestPorts.free()
                + "'}]}\ndata: {directory: '" + data + "'}\n";
        return NodeConfigFile.load(Files.writeString(directory.resolve("node.yaml"), text), Map.of());
    }

    private static int port(GrapeNode node) {
        String endpoint = node.config().members().getFirst().endpoint();
        return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    }

    private static int startAndCountPoints(Path data) {
        int port = TestPorts.free();
        try (GrapeNode node = GrapeNode.launch(TestNode.durableConfig(data, port));
                GrapeClient client = connect(port)) {
            assertThat(node.config().nodeId()).isZero();
            CollectionInfo points = client.fixedCollection("points").info();
            int hitCount = client.collection(points)
                    .query(QueryRequest.nearest(0, 1).limit(100))
                    .hits()
                    .size();
            client.bulk().upsert(points, new PointBatch(2).add(1000, new float[] {1000, 1}));
            assertThat(client.collection(points)
                            .query(QueryRequest.nearest(0, 1).limit(100))
                            .hits())
                    .hasSize(hitCount + 1);
            return hitCount;
        }
    }

    private static GrapeClient connect(int port) {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(List.of("localhost:" + port))
                .requestTimeout(TIMEOUT)
                .build());
    }

    private int run(String... arguments) {
        return GrapeCli.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }
}
