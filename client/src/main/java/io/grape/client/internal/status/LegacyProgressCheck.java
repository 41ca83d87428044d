package io.grape.client.internal.status;

import io.grape.client.admin.ClusterStatus.Group;
import io.grape.client.admin.NodeStatus;
import io.grape.codecs.FeatureVersion;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;

/**
 * Compatibility with release 0.2.0, whose nodes observe neither their own progress nor that of their followers. In a
 * group with such a node, the client queries each replica that is behind until its applied index advances.
 */
final class LegacyProgressCheck {
    private static final long LIMIT_S = 2;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private LegacyProgressCheck() {}

    /** Returns a problem for each replica that makes no progress. Blocks only while there is such a replica. */
    static List<Problem> run(List<Group> groups, BiFunction<Integer, Integer, CompletableFuture<NodeStatus>> query) {
        List<NodeStatus> behind = groups.stream()
                .filter(group -> group.replicas().stream()
                        .anyMatch(replica -> replica.supportedFeatureVersion() < FeatureVersion.RELEASE_0_3))
                .flatMap(group -> group.replicas().stream().filter(replica -> isBehind(group, replica)))
                .toList();
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_S);
        while (!behind.isEmpty() && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            List<CompletableFuture<Optional<NodeStatus>>> unchanged = behind.stream()
                    .map(before -> query.apply(before.nodeId(), before.groupId())
                            .exceptionally(failure -> before)
                            .thenApply(now ->
                                    Optional.of(now).filter(status -> status.appliedIndex() == before.appliedIndex())))
                    .toList();
            behind = unchanged.stream().flatMap(reply -> reply.join().stream()).toList();
        }
        return behind.stream().map(LegacyProgressCheck::problemOf).toList();
    }

    private static boolean isBehind(Group group, NodeStatus replica) {
        return group.lag(replica) > 0 || (replica.isLeader() && replica.appliedIndex() < replica.lastIndex());
    }

    private static Problem problemOf(NodeStatus replica) {
        return Problem.ofReplica(
                replica.appliedIndex() < replica.commitIndex() ? Kind.APPLY_STALLED : Kind.REPLICATION_STALLED,
                replica.nodeId(),
                replica.groupId(),
                replica.isLeader(),
                "is behind and has stayed at index " + replica.appliedIndex() + " for " + LIMIT_S + " s");
    }
}
