package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.bulk.PointBatch;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.schema.Metric;
import io.grape.node.GrapeNode;
import io.grape.node.NodeEnvironment;
import io.grape.node.TestEnvironments;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.server.TestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.IoUtil;

/** In-process nodes that can be wiped and recovered. Nodes are numbered from 1. */
final class RecoveryFixture implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String COLLECTION = "films";
    private static final int MAX_POINTS = 200;

    private final Path directory;
    private final int initialMembers;
    private final Map<String, String> environment;
    private final Map<Integer, String> endpoints = new TreeMap<>();
    private final Map<Integer, GrapeNode> running = new TreeMap<>();
    private NodeEnvironment release = NodeEnvironment.DEFAULT;

    /** @param initialMembers number of initial members; nodes with higher ids are configured as joining */
    RecoveryFixture(Path directory, int initialMembers) {
        this(directory, initialMembers, Map.of());
    }

    RecoveryFixture(Path directory, int initialMembers, Map<String, String> environment) {
        this.environment = environment;
        this.directory = directory;
        this.initialMembers = initialMembers;
    }

    /** Runs a command that must succeed, and returns its output. */
    static String run(Object... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String[] words = Arrays.stream(arguments).map(Object::toString).toArray(String[]::new);
        int exitCode = GrapeCli.run(writer, writer, words);
        assertThat(exitCode).as("%s", output).isEqualTo(ExitCode.OK);
        return output.toString();
    }

    static void createPoints(GrapeClient client, int count) {
        client.createCollection(COLLECTION, 1, Metric.EUCLIDEAN);
        upsertPoints(client, count);
    }

    static void upsertPoints(GrapeClient client, int count) {
        PointBatch batch = new PointBatch(1);
        for (int id = 0; id < count; id++) {
            batch.add(id, new float[] {id});
        }
        client.bulk().upsert(client.fixedCollection(COLLECTION).info(), batch);
    }

    static int countPoints(GrapeClient client) {
        long[] ids = LongStream.range(0, MAX_POINTS).toArray();
        return client.fixedCollection(COLLECTION)
                .retrieve(RetrieveRequest.of(ids))
                .size();
    }

    String endpoint(int nodeId) {
        return endpoints.computeIfAbsent(nodeId, _ -> "localhost:" + TestPorts.free());
    }

    Path data(int nodeId) {
        return directory.resolve("data-" + nodeId);
    }

    /** Makes the nodes that start from now on imitate a release with this feature version. */
    void setFeatureVersion(int version) {
        release = TestEnvironments.withFeatureVersion(version);
    }

    void start(int... nodeIds) {

        for (int nodeId : nodeIds) {
            String members = IntStream.rangeClosed(1, Math.max(initialMembers, nodeId))
                    .mapToObj(id ->
                            "{id: %d, endpoint: '%s', joining: %b}".formatted(id, endpoint(id), id > initialMembers))
                    .collect(Collectors.joining(", "));
            String text = """
                    node: {id: %d}
                    cluster: {groups: per-node, shards: 8,  replicas: 0, members: [%s]}
                    rebalance: {automatic: false}
                    data: {directory: '%s'}
                    journal: {segment-mib: 16}
                    """.formatted(nodeId, members, data(nodeId));
            try {
                Path file = Files.writeString(directory.resolve("node.yaml"), text);
                running.put(
                        nodeId,
                        GrapeNode.launch(NodeConfigFile.load(file, environment), BootstrapPolicy.ALL_MEMBERS, release));
            } catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }
    }

    void stop(int... nodeIds) {
        for (int nodeId : nodeIds) {
            GrapeNode node = running.remove(nodeId);
            if (node != null) {
                node.close();
            }
        }
    }

    /** Stops the nodes and deletes their data directories. */
    void wipe(int... nodeIds) {
        stop(nodeIds);
        for (int nodeId : nodeIds) {
            IoUtil.delete(data(nodeId).toFile(), false);
        }
    }

    /** Waits until a node has applied all committed entries, then stops it and moves its data directory aside. */
    Path stopAndMoveAside(int nodeId) {
        try (GrapeClient client = connect(nodeId)) {
            Wait.until(
                    "all replicas to catch up",
                    () -> ClusterReport.of(client).groups().stream().allMatch(group -> group.maxLag() == 0));
        }
        stop(nodeId);
        Path old = directory.resolve("old-" + nodeId);
        assertThat(data(nodeId).toFile().renameTo(old.toFile())).isTrue();
        return old;
    }

    /** Starts a node as a new cluster from an old data directory. */
    void recover(Path old, int nodeId) {
        wipe(nodeId);
        run("recover", old, "--data", data(nodeId), "--node", nodeId);
        start(nodeId);
    }

    /** Adds a node and waits until it hosts its replicas. */
    void join(GrapeClient client, int nodeId) {
        client.admin().addNode(nodeId, endpoint(nodeId));
        start(nodeId);
        Wait.until("node " + nodeId + " to host its replicas", () -> {
            ReplicaPlacement placement = client.admin().placement();
            return placement.isSettled() && !placement.groupsOf(nodeId).isEmpty();
        });
    }

    GrapeClient connect(int nodeId) {
        String ca = environment.get("GRAPE_TLS_CA");
        return GrapeClient.connect(ClientConfig.builder()
                .tlsCa(ca == null ? null : Path.of(ca))
                .endpoint(endpoint(nodeId))
                .requestTimeout(TIMEOUT)
                .build());
    }

    GrapeNode node(int nodeId) {
        return Objects.requireNonNull(running.get(nodeId));
    }

    String page(int nodeId, String path) {
        return node(nodeId).statusPages().get(path, "").body();
    }

    void awaitPage(int nodeId, String path, String text) {
        Wait.until(
                path + " of node " + nodeId + " to contain " + text,
                () -> page(nodeId, path).contains(text));
    }

    void awaitReady(int... nodeIds) {
        for (int nodeId : nodeIds) {
            awaitPage(nodeId, "/readyz", "\"ok\"");
        }
    }

    @Override
    public void close() {
        running.values().forEach(GrapeNode::close);
    }
}
