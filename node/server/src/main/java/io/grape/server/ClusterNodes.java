package io.grape.server;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.NodeRegistry;
import io.grape.transport.Peer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The local view of the cluster's nodes. In decreasing precedence, it merges the metadata group's registry, the
 * configuration, and addresses discovered from peers.
 *
 * <p>Readable from any thread. The lists are read on every duty cycle, so they are cached until an input changes.
 */
public final class ClusterNodes {
    private final int localNodeId;
    private final List<MemberConfig> configured;
    private final ClusterState cluster;
    private volatile Map<Integer, String> heardOf = Map.of();
    private volatile Nodes nodes;

    private record Nodes(
            NodeRegistry registry, Map<Integer, String> heardOf, List<MemberConfig> members, List<Peer> peers) {}

    public ClusterNodes(int localNodeId, List<MemberConfig> configured, ClusterState cluster) {
        this.localNodeId = localNodeId;
        this.configured = List.copyOf(configured);
        this.cluster = cluster;
        this.nodes = nodes(cluster.registry(), heardOf);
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
     * Adds the valid endpoints of unknown nodes. Must be called on the pipeline thread.
     *
     * @return whether any node was added
     */
    boolean learn(Map<Integer, String> told) {
        Map<Integer, String> more = new TreeMap<>(heardOf);
        told.forEach((nodeId, endpoint) -> {
            boolean isNode = !endpoint.isEmpty() && MemberConfig.isNode(nodeId, endpoint);
            if (isNode && nodeId != localNodeId && !isPeer(nodeId)) {
                more.put(nodeId, endpoint);
            }
        });
        boolean isNews = !more.equals(heardOf);
        heardOf = Map.copyOf(more);
        return isNews;
    }

    private Nodes current() {
        NodeRegistry registry = cluster.registry();
        Map<Integer, String> told = heardOf;
        Nodes known = nodes;
        if (known.registry().equals(registry) && known.heardOf().equals(told)) {
            return known;
        }
        Nodes next = nodes(registry, told);
        nodes = next;
        return next;
    }

    private Nodes nodes(NodeRegistry registry, Map<Integer, String> told) {
        Map<Integer, MemberConfig> all = new TreeMap<>();
        told.forEach((nodeId, endpoint) -> all.put(nodeId, new MemberConfig(nodeId, endpoint, true)));
        configured.forEach(member -> all.put(member.nodeId(), member));
        registry.nodes().forEach((nodeId, endpoint) -> {
            if (!endpoint.isEmpty()) {
                all.put(nodeId, new MemberConfig(nodeId, endpoint, true));
            }
        });
        List<Peer> peers = all.values().stream()
                .filter(member -> member.nodeId() != localNodeId)
                .map(member -> new Peer(member.nodeId(), member.endpoint(), member.endpoint()))
                .toList();
        List<MemberConfig> members = all.values().stream()
                .filter(member -> !registry.isRemoved(member.nodeId()))
                .toList();
        return new Nodes(registry, told, members, peers);
    }
}
