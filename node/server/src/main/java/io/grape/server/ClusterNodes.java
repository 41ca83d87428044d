package io.grape.server;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.NodeRegistry;
import io.grape.transport.Peer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The local view of the cluster's nodes. In decreasing precedence, it merges announced moves, the metadata group's
 * registry, the configuration, and addresses discovered from peers.
 *
 * <p>Readable from any thread. The lists are read on every duty cycle, so they are cached until an input changes.
 */
public final class ClusterNodes {
    private final int localNodeId;
    private final List<MemberConfig> configured;
    private final ClusterState cluster;
    private volatile Map<Integer, String> discovered = Map.of();
    private volatile Map<Integer, Move> announced = Map.of();
    private volatile Snapshot snapshot;

    /** A move that the local registry may not contain yet. */
    private record Move(int count, String endpoint) {}

    private record Snapshot(
            NodeRegistry registry,
            Map<Integer, String> discovered,
            Map<Integer, Move> announced,
            List<MemberConfig> members,
            List<Peer> peers) {}

    public ClusterNodes(int localNodeId, List<MemberConfig> configured, ClusterState cluster) {
        this.localNodeId = localNodeId;
        this.configured = List.copyOf(configured);
        this.cluster = cluster;
        this.snapshot = buildSnapshot(cluster.registry(), discovered, announced);
    }

    /** Returns the nodes that clients may connect to, including the local node. */
    public List<MemberConfig> members() {
        return current().members();
    }

    /** Returns the peers. A removed node remains a peer until restart so that it can be notified of its removal. */
    List<Peer> peers() {
        return current().peers();
    }

    /** Returns whether a node is one of the {@link #peers}. */
    boolean isPeer(int nodeId) {
        List<Peer> peers = peers();
        for (int i = 0; i < peers.size(); i++) {
            if (peers.get(i).nodeId() == nodeId) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds the valid endpoints of unknown nodes. Must be called on the ingress thread.
     *
     * @return whether any node was added
     */
    boolean addDiscovered(Map<Integer, String> endpoints) {
        Map<Integer, String> merged = new TreeMap<>(discovered);
        endpoints.forEach((nodeId, endpoint) -> {
            boolean isValid = !endpoint.isEmpty() && MemberConfig.isValid(nodeId, endpoint);
            if (isValid && nodeId != localNodeId && !isPeer(nodeId)) {
                merged.put(nodeId, endpoint);
            }
        });
        boolean changed = !merged.equals(discovered);
        discovered = Map.copyOf(merged);
        return changed;
    }

    ClusterState cluster() {
        return cluster;
    }

    /** Returns the members as the local configuration lists them. */
    List<MemberConfig> configured() {
        return configured;
    }

    /**
     * Uses a node's new endpoint until the registry has caught up. Must be called on the ingress thread.
     *
     * @param count how often the node has moved
     * @return whether the move was unknown
     */
    boolean addMove(int nodeId, int count, String endpoint) {
        Move known = announced.get(nodeId);
        if (count <= cluster.registry().movesOf(nodeId) || (known != null && count <= known.count())) {
            return false;
        }
        Map<Integer, Move> merged = new HashMap<>(announced);
        merged.put(nodeId, new Move(count, endpoint));
        announced = Map.copyOf(merged);
        return true;
    }

    private Snapshot current() {
        NodeRegistry registry = cluster.registry();
        Map<Integer, String> endpoints = discovered;
        Map<Integer, Move> moves = announced;
        Snapshot cached = snapshot;
        if (cached.registry().equals(registry)
                && cached.discovered().equals(endpoints)
                && cached.announced().equals(moves)) {
            return cached;
        }
        Snapshot next = buildSnapshot(registry, endpoints, moves);
        snapshot = next;
        return next;
    }

    private Snapshot buildSnapshot(NodeRegistry registry, Map<Integer, String> endpoints, Map<Integer, Move> moves) {
        Map<Integer, MemberConfig> membersById = new TreeMap<>();
        endpoints.forEach((nodeId, endpoint) -> membersById.put(nodeId, new MemberConfig(nodeId, endpoint, true)));
        configured.forEach(member -> membersById.put(member.nodeId(), member));
        registry.nodes().forEach((nodeId, endpoint) -> {
            if (!endpoint.isEmpty()) {
                membersById.put(nodeId, new MemberConfig(nodeId, endpoint, true));
            } else if (registry.movesOf(nodeId) > 0) {
                // The configured endpoint would replace the one at which the node must learn of its removal.
                membersById.remove(nodeId);
            }
        });
        moves.forEach((nodeId, move) -> {
            if (move.count() > registry.movesOf(nodeId)) {
                membersById.put(nodeId, new MemberConfig(nodeId, move.endpoint(), true));
            }
        });
        membersById.values().removeIf(member -> member.endpoint().isEmpty());
        // A new node may have taken over the address of a removed one. It then has the higher id.
        Map<String, Integer> idsByEndpoint = new HashMap<>();
        membersById
                .values()
                .forEach(member -> idsByEndpoint.merge(
                        member.endpoint(),
                        member.nodeId(),
                        (older, newer) -> registry.isRemoved(newer) ? older : newer));
        List<Peer> peers = membersById.values().stream()
                .filter(member -> member.nodeId() != localNodeId && idsByEndpoint.containsValue(member.nodeId()))
                .map(member -> new Peer(member.nodeId(), member.endpoint()))
                .toList();
        List<MemberConfig> members = membersById.values().stream()
                .filter(member -> !registry.isRemoved(member.nodeId()))
                .toList();
        return new Snapshot(registry, endpoints, moves, members, peers);
    }
}
