package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.cluster.MemberConfig;
import io.grape.node.EndpointGuard;
import io.grape.node.GrapeNode;
import io.grape.node.TestSettings;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Starts copies of data directories, and moves members, with the command lines that an operator uses. */
@Tag("extended")
class CopiedDirectoryTest {
    @TempDir
    private Path directory;

    private final Map<String, GrapeNode> running = new HashMap<>();

    @AfterEach
    void closeAll() {
        running.values().forEach(GrapeNode::close);
    }

    @Test
    @Tag("slow")
    void copyIsRefusedUnlessTheMemberIsMoved() throws IOException {
        String first = serve("a", newPort());
        awaitUid("a");
        stop("a");
        copy("a", "early");
        serve("a", portOf(first));
        String second = serve("b", "--join " + first + " " + newPort());
        try (GrapeClient client = connect("b")) {
            RecoveryFixture.createPoints(client, 10);
            awaitReplicas(client, "b");
            stop("a");
            copy("a", "copy");
            copy("a", "spare");

            assertThatThrownBy(() -> serve("copy", newPort())).hasMessageContaining("--moved-from " + first);
            assertThat(directory.resolve("copy/node.identity"))
                    .hasSameBinaryContentAs(directory.resolve("a/node.identity"));
            assertThatThrownBy(() -> serve("copy", newPort() + " --moved-from localhost:1"))
                    .hasMessageContaining("belongs to node 0 at " + first);
            assertThatThrownBy(() -> serve("copy", portOf(second) + " --moved-from " + first))
                    .hasMessageContaining("is the endpoint of node 1");
            assertThatThrownBy(() -> serve("copy", portOf(first) + " --moved-from " + first))
                    .hasMessageContaining("still configured");

            serve("a", portOf(first));
            assertThatThrownBy(() -> serve("copy", newPort() + " --moved-from " + first))
                    .hasMessageContaining("still running at " + first);
            assertThat(directory.resolve("copy/node.endpoint"))
                    .hasSameBinaryContentAs(directory.resolve("a/node.endpoint"));
            stop("a");
            IoUtil.delete(directory.resolve("copy").toFile(), false);
            copy("a", "copy");

            // Both nodes are needed for a quorum, so each write shows that the moved one takes part.
            String moved = serve("copy", newPort() + " --moved-from " + first);
            RecoveryFixture.upsertPoints(client, 20);
            assertThat(client.memberEndpoints()).containsEntry(0, moved);

            restartUntilFollower("copy");
            serve("spare", portOf(first));
            assertStops("spare", "has moved to " + moved);
            // The obsolete directory does not know the endpoint of a leader that has its own node id.
            restartUntilFollower("b");
            serve("a", portOf(first));
            assertStops("a", "has moved to " + moved);
            assertThatThrownBy(() -> serve("a", portOf(first))).hasMessageContaining("is obsolete");

            stop("b");
            assertThatThrownBy(() -> serve("b", newPort())).hasMessageContaining("--moved-from");
            serve("b", portOf(first) + " --moved-from " + second);
            RecoveryFixture.upsertPoints(client, 30);
            assertThat(RecoveryFixture.countPoints(client)).isEqualTo(30);

            stop("copy");
            serve("early", portOf(moved));
            assertStops("early", "a copy from before node 1");
        }
    }

    @Test
    void foundersWithoutARecordAreBoundOnceTheyHaveMet() throws IOException {
        List<String> endpoints = List.of(newEndpoint(), newEndpoint());
        serveFounder(0, endpoints, "");
        serveFounder(1, endpoints, "");
        awaitUid("0");
        stop("0");
        Files.writeString(directory.resolve("0/node.endpoint"), "damaged");

        serveFounder(0, endpoints, "");
        try (GrapeClient client = connect("0")) {
            RecoveryFixture.createPoints(client, 10);
        }
        stop("0");

        assertThatThrownBy(() -> serveFounder(0, List.of(newEndpoint(), endpoints.get(1)), ""))
                .hasMessageContaining("--moved-from " + endpoints.get(0));
    }

