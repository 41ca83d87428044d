package io.grape.server.ingress;

import io.grape.cluster.PeriodicTask;
import io.grape.cluster.migration.MigrationDriver;
import io.grape.cluster.monitor.ClusterLoads;
import io.grape.cluster.monitor.ClusterMonitor;
import io.grape.cluster.monitor.LinkMonitor;
import io.grape.cluster.monitor.PeerHealthMonitor;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.AutomaticIndexReportDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HealthReportDecoder;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.LinkReportDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MigrationReportDecoder;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.RegisterNodeDecoder;
import io.grape.codecs.sbe.RemoveDroppedDecoder;
import io.grape.codecs.sbe.ReplicaHealthDecoder;
import io.grape.codecs.sbe.ShardLoadsDecoder;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.InboundRouter;
import io.grape.server.metrics.IngressCounter;
import io.grape.server.session.SessionManager;
import io.grape.store.group.HostedGroups;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeStreams;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Polls the node's subscriptions, validates frames and copies them into the pipelines' rings. Also drives
 * periodic tasks and client sessions.
 *
 * <p>Raft frames are polled before client requests. When the ring is full, a Raft frame is left in its stream, which
 * applies backpressure to the sender, and a client request is rejected with {@code BACK_PRESSURE}.
 *
 * <p>Runs on the ingress thread, which also runs the metadata group's pipeline.
 */
public final class InboundAgent implements Agent {
    /** Maximum fragments per duty cycle. Over a network, one vector may span several fragments. */
    private static final int RAFT_FRAGMENT_LIMIT = 512;

    private static final int INGRESS_FRAGMENT_LIMIT = 256;

    private final NodeStreams transport;
    private final InboundRouter rings;
    private final RequestDispatcher dispatcher;
    private final SessionManager sessions;
    private final PeriodicTask[] tasks;
    private final PeerHealthMonitor peers;
    private final LinkMonitor links;
    private final MigrationDriver migrations;
    private final ClusterLoads loads;
    private final Counters<IngressCounter> counters;
    private final NanoClock clock;
    private final int maxMessageLength;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHandler onRaft = this::onRaft;
    private final MessageHandler onIngress = this::onIngress;

    private final Int2ObjectHashMap<ObjIntConsumer<DirectBuffer>> reportHandlers = new Int2ObjectHashMap<>();

    private long nowNs;

    InboundAgent(
            Ingress ingress,
            RequestDispatcher dispatcher,
            List<PeriodicTask> tasks,
            ClusterMonitor monitors,
            LinkMonitor links,
            MigrationDriver migrations) {
        this.transport = ingress.transport();
        this.rings = ingress.rings();
        this.dispatcher = dispatcher;
        this.sessions = ingress.sessions();
        this.tasks = tasks.toArray(PeriodicTask[]::new);
        this.peers = monitors.peers();
        this.links = links;
        this.migrations = migrations;
        this.loads = monitors.loads();
        this.counters = sessions.requestMetrics().ingress();
        this.clock = ingress.resources().clock();
        this.maxMessageLength = ingress.limits().maxMessageLength();
    }

    @Override
    @HotPath
    public int doWork() {
        nowNs = clock.nanoTime();
        // Run the transport first, so that data it reads from the sockets is processed in this duty cycle. The
        // resulting messages are sent in the next.
        int work = transport.doSendWork();
        work += transport.pollRaft(onRaft, RAFT_FRAGMENT_LIMIT);
        work += transport.pollIngress(onIngress, INGRESS_FRAGMENT_LIMIT);
        work += dispatcher.pollAdmission();
        for (PeriodicTask task : tasks) {
            work += task.doWork(nowNs);
        }
        dispatcher.expireFragments(nowNs);
        return work + sessions.doWork(nowNs);
    }

    /**
     * A peer's metadata command becomes a proposal to the metadata group, and is dropped unless this node is the
     * leader and knows all of its fields.
     */
    @HotPath
    private boolean onRaft(DirectBuffer message, int offset, int length, int aeronSessionId) {
        if (FrameValidator.validate(message, offset, length) != ErrorCode.OK
                || length > rings.maxLength()
                || header.wrap(message, offset).version() < FrameValidator.MIN_PEER_VERSION) {
            counters.incrementRelease(IngressCounter.MALFORMED_FRAMES);
            return true;
        }
        int templateId = header.templateId();
        links.onContact(peers.onFrame(message, offset, nowNs), templateId == AppendEntriesDecoder.TEMPLATE_ID);
        boolean accepted = switch (templateId) {
            case PlacementCommandDecoder.TEMPLATE_ID,
                    RegisterNodeDecoder.TEMPLATE_ID,
                    RemoveDroppedDecoder.TEMPLATE_ID ->
                FrameValidator.hasUnknownFields(message, offset, length)
                        || rings.of(HostedGroups.METADATA)
                                .offerProposal(HostedGroups.METADATA, Ingress.NO_SESSION, 0, message, offset, length);
            case MigrationReportDecoder.TEMPLATE_ID, ImportChunkDecoder.TEMPLATE_ID ->
                migrations.onPeerFrame(templateId, message, offset, length, nowNs);
            case ReplicaHealthDecoder.TEMPLATE_ID,
                    HealthReportDecoder.TEMPLATE_ID,
                    AutomaticIndexReportDecoder.TEMPLATE_ID -> {
                ObjIntConsumer<DirectBuffer> handler = reportHandlers.get(templateId);
                if (handler != null) {
                    handler.accept(message, offset);
                }
                yield true;
            }
            case LinkReportDecoder.TEMPLATE_ID -> {
                links.onReport(message, offset, nowNs);
                yield true;
            }
            case ShardLoadsDecoder.TEMPLATE_ID -> {
                loads.onReport(message, offset, nowNs);
                yield true;
            }
            default -> rings.offerRaft(message, offset, length, nowNs);
        };
        counters.incrementRelease(accepted ? IngressCounter.PEER_MESSAGES : IngressCounter.RING_FULL);
        return accepted;
    }

    /**
     * Handles a validated shard or snapshot chunk from the bulk stream. Called on the ingress thread.
     *
     * @return false if the chunk must be redelivered
     */
    @HotPath
    public boolean onChunk(DirectBuffer message, int offset, int length) {
        peers.onFrame(message, offset, nowNs);
        return header.wrap(message, offset).templateId() == ImportChunkDecoder.TEMPLATE_ID
                ? migrations.onPeerFrame(ImportChunkDecoder.TEMPLATE_ID, message, offset, length, nowNs)
                : rings.offerRaft(message, offset, length, nowNs);
    }

    @HotPath
    private boolean onIngress(DirectBuffer message, int offset, int length, int aeronSessionId) {
        ErrorCode code = FrameValidator.validate(message, offset, length);
        if (code == ErrorCode.OK && length > maxMessageLength) {
            code = ErrorCode.MESSAGE_TOO_LARGE;
        }
        if (code == ErrorCode.OK) {
            dispatcher.onFrame(message, offset, length, nowNs);
        } else {
            counters.incrementRelease(IngressCounter.MALFORMED_FRAMES);
            dispatcher.onInvalidFrame(message, offset, length, maxMessageLength, code, nowNs);
        }
        return true;
    }

    /**
     * Sets the receiver of {@code ReplicaHealth}, {@code HealthReport} or {@code AutomaticIndexReport} frames and their
     * offsets. Call before the agent starts.
     */
    public void setReportHandler(int templateId, ObjIntConsumer<DirectBuffer> handler) {
        reportHandlers.put(templateId, handler);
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
