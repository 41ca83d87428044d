package io.grape.chaos;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.query.RetrieveRequest;
import io.grape.testbed.FaultyCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Verifies that streams reconnect after an outage: every client must be able to write a point, read it from every
 * replica, and find that the other nodes follow a leader. Without this check, the remaining quorum would mask a broken
 * stream until the next restart repaired it. Not thread-safe.
 */
final class RecoveryCheck {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final FaultyCluster cluster;
    private final CollectionInfo collection;
    private final ChaosClient.SharedState shared;
    private final LongSummaryStatistics recoveryTimeNs = new LongSummaryStatistics();

    RecoveryCheck(FaultyCluster cluster, CollectionInfo collection, ChaosClient.SharedState shared) {
        this.cluster = cluster;
        this.collection = collection;
        this.shared = shared;
    }

    /** Waits until every client passes the check. Returns a violation on timeout. */
    Optional<String> await(List<GrapeClient> clients) throws IOException {
        long startNs = System.nanoTime();
        List<Integer> shards = List.copyOf(shared.ledgerShards());
        for (int clientIndex = 0; clientIndex < clients.size(); ) {
            Optional<String> failure =
                    writeAndReadBack(clients.get(clientIndex), shards.get(clientIndex % shards.size()));
            if (failure.isEmpty()) {
                clientIndex++;
            } else if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                return Optional.of("not recovered " + TIMEOUT.toSeconds() + " s after a fault: client " + clientIndex
                        + " " + failure.get());
            } else {
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
                // A node that ran out of disk space may have exited after healing.
                cluster.processes().startAll();
            }
        }
        recoveryTimeNs.accept(System.nanoTime() - startNs);
        return Optional.empty();
    }

    private Optional<String> writeAndReadBack(GrapeClient client, int shard) {
        Map.Entry<Long, Integer> point = shared.newPoint(shard);
        String step = "write";
        try {
            CollectionClient points = client.collection(collection);
            Position position = points.upsert(Point.of(point.getKey(), ChaosClient.vector(point.getValue())))
                    .position();
            step = "read the placement";
            ReplicaPlacement placement = client.admin().placement();
            for (int node = 1; node <= cluster.size(); node++) {
                if (placement.groupsOf(node).stream().noneMatch(group -> group.groupId() == position.groupId())) {
                    step = "reach node " + node;
                    if (client.node(node).status().leaderNodeId() < 0) {
                        return Optional.of("finds node " + node + " without a leader");
                    }
                    continue;
                }
                step = "read its write from node " + node;
                CollectionClient replica = points.onNode(node).withConsistency(Consistency.atLeast(position));
                if (replica.retrieve(RetrieveRequest.of(point.getKey())).isEmpty()) {
                    return Optional.of("cannot find its write on node " + node);
                }
            }
            return Optional.empty();
        } catch (GrapeException | CompletionException e) {
            return Optional.of("cannot " + step + ": " + e.getMessage());
        }
    }

    /** Returns a summary of the recovery times. */
    String summary() {
        return recoveryTimeNs.getCount() == 0
                ? "no recoveries recorded"
                : String.format(
                        Locale.ROOT,
                        "%d, recovery time mean %.1f s, max %.1f s",
                        recoveryTimeNs.getCount(),
                        recoveryTimeNs.getAverage() / 1e9,
                        recoveryTimeNs.getMax() / 1e9);
    }
}