    @Test
    @Tag("slow")
    void copyWithoutARecordIsRefusedByARunningCluster() throws IOException {
        String first = serve("a", newPort());
        serve("b", "--join " + first + " " + newPort());
        try (GrapeClient client = connect("b")) {
            awaitReplicas(client, "b");
            stop("a");
            copy("a", "copy");
            serve("a", portOf(first));
            EndpointGuard.release(directory.resolve("copy"));

            assertThatThrownBy(() -> serve("copy", newPort())).hasMessageContaining("no member connects");

            RecoveryFixture.createPoints(client, 10);
        }
    }

    @Test
    @Tag("slow")
    void allMembersMoveAtOnceAndANodeJoinsAtAFormerEndpoint() throws IOException {
        List<String> previous = List.of();
        List<String> endpoints = List.of();
        for (int round = 0; round < 3; round++) {
            List.copyOf(running.keySet()).forEach(this::stop);
            previous = endpoints;
            endpoints = List.of(newEndpoint(), newEndpoint());
            for (int id = 0; id < 2; id++) {
                serveFounder(id, endpoints, round == 0 ? "" : " --moved-from " + previous.get(id));
            }
            try (GrapeClient client = connect("0")) {
                RecoveryFixture.createPoints(client, 10);
            }
            awaitUid("0");
            awaitUid("1");
        }
        serve("c", "--join " + endpoints.getFirst() + " " + portOf(previous.getFirst()));
        try (GrapeClient client = connect("0")) {
            awaitReplicas(client, "c");
        }
    }

    private void restartUntilFollower(String name) {
        NodeConfig config = running.get(name).config();
        Wait.until(name + " to follow", () -> {
            int leader = running.get(name).leaderNodeId();
            if (leader == config.nodeId()) {
                stop(name);
                serve(name, portOf(config.endpoint()));
                return false;
            }
            return leader >= 0;
        });
    }

    private void assertStops(String name, String message) {
        GrapeNode node = running.get(name);
        Wait.until(name + " to stop", () -> node.statusPages().get("/livez", "").status() != 200);
        assertThatThrownBy(node::awaitShutdown).hasMessageContaining(message);
        stop(name);
    }

    private void awaitReplicas(GrapeClient client, String name) {
        int nodeId = running.get(name).config().nodeId();
        Wait.until("the replicas of " + name, () -> {
            ReplicaPlacement placement = client.admin().placement();
            return placement.isSettled() && !placement.groupsOf(nodeId).isEmpty();
        });
    }

    private void awaitUid(String name) {
        try (GrapeClient client = connect(name)) {
            Wait.until("the cluster UID", () -> client.admin().clusterUid().isPresent());
        }
    }

    private GrapeClient connect(String name) {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoint(running.get(name).config().endpoint())
                .requestTimeout(Duration.ofMinutes(1))
                .build());
    }

    private void serveFounder(int id, List<String> endpoints, String options) throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), """
                node: {id: %d}
                data: {directory: '%d'}
                journal: {segment-mib: 16}
                cluster: {shards: 4, members: [{id: 0, endpoint: '%s'}, {id: 1, endpoint: '%s'}]}
                """.formatted(id, id, endpoints.get(0), endpoints.get(1)));
        launch(Integer.toString(id), "--config " + file + options);
    }

    private String serve(String name, String options) {
        return launch(name, "--data " + directory.resolve(name) + " " + options);
    }

    private String launch(String name, String options) {
        NodeConfig config = CommandLine.populateCommand(new ServeCommand(), options.split(" "))
                .configure();
        var groupPerNode = TestSettings.groups(config.groups().shards(), GroupSettings.ONE_PER_NODE);
        running.put(name, GrapeNode.launch(config.withGroups(groupPerNode)));
        return config.endpoint();
    }

    private void stop(String name) {
        running.remove(name).close();
    }

    private void copy(String from, String to) throws IOException {
        Process copy = new ProcessBuilder("cp", "-a", from, to)
                .directory(directory.toFile())
                .start();
        assertThat(copy.onExit().join().exitValue()).isZero();
    }

    private static String newEndpoint() {
        return "localhost:" + TestPorts.free();
    }

    private static String newPort() {
        return portOf(newEndpoint());
    }

    private static String portOf(String endpoint) {
        return "--port " + MemberConfig.portOf(endpoint);
    }
}
