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
 * Polls the node's subscriptions and feeds the pipeline. It does no other work than to check and to copy.
 *
 * <p>Raft frames go before clients' requests. A Raft frame that finds the ring full stays where it is, which holds its
 * sender back; a request is answered with back-pressure. Thread: its own, or the pipeline's.
 */
public final class InboundAgent implements Agent {
    /** Fragments in a turn; between machines a vector may be several. */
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

    /** Takes what other nodes say of hand-offs. */
    @FunctionalInterface
    interface HandoffFrames {
        /** A node that hands nothing over. */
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
        // What it reads from the sockets is polled, stepped and written in this turn, and what that sends leaves with
        // the next.
        int work = transport.doSendWork();
        work += transport.pollRaft(onRaft, RAFT_LIMIT);
        work += transport.pollIngress(onIngress, INGRESS_LIMIT);
        for (InboundDuty duty : duties) {
            work += duty.doWork(nowNs);
        }
        return work + sessions.doWork(nowNs);
    }

    /** What a peer says of its replicas is a command of group 0, in which a node proposes it that leads; another one drops it. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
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
     * Takes a checked chunk of a shard or of a snapshot, which came on the bulk stream. The pipeline's thread.
     *
     * @return false to have it offered again
     */
    @HotPath
    public boolean onChunk(DirectBuffer message, int offset, int length) {
        peers.heard(message, offset, nowNs);
        return header.wrap(message, offset).templateId() == ImportChunkDecoder.TEMPLATE_ID
                ? handoffs.onPeerFrame(ImportChunkDecoder.TEMPLATE_ID, message, offset, length, nowNs)
                : ring.offerRaft(message, offset, length);
    }

    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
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

    /** Returns frames that were refused before anything decoded them. Any thread. */
    public long malformed() {
        return malformed;
    }

    /** Returns how requests for points found their way. Any thread. */
    public Lookups lookups() {
        return gate.lookups();
    }

    /** Returns how often clients have asked to read points, collections or changes here. This agent's thread. */
    @HotPath
    public long reads() {
        return gate.reads();
    }

    /** Returns frames of sessions that are not open here. Any thread. */
    public long unknownSessions() {
        return gate.unknownSessions();
    }

    /** Returns how often a Raft frame found the ring full and was left for the next poll. Any thread. */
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
