package io.grape.client.internal.session;

import io.grape.shards.ShardTable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Client state that the polling thread publishes for other threads to read. */
final class ClientView {
    /**
     * Completes with the id of the first node to open a session, or fails if a node rejects the session permanently.
     */
    final CompletableFuture<Integer> firstSession = new CompletableFuture<>();

    /** Completes with the first shard table. */
    final CompletableFuture<ShardTable> firstTable = new CompletableFuture<>();

    volatile @Nullable ShardTable table;
    volatile int maxMessageLength = Integer.MAX_VALUE;
    volatile int maxBatchPoints = Integer.MAX_VALUE;
    volatile int connectedNodeId = LeaderTracker.UNKNOWN;
    volatile List<Integer> memberIds = List.of();
    volatile Map<Integer, String> memberEndpoints = Map.of();
    volatile boolean isTerminated;

    void members(Map<Integer, String> endpoints) {
        memberEndpoints = Map.copyOf(new TreeMap<>(endpoints)); // Agrona's maps reuse their entries
        memberIds = memberEndpoints.keySet().stream().sorted().toList();
    }
}
