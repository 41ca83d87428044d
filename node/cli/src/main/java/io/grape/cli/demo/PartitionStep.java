package io.grape.cli.demo;

import io.grape.cli.demo.cluster.Await;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.cli.progress.LayoutPreview;
import io.grape.cli.progress.MoveProgress;
import io.grape.client.GrapeClient;
import io.grape.client.LayoutChange;
import io.grape.client.admin.ClusterStatus;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;

/** Demo step that adds a node, which takes a full copy, and then partitions the cluster. Not thread-safe. */
record PartitionStep(LocalCluster cluster, GrapeClient client, DemoOutput out) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Returns the ids that were acknowledged meanwhile. {@code stream} must not have been started. */
    BitSet run(WriteStream stream) throws IOException {
        int nodeId = cluster.addJoiningNode();
        client.admin().addNode(nodeId, cluster.endpoint(nodeId));
        cluster.start(nodeId);
        Await.until(
                "node " + nodeId + " to catch up",
                TIMEOUT,
                () -> client.admin().placement().isSettled());
        out.line("Node %d joined, and serves searches from a full copy", nodeId);
        stream.start();

        LayoutChange change = client.admin().partition();
        out.line("grape cluster partition");
        LayoutPreview.lines(change.preview()).forEach(line -> out.line("  %s", line));
        change.start();
        if (!MoveProgress.await(line -> out.line("  %s", line), TIMEOUT.toSeconds(), change::poll)) {
            throw new GrapeException(
                    ErrorCode.TIMED_OUT, "the shards did not move within " + TIMEOUT.toMinutes() + " minutes");
        }
        BitSet acknowledged = stream.stop();
        out.line("Rebalanced while %,d writes were acknowledged:", acknowledged.cardinality());
        for (ClusterStatus.Group group : client.admin().status().groups()) {
            if (group.shards() > 0) {
                out.line(
                        "  group %d: %,d shards and %,d points on nodes %s",
                        group.groupId(), group.shards(), group.points(), group.members());
            }
        }
        return acknowledged;
    }
}
