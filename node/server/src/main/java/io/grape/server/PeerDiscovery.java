package io.grape.server;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NodeAddressesDecoder;
import io.grape.codecs.sbe.NodeAddressesEncoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.pipeline.PeerSender;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.PerReplica;
import io.grape.transport.Peer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the addresses of peers that are missing from the configuration and the local metadata.
 *
 * <p>A node that is joining, or that was down while others joined, may receive entries from a leader whose address it
 * does not have. It cannot respond, so it would never replicate the metadata that contains the address. To break this
 * cycle, the known peers are queried while any group has an unknown leader or the metadata group remains leaderless.
 *
 * <p>A founder whose metadata is under repair may know no peer to query, so addresses are also sent to silent members. A
 * founder that was wiped and has formed a cluster of its own reports them as an error.
 *
 * <p>Confined to the ingress thread.
 */
public final class PeerDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(PeerDiscovery.class);
    private static final long QUERY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Longer than an election. */
    private static final long LEADERLESS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final int nodeId;
    private final ClusterNodes nodes;
    private final Supplier<List<IntSupplier>> leaders;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final NodeAddressesEncoder encoder = new NodeAddressesEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final NodeAddressesDecoder decoder = new NodeAddressesDecoder();
    private final LongSupplier leaderChanges;

    /** The leader change count and peer list at the last check that found no unknown leader. */
    private long checkedLeaderChanges = -1;

    private List<Peer> checkedPeers = List.of();
    private long leaderLastSeenNs;
    private long lastCheckNs;
    private long lastAnnouncedNs;
    private Supplier<? extends Collection<Integer>> silentNodes = List::of;
    private BooleanSupplier isParticipating = () -> false;

    /**
     * @param nodeId local node id
     * @param nodes the known cluster nodes
     * @param leaders each group's leader or {@link RaftGroup#NO_NODE}, metadata group first
     * @param leaderChanges counter that increases when any leader changes
     * @param nowNs current monotonic time
     */
    PeerDiscovery(
            int nodeId,
            ClusterNodes nodes,
            Supplier<List<IntSupplier>> leaders,
            LongSupplier leaderChanges,
            long nowNs) {
        this.leaderChanges = leaderChanges;
        this.nodeId = nodeId;
        this.nodes = nodes;
        this.leaders = leaders;
        this.leaderLastSeenNs = nowNs;
        this.lastCheckNs = nowNs;
        this.lastAnnouncedNs = nowNs;
    }

    /** Creates an instance for the given groups, the first of which must be the metadata group. */
    public static PeerDiscovery of(
            int nodeId, ClusterNodes nodes, HostedGroups groups, LongSupplier leaderChanges, long nowNs) {
        var leaders = new PerReplica<HostedGroup, IntSupplier>(groups::all, group -> group.status()::leaderNodeId);
        var discovery = new PeerDiscovery(nodeId, nodes, leaders, leaderChanges, nowNs);
        discovery.isParticipating = groups.metadata().status()::isParticipating;
        return discovery;
    }

    /** Sets the source of the members that do not respond, to which the addresses are sent periodically. */
    public void announceTo(Supplier<? extends Collection<Integer>> nodeIds) {
        silentNodes = nodeIds;
    }

    /** Sends address queries if they are needed and due. Returns the number sent. */
    @HotPath
    int queryIfDue(PeerSender peers, long nowNs) {
        if (nowNs - lastCheckNs < QUERY_INTERVAL_NS) {
            return 0;
        }
        lastCheckNs = nowNs;
        if (nowNs - lastAnnouncedNs >= LEADERLESS_TIMEOUT_NS
                && !silentNodes.get().isEmpty()) {
            lastAnnouncedNs = nowNs;
            announce(peers);
        }
        leaderLastSeenNs = leaders.get().getFirst().getAsInt() == RaftGroup.NO_NODE ? leaderLastSeenNs : nowNs;
        return nowNs - leaderLastSeenNs >= LEADERLESS_TIMEOUT_NS || hasUnknownLeader() ? sendToAll(peers) : 0;
    }

    @HotPath
    private boolean hasUnknownLeader() {
        List<Peer> peers = nodes.peers();
        long changes = leaderChanges.getAsLong();
        if (changes == checkedLeaderChanges && peers.equals(checkedPeers)) {
            return false;
        }
        List<IntSupplier> current = leaders.get();
        for (int i = 0; i < current.size(); i++) {
            int leader = current.get(i).getAsInt();
            if (leader != RaftGroup.NO_NODE && leader != nodeId && !nodes.isPeer(leader)) {
                return true;
            }
        }
        checkedLeaderChanges = changes;
        checkedPeers = peers;
        return false;
    }

    private void announce(PeerSender peers) {
        int length = encode(nodes.members());
        silentNodes.get().forEach(silent -> peers.send(silent, buffer, 0, length));
    }

    private int sendToAll(PeerSender peers) {
        int length = encode(List.of());
        int sent = 0;
        for (Peer peer : nodes.peers()) {
            sent += peers.send(peer.nodeId(), buffer, 0, length) ? 1 : 0;
        }
        return sent;
    }

    private int encode(List<MemberConfig> members) {
        NodeAddressesEncoder.NodesEncoder nodesEncoder = encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .sourceNodeId(nodeId)
                .nodesCount(members.size());
        for (MemberConfig member : members) {
            nodesEncoder.next().nodeId(member.nodeId()).endpoint(member.endpoint());
        }
        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /** Handles a validated query (an empty node list) or response. Known addresses are never overwritten. */
    void onMessage(PeerSender peers, DirectBuffer message, int offset) {
        decoder.wrapAndApplyHeader(message, offset, header);
        int source = decoder.sourceNodeId();
        Map<Integer, String> endpoints = new TreeMap<>();
        for (NodeAddressesDecoder.NodesDecoder node : decoder.nodes()) {
            endpoints.put(node.nodeId(), node.endpoint());
        }
        if (endpoints.isEmpty()) {
            peers.send(source, buffer, 0, encode(nodes.members()));
        } else if (nodes.peers().isEmpty() && isParticipating.getAsBoolean()) {
            LOG.error(
                    "This node has founded its own cluster, but another cluster expects a member at its address."
                            + " To rejoin, restart it with --join and an empty data directory: nodes={}",
                    endpoints);
        } else if (nodes.addDiscovered(endpoints)) {
            LOG.info("Peers discovered: from={} nodes={}", source, endpoints);
        }
    }
}
