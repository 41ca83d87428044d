package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.cluster.MemberConfig;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.node.config.AeronSettings;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeTiming;
import io.grape.node.config.OperationSettings;
import io.grape.platform.Counters;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.journal.SyncPolicy;
import io.grape.server.TestPorts;
import io.grape.store.config.IndexSettings;
import io.grape.store.config.NodeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * In-process nodes on loopback, with the {@code force} sync policy and small journal segments.
 * Not thread-safe.
 */
final class TestNodes implements AutoCloseable {
    private OperationSettings operation;
    private IndexSettings index = IndexSettings.defaults();
    private GroupSettings groups;

    private final Path directory;
    private final CheckpointSettings checkpoints;
    private final List<MemberConfig> members;
    private final Map<Integer, GrapeNode> running = new TreeMap<>();

    /** Configures nodes 1 to 3 with one data group, without starting them. */
    TestNodes(Path directory, CheckpointSettings checkpoints) {
        this(directory, checkpoints, 3, TestSettings.groups(1024, 1), OperationSettings.embedded());
    }

    TestNodes(
            Path directory,
            CheckpointSettings checkpoints,
            int count,
            GroupSettings groups,
            OperationSettings operation) {
        this(directory, checkpoints, freeEndpoints(count), groups, operation);
    }

    TestNodes(
            Path directory,
            CheckpointSettings checkpoints,
            List<String> endpoints,
            GroupSettings groups,
            OperationSettings operation) {
        this.operation = operation;
        this.groups = groups;
        this.directory = directory;
        this.checkpoints = checkpoints;
        this.members = IntStream.rangeClosed(1, endpoints.size())
                .mapToObj(nodeId -> new MemberConfig(nodeId, endpoints.get(nodeId - 1)))
                .toList();
    }

    static List<String> freeEndpoints(int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> "localhost:" + TestPorts.free())
                .toList();
    }

    List<String> endpoints() {
        return members.stream().map(MemberConfig::endpoint).toList();
    }

    /** Changes the settings of the nodes that start from now on. */
    void setOperation(OperationSettings settings) {
        operation = settings;
    }

    /** Changes the index settings of the nodes that start from now on. */
    void setIndex(IndexSettings settings) {
        index = settings;
    }

    /** Changes the group settings of the nodes that start from now on. */
    void setGroups(GroupSettings settings) {
        groups = settings;
    }

    void startAll() {
        members.forEach(member -> start(member.nodeId()));
    }

    void start(int nodeId) {
        start(nodeId, NodeLimits.defaults());
    }

    void start(int nodeId, NodeLimits limits) {
        start(nodeId, limits, NodeEnvironment.DEFAULT);
    }

    void start(int nodeId, NodeLimits limits, NodeEnvironment environment) {
        NodeConfig config = new NodeConfig(
                nodeId,
                members,
                directoryOf(nodeId),
                SyncPolicy.FORCE,
                // A long election timeout keeps the leader stable on a busy machine. A single node has no rival.
                members.size() == 1
                        ? NodeTiming.defaults()
                        : new NodeTiming(100, 1_000, 10, NodeTiming.defaults().clientExpiryMs(), 0),
                TestSettings.journal(16, 1, checkpoints),
                AeronSettings.embedded(),
                limits,
                groups,
                index,
                operation);
        running.put(nodeId, GrapeNode.launch(config, BootstrapPolicy.ALL_MEMBERS, environment));
    }

    void stop(int nodeId) {
        GrapeNode node = running.remove(nodeId);
        assertThat(node).isNotNull();
        node.close();
    }

    GrapeNode node(int nodeId) {
        GrapeNode node = running.get(nodeId);
        assertThat(node).isNotNull();
        return node;
    }

    /**
     * Waits until a data group is led by its home node, and returns that node. Any other leader transfers its leadership
     * there after two seconds, so a test cannot rely on it.
     */
    static int awaitStableLeader(GrapeClient client, int groupId) {
        int home = client.admin().placement().groups().get(groupId - 1).homeNodeId();
        Wait.until(
                "node " + home + " to lead group " + groupId,
                () -> client.node(home).statusAsync(groupId).join().leaderNodeId() == home);
        return home;
    }

    Path directoryOf(int nodeId) {
        return directory.resolve("n" + nodeId);
    }

    GrapeClient connectTo(int nodeId) {
        return GrapeClient.connect(ClientConfig.builder()
                .pinnedEndpoint(members.get(nodeId - 1).endpoint())
                .requestTimeout(Duration.ofSeconds(60))
                .build());
    }

    GrapeClient connect(Duration requestTimeout) {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoints(endpoints())
                .tlsCa(operation.security().tlsCa())
                .requestTimeout(requestTimeout)
                .build());
    }

    /** Returns the checkpoint counters of one of a node's replicas. */
    static Counters<CheckpointCounter> checkpointCounters(GrapeNode node, int groupId) {
        return node.replicas().get(groupId).view().checkpoints();
    }

    @Override
    public void close() {
        running.values().forEach(GrapeNode::close);
        running.clear();
    }
}
