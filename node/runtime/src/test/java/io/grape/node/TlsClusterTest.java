package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.cluster.MemberConfig;
import io.grape.codecs.GrapeException;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.model.schema.Metric;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.HttpSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import io.grape.transport.tls.DevelopmentCa;
import io.grape.transport.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts one of three nodes that use TLS, first with a certificate of another CA and then with a valid one. */
class TlsClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final List<MemberConfig> members = new ArrayList<>();

    private GrapeNode launch(int nodeId, TlsFiles tls) {
        NodeConfig defaults = TestNode.config(directory.resolve("n" + nodeId), 9);
        return GrapeNode.launch(new NodeConfig(
                nodeId,
                members,
                defaults.dataDirectory(),
                defaults.syncPolicy(),
                defaults.timing(),
                defaults.journal(),
                defaults.aeron(),
                defaults.limits(),
                TestSettings.groups(1024, GroupSettings.ONE_PER_NODE),
                defaults.index(),
                TestSettings.operation(HttpSettings.disabled(), TestSettings.tls(tls))));
    }

    @Test
    @Tag("slow")
    void followerInstallsSnapshotThatExceedsTheSendWindow() {
        var security = TestSettings.tls(DevelopmentCa.issue(directory, "node", List.of("localhost")));
        try (TestNodes nodes = new TestNodes(directory, TestSettings.checkpoints(1_000, 300, 200, 256))) {
            nodes.setOperation(TestSettings.operation(HttpSettings.disabled(), security));
            nodes.setIndex(TestSettings.index(true, Integer.MAX_VALUE, 1));
            nodes.startAll();
            try (GrapeClient client = nodes.connect(TIMEOUT)) {
                CollectionInfo points = client.createCollection("points", 1024, Metric.EUCLIDEAN)
                        .info();
                nodes.stop(3);
                IntStream.range(0, 1_300)
                        .mapToObj(id -> {
                            float[] vector = new float[1024];
                            Arrays.fill(vector, id);
                            return client.bulk().upsertAsync(points, new PointBatch(1024).add(id, vector));
                        })
                        .toList()
                        .forEach(CompletableFuture::join);
                for (int node : List.of(1, 2)) {
                    Wait.until(
                            "a checkpoint",
                            () -> TestNodes.checkpointCounters(nodes.node(node), 1)
                                            .get(CheckpointCounter.LAST_INDEX)
                                    > 500);
                }

                nodes.start(3);

                Wait.until(
                        "a snapshot",
                        () -> TestNodes.checkpointCounters(nodes.node(3), 1).get(CheckpointCounter.INSTALLED) > 0);
                Wait.until(
                        "equal replicas",
                        () -> client.node(3).statusAsync(1).join().stateHash()
                                == client.node(1).statusAsync(1).join().stateHash());
            }
        }
    }

    @Test
    @Tag("extended")
    void majorityKeepsServingAndRejectsNodeOfAnotherCa() {
        for (int nodeId = 0; nodeId < 3; nodeId++) {
            members.add(new MemberConfig(nodeId, "localhost:" + TestPorts.free()));
        }
        TlsFiles tls = DevelopmentCa.issue(directory, "node", List.of("localhost"));
        TlsFiles other = DevelopmentCa.issue(directory.resolve("other"), "node", List.of("localhost"));
        try (GrapeNode first = launch(0, tls);
                GrapeNode second = launch(1, tls);
                GrapeClient client = connectTo(2)) {
            // Bootstrap requires all initial members.
            try (GrapeNode third = launch(2, tls)) {
                assertThat(third.config().nodeId()).isEqualTo(2);
                CollectionInfo points =
                        client.createCollection("points", 1, Metric.EUCLIDEAN).info();
                assertThat(client.bulk()
                                .upsert(points, new PointBatch(1).add(1, new float[] {1}))
                                .changed())
                        .isOne();
            }
            try (GrapeNode impostor = launch(2, new TlsFiles(tls.ca(), other.certificate(), other.key()))) {
                CollectionInfo points = client.fixedCollection("points").info();
                for (int id = 2; id < 20; id++) {
                    client.bulk().upsert(points, new PointBatch(1).add(id, new float[] {id}));
                }
                assertThat(client.fixedCollection("points").info().points()).isEqualTo(19);
                assertThat(first.leaderNodeId())
                        .isEqualTo(second.leaderNodeId())
                        .isIn(0, 1);
                assertThat(impostor.leaderNodeId())
                        .as("the rejected node never discovers a leader")
                        .isNegative();
            }
            try (GrapeNode third = launch(2, tls);
                    GrapeClient local = GrapeClient.connect(third.clientConfig()
                            .connectTimeout(TIMEOUT)
                            .requestTimeout(TIMEOUT)
                            .build())) {
                // Writes now need the restarted node.
                CloseHelper.close(first);
                for (int id = 20; id < 30; id++) {
                    local.bulk()
                            .upsert(local.fixedCollection("points").info(), new PointBatch(1).add(id, new float[] {id
                                    }));
                }
                assertThat(client.fixedCollection("points").info().points()).isEqualTo(29);
                assertThatThrownBy(() -> GrapeClient.connect(
                                ClientConfig.of(third.config().endpoint())))
                        .hasMessageContaining("requires TLS");
            }
        }
    }

    private GrapeClient connectTo(int nodes) {
        return GrapeClient.connect(ClientConfig.builder()
                .tlsCa(directory.resolve("ca.pem"))
                .endpoints(members.subList(0, nodes).stream()
                        .map(MemberConfig::endpoint)
                        .toList())
                .connectTimeout(TIMEOUT)
                .requestTimeout(TIMEOUT)
                .build());
    }

    @Test
    void missingFilePreventsStartup() {
        members.add(new MemberConfig(0, "localhost:" + TestPorts.free()));
        var missing =
                new TlsFiles(directory.resolve("ca.pem"), directory.resolve("node.pem"), directory.resolve("node.key"));
        assertThatThrownBy(() -> launch(0, missing))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("ca.pem: no such file");
    }
}
