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

/** One node of this process with several groups: what it is started with, again after a stop too, and how it is reached. */
public final class TestNode {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /** So that a log tells what happened from its first entry on, however much a fast machine writes. */
    private static final JournalSettings ALL_IS_KEPT =
            new JournalSettings(64, 256, new CheckpointSettings(100_000, 256, 300, 100_000_000, 4096, 64, 2));

    private final int port = TestPorts.free();
    private final NodeConfig config;

    /** It does not run yet. */
    public TestNode(Path directory, int shards, int groups) {
        this(directory, shards, groups, NodeLimits.defaults());
    }

    /** As given, with limits that are not the usual ones. */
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

    /** Returns where it listens. */
    public String endpoint() {
        return "localhost:" + port;
    }

    /** Starts it. */
    public GrapeNode launch() {
        return GrapeNode.launch(config);
    }

    /** Starts it and waits until it leads group 0. */
    public GrapeNode launchToLead() {
        GrapeNode node = launch();
        Wait.until("a leader", PATIENCE, () -> node.leaderNodeId() == config.nodeId());
        return node;
    }

    /** Returns a new client of it. */
    public GrapeClient connect() {
        return GrapeClient.connect(ClientConfig.builder()
                .endpoint(endpoint())
                .requestTimeout(REQUEST_TIMEOUT)
                .build());
    }
}
