package io.grape.server;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.NodeRegistry;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NodeEndpointDecoder;
import io.grape.codecs.sbe.NodeEndpointEncoder;
import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.pipeline.PeerSender;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.agrona.AsciiSequenceView;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges {@code NodeEndpoint} messages, by which members follow a move and an obsolete directory learns that it must
 * stop. See docs/design/consensus.md#member-identity.
 *
 * <p>A node announces its endpoint to members that do not respond, and to all of them while it has no leader. A node that
 * has moved always announces it, because a member with an old registry could otherwise never answer it.
 *
 * <p>Confined to the ingress thread. Does not allocate while the cluster is healthy.
 */
public final class EndpointAnnouncer implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointAnnouncer.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The local node.
     *
     * @param nodeId its id
     * @param endpoint the endpoint at which it runs
     * @param moves how often it has moved, according to its data directory
     * @param onSuperseded stops the node, given the endpoint to which the member has moved with another directory
     */
    public record Self(int nodeId, String endpoint, int moves, Consumer<String> onSuperseded) {}

    /** Sends a message to an endpoint that may belong to no member. It can be lost. */
    @FunctionalInterface
    public interface EndpointSender {
        /** Sends the first {@code length} bytes of the buffer. */
        void sendTo(String endpoint, DirectBuffer message, int length);
    }

    /**
     * What an announcer needs from its environment.
     *
     * @param self the local node
     * @param endpoints reaches the endpoints at which members may run, or have run
     * @param onForeignMember receives the node id of a sender with another cluster UID
     */
    public record Setup(Self self, EndpointSender endpoints, IntConsumer onForeignMember) {}

    private final Self self;
    private final EndpointSender endpoints;
    private final PeerSender peers;
    private final Supplier<? extends Collection<Integer>> silentNodes;
    private final NanoClock clock;
    private final ClusterNodes nodes;
    private final ClusterState cluster;
    private final HostedGroup metadata;
    private final Proposer local;
    private final IntConsumer onForeignMember;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final NodeEndpointEncoder encoder = new NodeEndpointEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final NodeEndpointDecoder decoder = new NodeEndpointDecoder();
    private final byte[] ownEndpoint;
    private final AsciiSequenceView receivedEndpoint = new AsciiSequenceView();
    private long lastCheckNs;

    /**
     * Creates an announcer.
     *
     * @param local proposes to groups that this node leads
     * @param silentNodes supplies the members that do not respond
     */
    public EndpointAnnouncer(
            Setup setup,
            PeerSender peers,
            ClusterNodes nodes,
            HostedGroup metadata,
            Proposer local,
            Supplier<? extends Collection<Integer>> silentNodes,
            NanoClock clock) {
        this.self = setup.self();
        this.endpoints = setup.endpoints();
        this.peers = peers;
        this.silentNodes = silentNodes;
        this.clock = clock;
        this.nodes = nodes;
        this.cluster = nodes.cluster();
        this.metadata = metadata;
        this.local = local;
        this.onForeignMember = setup.onForeignMember();
        this.ownEndpoint = self.endpoint().getBytes(StandardCharsets.UTF_8);
        this.lastCheckNs = clock.nanoTime();
        nodes.addMove(self.nodeId(), self.moves(), self.endpoint());
    }

    /** Returns the number of announcements sent. A cluster without a UID may have members that do not understand them. */
    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - lastCheckNs < INTERVAL_NS || cluster.clusterUid() == 0) {
            return 0;
        }
        lastCheckNs = nowNs;
        if (self.moves() > cluster.registry().movesOf(self.nodeId())) {
            registerOwnMove();
        }
        int moves = ownMoves();
        boolean isForAll = moves > 0 || metadata.status().leaderNodeId() == RaftGroup.NO_NODE;
        Collection<Integer> silent = silentNodes.get();
        return isForAll || !silent.isEmpty() ? announce(moves, isForAll, silent) : 0;
    }

    private int announce(int moves, boolean isForAll, Collection<Integer> silent) {
        int length = encode(self.nodeId(), moves, ownEndpoint);
        List<MemberConfig> members = nodes.members();
        int sent = 0;
        for (int i = 0; i < members.size(); i++) {
            int nodeId = members.get(i).nodeId();
            if (isForAll || silent.contains(nodeId)) {
                sent += peers.send(nodeId, buffer, 0, length) ? 1 : 0;
            }
        }
        return sent;
    }

    /** A directory that replaced a lost one has no record of the member's earlier moves. */
    private int ownMoves() {
        NodeRegistry registry = cluster.registry();
        boolean isRegisteredHere = self.endpoint().equals(registry.nodes().get(self.nodeId()));
        return isRegisteredHere ? Math.max(self.moves(), registry.movesOf(self.nodeId())) : self.moves();
    }

    /** If all members have moved at once, only the configuration has their new endpoints. */
    private void registerOwnMove() {
        int length = encode(self.nodeId(), self.moves(), ownEndpoint);
        proposeIfLeader(length);
        List<String> known =
                nodes.members().stream().map(MemberConfig::endpoint).toList();
        for (MemberConfig member : nodes.configured()) {
            if (cluster.nodes().contains(member.nodeId())
                    && !member.endpoint().isEmpty()
                    && !known.contains(member.endpoint())) {
                endpoints.sendTo(member.endpoint(), buffer, length);
            }
        }
    }

    /**
     * Handles a validated message.
     *
     * @throws FaultException if it shows that the local data directory is an old copy
     */
    public void onMessage(DirectBuffer message, int offset) {
        decoder.wrapAndApplyHeader(message, offset, header);
        int nodeId = decoder.nodeId();
        int moves = decoder.moves();
        boolean isSameCluster = cluster.clusterUid() != 0 && decoder.clusterUid() == cluster.clusterUid();
        if (!isSameCluster && cluster.clusterUid() != 0) {
            onForeignMember.accept(nodeId);
            return;
        }
        // A node with new storage needs the leader's endpoint before it can learn the UID.
        if (!isSameCluster && metadata.status().isParticipating()) {
            return;
        }
        NodeRegistry registry = cluster.registry();
        String registered = registry.nodes().getOrDefault(nodeId, "");
        int endpointOffset = decoder.limit() + NodeEndpointDecoder.endpointHeaderLength();
        receivedEndpoint.wrap(message, endpointOffset, decoder.endpointLength());
        boolean isKnown = moves <= registry.movesOf(nodeId) && registered.contentEquals(receivedEndpoint);
        if (registry.isRemoved(nodeId) || (isKnown && nodeId != self.nodeId())) {
            return;
        }
        String endpoint = decoder.endpoint();
        if (endpoint.isEmpty() || !MemberConfig.isValid(nodeId, endpoint)) {
            return;
        }
        if (nodeId != self.nodeId()) {
            onPeerEndpoint(nodeId, moves, endpoint);
        } else if (isSameCluster && moves >= Math.max(1, ownMoves()) && !endpoint.equals(self.endpoint())) {
            self.onSuperseded().accept(endpoint);
        }
    }

    private void onPeerEndpoint(int nodeId, int moves, String endpoint) {
        boolean isCurrent =
                metadata.appliedIndex().getAsLong() >= metadata.status().lastIndex();
        NodeRegistry registry = cluster.registry();
        // Only a member knows the UID, and a sole voter has every committed entry, including that member's admission.
        if (isCurrent
                && metadata.status().isParticipating()
                && !registry.nodes().containsKey(nodeId)
                && cluster.nodes().equals(List.of(self.nodeId()))) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.INVALID_CONFIGURATION,
                    "the data directory is a copy from before node " + nodeId + " at " + endpoint
                            + " joined the cluster. Start this member with its current directory or an empty one."
                            + " To read the copy, start it on another port",
                    null);
        }
        int registeredMoves = registry.movesOf(nodeId);
        if (moves > registeredMoves) {
            if (nodes.addMove(nodeId, moves, endpoint)) {
                LOG.info("Member moved: node={} endpoint={}", nodeId, endpoint);
            }
            proposeIfLeader(encode(nodeId, moves, endpoint.getBytes(StandardCharsets.UTF_8)));
        } else if (registeredMoves > 0 && isCurrent && mayCorrect(nodeId, moves < registeredMoves)) {
            String registered = registry.nodes().getOrDefault(nodeId, "");
            endpoints.sendTo(
                    endpoint, buffer, encode(nodeId, registeredMoves, registered.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /**
     * Returns whether this node may tell the sender that it is obsolete. A follower's registry may be out of date, so that
     * is left to the leader, unless the moved member itself leads: its old directory cannot reach it.
     */
    private boolean mayCorrect(int senderId, boolean hasMissedAMove) {
        return metadata.status().isLeader()
                || (hasMissedAMove && metadata.status().leaderNodeId() == senderId);
    }

    private void proposeIfLeader(int length) {
        if (metadata.status().isLeader()) {
            local.offer(HostedGroups.METADATA, buffer, length);
        }
    }

    @Override
    public String roleName() {
        return "endpoints";
    }

    private int encode(int nodeId, int moves, byte[] endpoint) {
        return encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .clusterUid(cluster.clusterUid())
                .nodeId(nodeId)
                .moves(moves)
                .putEndpoint(endpoint, 0, endpoint.length)
                .limit();
    }
}
