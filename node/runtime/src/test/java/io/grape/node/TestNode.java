package io.grape.node;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.JournalSettings;
import io.grape.node.config.NodeConfig;
import io.grape.server.TestPorts;
import io.grape.store.config.NodeLimits;
import io.grape.store.testing.Wait;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Configures, launches and connects to an in-process node with several groups. The node can be launched again after
 * it is closed.
 */
public final class TestNode {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /** Retains the log from its first entry, however much a test writes. */
    private static final JournalSettings ALL_IS_KEPT =
            new JournalSettings(64, 256, new CheckpointSettings(100_000, 256, 300, 100_000_000, 4096, 64, 2));

    private final int port = TestPorts.free();
    private final NodeConfig config;

    /** Configures a node with default limits, without starting it. */
    public TestNode(Path directory, int shards, int groups) {
        this(directory, shards, groups, NodeLimits.defaults());
    }

    /** Configures a node with the given limits, without starting it. */
    public TestNode(Path directory, int shards, int groups, NodeLimits limits) {
        NodeConfig usual = NodeConfig.single(directory, port);
        this.config = new NodeConfig(
                usual.nodeId(),
                usual.members(),
                directory,
                usual.syncPolicy(),
                usual.timing(),
                ALL_IS_KEPT,
                usual.aeron(),
                limits,
                new GroupSettings(shards, groups),
                usual.index(),
                usual.operation());
    }

    /** Returns the node's endpoint. */
    public String endpoint() {
        return "localhost:" + port;
    }

    /** Starts the node. */
    public GrapeNode launch() {
        return GrapeNode.launch(config);
    }

    /** Starts the node and waits until it leads the metadata group. */
    public GrapeNode launchToLead() {
        GrapeNode node = launch();
        Wait.until("a leader", PATIENCE, () -> node.leaderNodeId() == config.nodeId());
        return node;
    }

    /** Connects a new client to the node. */
    public GrapeClient connect() {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoint(endpoint())
                .requestTimeout(REQUEST_TIMEOUT)
                .build());
    }
}
