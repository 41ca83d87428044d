package io.grape.server.ingress;

import io.grape.cluster.InboundDuty;
import io.grape.cluster.monitor.ClusterLoads;
import io.grape.cluster.monitor.PeerWatch;
import io.grape.codecs.FrameCheck;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HandoffViewDecoder;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.ShardLoadsDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.InboundRing;
import io.grape.server.metrics.Lookups;
import io.grape.server.session.SessionManager;
import io.grape.store.group.HostedGroups;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeStreams;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Polls the node's subscriptions, validates frames and copies them into the Raft pipeline's ring. Also drives
 * periodic tasks and client sessions.
 *
 * <p>Raft frames are polled before client requests. When the ring is full, a Raft frame is left in its stream, which
 * applies backpressure to the sender, and a client request is rejected with {@code BACK_PRESSURE}.
 *
 * <p>Runs on the ingress thread, which may be shared with the pipeline.
 */
public final class InboundAgent implements Agent {
    /** Maximum fragments per duty cycle. Over a network, one vector may span several fragments. */
    private static final int RAFT_LIMIT = 512;

    private static final int INGRESS_LIMIT = 256;

    private final NodeStreams transport;
    private final InboundRing ring;
    private final RequestGate gate;
    private final SessionManager sessions;
    private final InboundDuty[] duties;
    private final PeerWatch peers;
    private final HandoffFrames handoffs;
    private final ClusterLoads loads;
    private final NanoClock clock;
    private final int maxMessageLength;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHandler onRaft = this::onRaft;
    private final MessageHandler onIngress = this::onIngress;

    private long nowNs;
    private volatile long malformed;
    private volatile long ringFull;

    /** Receives shard migration messages from peers. */
    @FunctionalInterface
    interface HandoffFrames {
        /** Discards all messages, for nodes that do not migrate shards. */
        HandoffFrames NONE = (templateId, message, offset, length, nowNs) -> true;

        /** See {@link io.grape.cluster.migration.HandoffDuty#onPeerFrame}. */
        boolean onPeerFrame(int templateId, DirectBuffer message, int offset, int length, long nowNs);
    }

    InboundAgent(
            NodeStreams transport,
            InboundRing ring,
            RequestGate gate,
            SessionManager sessions,
            List<InboundDuty> duties, PeerWatch peers, HandoffFrames handoffs, ClusterLoads loads,
            NanoClock clock,
            RequestScope scope) {
        this.transport = transport;
        this.ring = ring;
        this.gate = gate;
        this.sessions = sessions;
        this.duties = duties.toArray(InboundDuty[]::new);
        this.peers = peers;
        this.handoffs = handoffs;
        this.loads = loads;
        this.clock = clock;
        this.maxMessageLength = scope.limits().maxMessageLength();
    }

    @Override
    @HotPath
    public int doWork() {
        nowNs = clock.nanoTime();
        // Run the transport first, so that data it reads from the sockets is processed in this duty cycle. The
        // resulting messages are sent in the next.
        int work = transport.doSendWork();
        work += transport.pollRaft(onRaft, RAFT_LIMIT);
        work += transport.pollIngress(onIngress, INGRESS_LIMIT);
        for (InboundDuty duty : duties) {
            work += duty.doWork(nowNs);
        }
        return work + sessions.doWork(nowNs);
    }

    /**
     * A peer's placement command becomes a proposal to the metadata group, and is dropped unless this node is the
     * leader.
     */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private boolean onRaft(DirectBuffer message, int offset, int length, int aeronSessionId) {
        if (FrameCheck.check(message, offset, length) != ErrorCode.OK || length > ring.maxLength()) {
            malformed++;
            return true;
        }
        peers.heard(message, offset, nowNs);
        int templateId = header.wrap(message, offset).templateId();
        boolean taken = switch (templateId) {
            case PlacementCommandDecoder.TEMPLATE_ID ->
                ring.offerProposal(HostedGroups.METADATA, Ingress.NO_SESSION, 0, message, offset, length);
            case HandoffViewDecoder.TEMPLATE_ID, ImportChunkDecoder.TEMPLATE_ID ->
                handoffs.onPeerFrame(templateId, message, offset, length, nowNs);
            case ShardLoadsDecoder.TEMPLATE_ID -> {
                loads.heard(message, offset, nowNs);
                yield true;
            }
            default -> ring.offerRaft(message, offset, length);
        };
        if (!taken) {
            ringFull++;
        }
        return taken;
    }

    /**
     * Handles a validated shard or snapshot chunk from the bulk stream. Called on the pipeline thread.
     *
     * @return false if the chunk must be redelivered
     */
    @HotPath
    public boolean onChunk(DirectBuffer message, int offset, int length) {
        peers.heard(message, offset, nowNs);
        return header.wrap(message, offset).templateId() == ImportChunkDecoder.TEMPLATE_ID
                ? handoffs.onPeerFrame(ImportChunkDecoder.TEMPLATE_ID, message, offset, length, nowNs)
                : ring.offerRaft(message, offset, length);
    }

    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private boolean onIngress(DirectBuffer message, int offset, int length, int aeronSessionId) {
        ErrorCode code = FrameCheck.check(message, offset, length);
        if (code == ErrorCode.OK && length > maxMessageLength) {
            code = ErrorCode.MESSAGE_TOO_LARGE;
        }
        if (code == ErrorCode.OK) {
            gate.onFrame(message, offset, length, nowNs);
        } else {
            malformed++;
            gate.onBadFrame(message, offset, length, code);
        }
        return true;
    }

    /** Returns the number of frames rejected before decoding. Thread-safe. */
    public long malformed() {
        return malformed;
    }

    /** Returns the routing outcome counters for sharded requests. Thread-safe. */
    public Lookups lookups() {
        return gate.lookups();
    }

    /** Returns the number of client reads of points, collections and changes. Ingress thread only. */
    @HotPath
    public long reads() {
        return gate.reads();
    }

    /** Returns the number of frames received for unknown sessions. Thread-safe. */
    public long unknownSessions() {
        return gate.unknownSessions();
    }

    /** Returns how often a Raft frame was deferred because the ring was full. Thread-safe. */
    public long ringFull() {
        return ringFull;
    }

    @Override
    public void onClose() {
        sessions.close();
    }

    @Override
    public String roleName() {
        return "inbound";
    }
}
