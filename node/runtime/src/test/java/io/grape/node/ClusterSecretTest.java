package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointBatch;
import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.model.schema.Metric;
import io.grape.node.config.HttpSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.OperationSettings;
import io.grape.node.config.SecuritySettings;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests peer authentication by restarting one of three nodes with a different secret. */
class ClusterSecretTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final List<MemberConfig> members = new ArrayList<>();

    private GrapeNode launch(int nodeId, String secret) throws IOException {
        Path file = Files.writeString(directory.resolve("secret-" + nodeId), secret + "\n");
        NodeConfig defaults = NodeConfig.single(directory.resolve("n" + nodeId), 9);
        return GrapeNode.launch(new NodeConfig(
                nodeId,
                members,
                defaults.dataDirectory(),
                defaults.syncPolicy(),
                defaults.timing(),
                defaults.journal(),
                defaults.aeron(),
                defaults.limits(),
                defaults.groups(),
                defaults.index(),
                new OperationSettings(HttpSettings.disabled(), new SecuritySettings(null, 10, file))));
    }

    @Test
    void majorityKeepsServingAndRejectsNodeWithWrongSecret() throws IOException {
        for (int nodeId = 0; nodeId < 3; nodeId++) {
            members.add(new MemberConfig(nodeId, "localhost:" + TestPorts.free()));
        }
        String secret = "shared secret of the nodes in this test cluster";
        try (GrapeNode first = launch(0, secret);
                GrapeNode second = launch(1, secret);
                GrapeClient client = connectTo(2)) {
            // Bootstrap requires all initial members.
            try (GrapeNode third = launch(2, secret)) {
                assertThat(third.config().nodeId()).isEqualTo(2);
                CollectionInfo points = client.createCollection("points", 1, Metric.EUCLIDEAN);
                assertThat(client.upsert(points, new PointBatch(1).add(1, new float[] {1}))
                                .changed())
                        .isOne();
            }
            try (GrapeNode wrongSecretNode = launch(2, secret.toUpperCase(Locale.ROOT))) {
                CollectionInfo points = client.collection("points");
                for (int id = 2; id < 20; id++) {
                    client.upsert(points, new PointBatch(1).add(id, new float[] {id}));
                }
                assertThat(client.collection("points").points()).isEqualTo(19);
                assertThat(first.leaderNodeId())
                        .isEqualTo(second.leaderNodeId())
                        .isIn(0, 1);
                assertThat(wrongSecretNode.leaderNodeId())
                        .as("the rejected node never discovers a leader")
                        .isNegative();
            }
        }
    }

    private GrapeClient connectTo(int nodes) {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(members.subList(0, nodes).stream()
                        .map(MemberConfig::endpoint)
                        .toList())
                .connectTimeout(TIMEOUT)
                .requestTimeout(TIMEOUT)
                .build());
    }

    @Test
    void shortSecretPreventsStartup() {
        members.add(new MemberConfig(0, "localhost:" + TestPorts.free()));
        assertThatThrownBy(() -> launch(0, "short"))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("at least 32");
    }
}
