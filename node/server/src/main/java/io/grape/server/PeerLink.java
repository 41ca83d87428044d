package io.grape.server;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeAddressesDecoder;
import io.grape.codecs.sbe.NodeEndpointDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.PeerSender;
import io.grape.server.ingress.InboundAgent;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeTransport;
import io.grape.transport.Peer;
import io.grape.transport.SendOutcome;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to peers and polls the bulk stream. Snapshot and shard chunks use the bulk stream so that they
 * cannot delay heartbeats.
 *
 * <p>Messages do not carry the sender's address, so peers cannot tell a member from a copy that runs elsewhere. The link
 * can therefore be {@linkplain #muteUntilReached muted} until a peer connects, which it does only at the member's endpoint.
 *
 * <p>The ingress thread runs the agent. Any thread may send.
 */
public final class PeerLink implements PeerSender, Agent {
    /** Fragments polled per duty cycle (two 256 KiB chunks), which bounds the delay to log entries. */
    private static final int BULK_FRAGMENT_LIMIT = 256;

    private static final long TEMPORARY_PEER_LIFETIME_NS = TimeUnit.SECONDS.toNanos(30);

    private final NodeTransport transport;
    private final int maxLength;
    private final ClusterNodes nodes;
    private final PeerDiscovery discovery;
    private final NanoClock clock;
    private volatile @Nullable Runnable onReached;
    private volatile @Nullable Thread ingressThread;
    private List<Peer> currentPeers = List.of();

    /** The ids, beyond those of nodes, under which the transport knows endpoints that belong to no member. */
    private final Map<String, Integer> temporaryPeers = new HashMap<>();

    private long temporaryPeersExpiryNs;

    /** Thrown by the next duty cycle, because Aeron only logs the exceptions of a message handler. */
    private @Nullable RuntimeException failure;

    private @Nullable InboundAgent inbound;
    private @Nullable EndpointAnnouncer announcer;
    private final MessageHandler onBulk = this::onBulk;

    /** @param maxLength maximum length of an inbound chunk in bytes */
    public PeerLink(
            NodeTransport transport, int maxLength, ClusterNodes nodes, PeerDiscovery discovery, NanoClock clock) {
        this.transport = transport;
        this.maxLength = maxLength;
        this.nodes = nodes;
        this.discovery = discovery;
        this.clock = clock;
    }

    /**
     * Sends nothing except addresses and endpoints until a peer connects to this node. Call before the agent starts.
     *
     * @param action runs on the ingress thread when that happens
     */
    public void muteUntilReached(Runnable action) {
        onReached = action;
    }

    @Override
    @HotPath
    public boolean send(int nodeId, DirectBuffer message, int offset, int length) {
        int templateId =
                message.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                        & 0xFFFF;
        if (onReached != null && !isAboutAddresses(templateId)) {
            return false;
        }
        SendOutcome outcome = isBulk(templateId)
                ? transport.sendBulkToPeer(nodeId, message, offset, length)
                : transport.sendToPeer(nodeId, message, offset, length);
        return outcome == SendOutcome.SENT;
    }

    /** Sends a message to an endpoint that may belong to no member. Ingress thread only. */
    public void sendTo(String endpoint, DirectBuffer message, int length) {
        Integer peerId = temporaryPeers.get(endpoint);
        if (peerId == null) {
            peerId = MemberConfig.MAX_NODE_ID + 1 + temporaryPeers.size();
            temporaryPeers.put(endpoint, peerId);
            transport.addPeer(new Peer(peerId, endpoint));
        }
        temporaryPeersExpiryNs = clock.nanoTime() + TEMPORARY_PEER_LIFETIME_NS;
        transport.sendBulkToPeer(peerId, message, 0, length);
    }

    private void closeTemporaryPeers() {
        temporaryPeers.values().forEach(transport::removePeer);
        temporaryPeers.clear();
    }

    @Override
    @HotPath
    public void flush() {
        if (Thread.currentThread().equals(ingressThread)) {
            transport.doSendWork();
        } else {
            transport.wakeSender();
        }
    }

    @Override
    public void onStart() {
        ingressThread = Thread.currentThread();
    }

    @Override
    @HotPath
    public long portUnreachableCount(int nodeId) {
        return transport.portUnreachableCount(nodeId);
    }

    @Override
    @HotPath
    public long backlogBytes(int nodeId) {
        return transport.backlogBytes(nodeId);
    }

    @Override
    @HotPath
    @SuppressWarnings("ReferenceEquality") // the list is cached, and equals would allocate iterators
    public int doWork() {
        if (failure != null) {
            throw failure;
        }
        List<Peer> latestPeers = nodes.peers();
        if (latestPeers != currentPeers) {
            addNewPeers(latestPeers);
        }
        Runnable action = onReached;
        if (action != null && transport.isReachedByPeer()) {
            action.run();
            onReached = null;
        }
        long nowNs = clock.nanoTime();
        if (!temporaryPeers.isEmpty() && nowNs - temporaryPeersExpiryNs >= 0) {
            closeTemporaryPeers();
        }
        return discovery.queryIfDue(this, nowNs) + transport.pollBulk(onBulk, BULK_FRAGMENT_LIMIT);
    }

    /** Peers are only ever added, so that a removed node can still be notified of its removal. */
    private void addNewPeers(List<Peer> latestPeers) {
        for (Peer peer : latestPeers) {
            if (!currentPeers.contains(peer)) {
                transport.addPeer(peer);
            }
        }
        nodes.members().forEach(member -> transport.connect(member.nodeId()));
        currentPeers = latestPeers;
    }

    @HotPath
    private boolean onBulk(DirectBuffer message, int offset, int length, int aeronSessionId) {
        if (FrameValidator.validate(message, offset, length) != ErrorCode.OK || length > maxLength) {
            return true;
        }
        int templateId =
                message.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                        & 0xFFFF;
        if (templateId == NodeAddressesDecoder.TEMPLATE_ID) {
            discovery.onMessage(this, message, offset);
            return true;
        }
        if (templateId == NodeEndpointDecoder.TEMPLATE_ID) {
            try {
                Objects.requireNonNull(announcer).onMessage(message, offset);
            } catch (RuntimeException ex) {
                failure = ex;
            }
            return true;
        }
        return Objects.requireNonNull(inbound).onChunk(message, offset, length);
    }

    @HotPath
    private static boolean isBulk(int templateId) {
        return templateId == InstallSnapshotDecoder.TEMPLATE_ID
                || templateId == ImportChunkDecoder.TEMPLATE_ID
                || isAboutAddresses(templateId);
    }

    @HotPath
    private static boolean isAboutAddresses(int templateId) {
        return templateId == NodeAddressesDecoder.TEMPLATE_ID || templateId == NodeEndpointDecoder.TEMPLATE_ID;
    }

    /** Sets the receivers of inbound chunks and endpoints. Call before the agent starts. */
    public void setHandlers(InboundAgent chunks, EndpointAnnouncer endpoints) {
        inbound = chunks;
        announcer = endpoints;
    }

    @Override
    public String roleName() {
        return "bulk";
    }
}
