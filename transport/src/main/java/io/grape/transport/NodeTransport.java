package io.grape.transport;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.HealthReportDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeHeartbeatDecoder;
import io.grape.codecs.sbe.NodeHeartbeatReplyDecoder;
import io.grape.codecs.sbe.ReadIndexRequestDecoder;
import io.grape.codecs.sbe.ReadIndexResponseDecoder;
import io.grape.codecs.sbe.TimeoutNowDecoder;
import io.grape.codecs.sbe.VoteReplyDecoder;
import io.grape.codecs.sbe.VoteRequestDecoder;
import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.Refusal;
import io.grape.transport.driver.StreamGate;
import io.grape.transport.driver.WakeableIdleStrategy;
import io.grape.transport.tls.TlsContext;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayUtil;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns a node's Aeron resources: the media driver and the ingress, egress, Raft, control and bulk streams.
 *
 * <p>One thread polls, adds and removes peers, and calls {@link #doSendWork}. Any thread may send to peers and clients,
 * and must then wake both that thread and the driver. The transport may be closed from any thread
 * once the others have stopped.
 */
public final class NodeTransport implements NodeStreams, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTransport.class);

    private static final int HANDSHAKE_FRAGMENT_LIMIT = 16;

    /** Allows control messages of 32 KiB. */
    private static final int CONTROL_TERM_LENGTH = 256 << 10;

    /** The outgoing streams to one peer. */
    private record PeerStreams(int nodeId, PeerPublisher raft, PeerPublisher control, PeerPublisher bulk) {}

    private final TransportConfig config;
    private final DriverHandle driver;
    private final Aeron aeron;
    private final NanoClock clock;
    private final @Nullable TlsContext tls;
    private final List<StreamListener> ingress = new ArrayList<>();
    private final StreamListener raft;
    private final StreamListener control;
    private final StreamListener bulk;
    private final @Nullable LinkFaults faults;
    private final LinkFaults.Link link = this::offerToPeer;
    private final ClusterCheck raftCheck;
    private final ClusterCheck controlCheck;
    private final ClusterCheck bulkCheck;
    private final PeerAssemblers raftAssemblers = new PeerAssemblers();
    private final ReplyBudget replyBudget = new ReplyBudget();

    /** Replaced on each change, because the sending threads read it. */
    private volatile PeerStreams[] peers = {};

    private int polledIngress;
    private boolean hasQueuedRaftMessages;
    private @Nullable ClusterFilter clusterFilter;

    private NodeTransport(
            TransportConfig config,
            DriverHandle driver,
            NanoClock clock,
            @Nullable TlsContext tls,
            StreamListener raft,
            StreamListener control,
            StreamListener bulk) {
        this.config = config;
        this.driver = driver;
        this.clock = clock;
        this.aeron = driver.aeron();
        this.tls = tls;
        this.raft = raft;
        this.control = control;
        this.bulk = bulk;
        this.raftCheck = new ClusterCheck(raft);
        this.controlCheck = new ClusterCheck(control);
        this.bulkCheck = new ClusterCheck(bulk);
        raft.onDisconnect(raftAssemblers::remove);
        this.faults = config.faults().equals(LinkFaults.NONE) ? null : config.faults();
    }

    /**
     * Starts or connects to the media driver and opens the node's streams. The caller must close the transport.
     *
     * @param clock monotonic clock for publication retries and injected delays
     * @throws GrapeException with {@code PORT_IN_USE} if an endpoint cannot be bound, or
     *     {@code INVALID_CONFIGURATION} if a host cannot be resolved or a TLS file is unusable
     * @throws FaultException with {@code IO_FAILURE} if the media driver is unavailable
     */
    public static NodeTransport open(TransportConfig config, NanoClock clock) {
        TlsContext tls = config.tls() == null ? null : TlsContext.load(config.tls(), clock);
        if (!config.driver().external()) {
            // Not checked with an external driver, which may still hold the port for this node's previous process.
            FreePorts.checkAvailable(config.endpoint());
        }
        DriverHandle driver = DriverHandle.forNode(config.driver(), config.nodeId(), config.endpoint());
        try {
            return listen(config, driver, clock, tls);
        } catch (RuntimeException e) {
            CloseHelper.quietClose(driver);
            throw e;
        }
    }

    private static NodeTransport listen(
            TransportConfig config, DriverHandle driver, NanoClock clock, @Nullable TlsContext tls) {
        String endpoint = config.endpoint();
        SenderPolicy senders = config.senders();
        StreamGate gate = driver.ports().gate();
        gate.checkSources(senders.clients(), senders.peers());
        switch (senders.plainTextPeers()) {
            case ALWAYS -> {}
            case ONCE_JOINED -> gate.holdPeers(true);
            case NEVER ->
                IntStream.of(StreamId.RAFT, StreamId.BULK, StreamId.CONTROL)
                        .forEach(streamId -> gate.refuse(streamId, Refusal.TLS_REQUIRED));
        }
        int peerTerm = config.lengths().peerTerm();
        StreamListener raft =
                listen(driver, new StreamSpec(endpoint, StreamId.RAFT, peerTerm, tls), peerTerm / 8, clock);
        StreamListener bulk =
                listen(driver, new StreamSpec(endpoint, StreamId.BULK, peerTerm, tls), peerTerm / 8, clock);
        var controlSpec = new StreamSpec(endpoint, StreamId.CONTROL, CONTROL_TERM_LENGTH, tls);
        StreamListener control = listen(driver, controlSpec, CONTROL_TERM_LENGTH / 8, clock);
        NodeTransport transport = new NodeTransport(config, driver, clock, tls, raft, control, bulk);
        openResponseChannel(driver, endpoint);
        var udp = new StreamSpec(endpoint, StreamId.INGRESS, config.lengths().clientTerm(), tls);
        transport.ingress.add(listen(driver, udp, config.lengths().maxMessage(), clock));
        var ipc =
                new StreamSpec(Channels.IPC, StreamId.INGRESS, config.lengths().clientTerm(), null);
        transport.ingress.add(listen(driver, ipc, config.lengths().maxMessage(), clock));
        return transport;
    }

    private static StreamListener listen(DriverHandle driver, StreamSpec spec, int maxMessageLength, NanoClock clock) {
        if (spec.isIpc()) {
            return new StreamListener(
                    driver,
                    spec,
                    null,
                    subscribe(driver.aeron(), Channels.IPC, spec.streamId()),
                    maxMessageLength,
                    clock);
        }
        StreamGate gate = driver.ports().gate();
        gate.allow(
                spec.streamId(),
                new StreamGate.Rule(spec.termLength(), spec.isClient(), spec.isDuplex(), driver.space()));
        if (spec.tls() == null) {
            gate.refuse(spec.baseId() + StreamId.TLS_OFFSET, Refusal.TLS_DISABLED);
        } else {
            gate.refuse(spec.baseId(), Refusal.TLS_REQUIRED);
        }
        Subscription subscription =
                subscribe(driver.aeron(), Channels.subscriptionUri(spec.endpoint()), spec.streamId());
        return new StreamListener(
                driver, spec, Channels.resolve(spec.endpoint()), subscription, maxMessageLength, clock);
    }

    /** Keeps the channel open between clients, and detects an external driver that cannot share the port. */
    private static void openResponseChannel(DriverHandle driver, String endpoint) {
        try {
            driver.aeron()
                    .addPublication(
                            Channels.responseUri(endpoint)
                                    + "|term-length=64k|mtu=" + Channels.DEFAULT_MTU_LENGTH
                                    + "|response-correlation-id=prototype|session-id="
                                    + new SecureRandom().nextInt(),
                            StreamId.EGRESS);
        } catch (AeronException e) {
            throw FaultException.io(
                    "cannot open the response channel on " + endpoint + ": " + e.getMessage()
                            + ". An external media driver must be started with: grape driver",
                    e);
        }
    }

    private static Subscription subscribe(Aeron aeron, String channel, int streamId) {
        try {
            return aeron.addSubscription(channel, streamId);
        } catch (AeronException e) {
            String errorMessage = String.valueOf(e.getMessage());
            if (errorMessage.contains("in use")
                    || errorMessage.contains("BindException")
                    || errorMessage.contains("assign requested")) {
                throw FreePorts.portInUse(channel.substring(channel.indexOf('=') + 1), e);
            }
            throw FaultException.io(
                    "cannot subscribe to stream " + streamId + " on " + channel + ": " + errorMessage, e);
        }
    }

    @Override
    @HotPath
    public int pollIngress(MessageHandler handler, int fragmentLimit) {
        int workCount = 0;
        for (int i = 0; i < ingress.size(); i++) {
            polledIngress = i;
            workCount += ingress.get(i).poll(handler, fragmentLimit);
        }
        return workCount;
    }

    @Override
    @HotPath
    public int pollRaft(MessageHandler handler, int fragmentLimit) {
        // Appends come first, so that a heartbeat finds the entries whose commit it announces.
        return raft.poll(raftCheck.wrap(raftAssemblers.wrap(handler)), fragmentLimit)
                + control.poll(controlCheck.wrap(handler), fragmentLimit);
    }

    /** Sets the filter for the streams between nodes. Must be called before the first poll or send. */
    public void setClusterFilter(ClusterFilter filter) {
        clusterFilter = filter;
    }

    /** Returns the publisher for a peer and stream, or null if the peer is unknown. */
    @HotPath
    private @Nullable PeerPublisher publisher(int peerNodeId, int streamId) {
        for (PeerStreams peer : peers) {
            if (peer.nodeId() == peerNodeId) {
                return switch (streamId) {
                    case StreamId.RAFT -> peer.raft();
                    case StreamId.CONTROL -> peer.control();
                    default -> peer.bulk();
                };
            }
        }
        return null;
    }

    /** Returns the number of attempts to open a stream that were refused. Thread-safe. */
    public long refusedStreams() {
        return driver.ports().gate().refusedSetups();
    }

    /** Returns the number of incoming connections that ended with a TLS error. Thread-safe. */
    public long tlsFailures() {
        return ingress.getFirst().tlsFailures() + raft.tlsFailures() + control.tlsFailures() + bulk.tlsFailures();
    }

    /**
     * Polls for bulk messages from peers.
     *
     * @param handler receives reassembled messages
     * @param fragmentLimit maximum number of fragments to read
     * @return the number of fragments read
     */
    @HotPath
    public int pollBulk(MessageHandler handler, int fragmentLimit) {
        return bulk.poll(bulkCheck.wrap(handler), fragmentLimit);
    }

    /**
     * Offers a Raft message to a peer. Heartbeats and the other messages that must not wait behind appends use the control
     * stream whenever it accepts them, so they can overtake earlier messages.
     *
     * @param peerNodeId destination node id
     * @param buffer buffer containing the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     * @return the outcome of the offer, or {@code CLOSED} if the peer is unknown
     */
    @HotPath
    public SendOutcome sendToPeer(int peerNodeId, DirectBuffer buffer, int offset, int length) {
        if (faults != null) {
            return faults.send(link, peerNodeId, buffer, offset, length, clock.nanoTime());
        }
        return offerToPeer(peerNodeId, buffer, offset, length);
    }

    @HotPath
    private SendOutcome offerToPeer(int peerNodeId, DirectBuffer buffer, int offset, int length) {
        PeerPublisher direct = isControl(buffer, offset, length) ? publisher(peerNodeId, StreamId.CONTROL) : null;
        if (direct != null && direct.offer(buffer, offset, length) == SendOutcome.SENT) {
            return SendOutcome.SENT;
        }
        PeerPublisher publisher = publisher(peerNodeId, StreamId.RAFT);
        return publisher == null ? SendOutcome.CLOSED : publisher.offer(buffer, offset, length);
    }

    @HotPath
    private static boolean isControl(DirectBuffer buffer, int offset, int length) {
        if (length < MessageHeaderDecoder.ENCODED_LENGTH || length > CONTROL_TERM_LENGTH / 8) {
            return false;
        }
        return switch (buffer.getChar(
                offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)) {
            case NodeHeartbeatDecoder.TEMPLATE_ID,
                    NodeHeartbeatReplyDecoder.TEMPLATE_ID,
                    AppendReplyDecoder.TEMPLATE_ID,
                    VoteRequestDecoder.TEMPLATE_ID,
                    VoteReplyDecoder.TEMPLATE_ID,
                    TimeoutNowDecoder.TEMPLATE_ID,
                    ReadIndexRequestDecoder.TEMPLATE_ID,
                    ReadIndexResponseDecoder.TEMPLATE_ID,
                    HealthReportDecoder.TEMPLATE_ID -> true;
            default -> false;
        };
    }

    @HotPath
    private int maintainPeers() {
        int workCount = 0;
        hasQueuedRaftMessages = false;
        for (PeerStreams peer : peers) {
            workCount += maintain(peer.control()) + maintain(peer.raft()) + maintain(peer.bulk());
            hasQueuedRaftMessages |= peer.raft().hasQueuedMessages();
        }
        return workCount;
    }

    @HotPath
    private static int maintain(PeerPublisher publisher) {
        return publisher.poll(MessageHandler.DISCARD, HANDSHAKE_FRAGMENT_LIMIT) + publisher.doSendWork();
    }

    /**
     * Offers a bulk message to a peer.
     *
     * @param peerNodeId destination node id
     * @param buffer buffer containing the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     * @return the outcome of the offer, or {@code CLOSED} if the peer is unknown
     */
    public SendOutcome sendBulkToPeer(int peerNodeId, DirectBuffer buffer, int offset, int length) {
        if (length > config.lengths().peerTerm() / 8) {
            // Bulk senders choose their own chunk size, so this stream is not fragmented.
            return SendOutcome.TOO_LONG;
        }
        PeerPublisher publisher = publisher(peerNodeId, StreamId.BULK);
        return publisher == null ? SendOutcome.CLOSED : publisher.offer(buffer, offset, length);
    }

    /**
     * Maintains the connections to peers, encrypts and sends what is pending, and runs the media driver if it is in
     * invoker mode.
     *
     * @return the work count
     * @throws FaultException with severity {@code FAIL_NODE} if the connection to the media driver is lost
     */
    @Override
    public int doSendWork() {
        if (aeron.isClosed()) {
            throw driverLost();
        }
        int workCount = maintainPeers() + ingress.getFirst().flush() + raft.flush() + control.flush() + bulk.flush();
        return workCount + driver.doWork() + (faults == null ? 0 : faults.sendDue(link, clock.nanoTime()));
    }

    private FaultException driverLost() {
        String cause = config.driver().external()
                ? "The external driver stopped or timed out. Check the driver, then restart the node."
                : "The driver failed (see earlier log entries). Restart the node.";
        return FaultException.io("lost connection to the media driver in " + driver.directory() + ". " + cause, null);
    }

    /** Registers a peer, replacing any existing publishers for its node id. */
    public void addPeer(Peer peer) {
        removePeer(peer.nodeId());
        var added = new PeerStreams(
                peer.nodeId(),
                newPublisher(peer, StreamId.RAFT),
                newControlPublisher(peer),
                newPublisher(peer, StreamId.BULK));
        peers = ArrayUtil.add(peers, added);
        driver.ports().gate().holdPeers(false);
    }

    /** Opens the Raft stream to a registered peer without sending a message, which shows the peer that it is reachable. */
    public void connect(int peerNodeId) {
        PeerPublisher publisher = publisher(peerNodeId, StreamId.RAFT);
        if (publisher != null) {
            publisher.connect();
        }
    }

    /** Returns whether a peer has accepted a Raft stream from this node. */
    public boolean reachesAnyPeer() {
        return Arrays.stream(peers).anyMatch(peer -> peer.raft().isConnected());
    }

    /** Returns whether any node has opened a Raft or control stream to this one. Thread-safe. */
    @HotPath
    public boolean isReachedByPeer() {
        return raft.adapter().senderCount() + control.adapter().senderCount() > 0;
    }

    private PeerPublisher newPublisher(Peer peer, int streamId) {
        var spec = new StreamSpec(peer.endpoint(), streamId, config.lengths().peerTerm(), tls);
        return new PeerPublisher(driver, spec, this::clusterId, clock);
    }

    private PeerPublisher newControlPublisher(Peer peer) {
        var spec = new StreamSpec(peer.endpoint(), StreamId.CONTROL, CONTROL_TERM_LENGTH, tls);
        return new PeerPublisher(
                driver, spec, termLength -> Channels.controlUri(peer.endpoint(), termLength), this::clusterId, clock);
    }

    @HotPath
    private long clusterId() {
        return clusterFilter == null ? 0 : clusterFilter.clusterId();
    }

    /** Removes a peer and closes its publishers. */
    public void removePeer(int peerNodeId) {
        for (PeerStreams peer : peers) {
            if (peer.nodeId() == peerNodeId) {
                peers = ArrayUtil.remove(peers, peer);
                CloseHelper.closeAll(peer.raft(), peer.control(), peer.bulk());
            }
        }
    }

    @Override
    public ClientEgress openEgress(boolean isAuthenticated) {
        return ingress.get(polledIngress).openEgress(isAuthenticated, replyBudget);
    }

    /** Returns the number of ICMP port unreachable errors for a peer's Raft endpoint, or -1 if the peer is unknown. */
    @HotPath
    public long portUnreachableCount(int peerNodeId) {
        PeerPublisher publisher = publisher(peerNodeId, StreamId.RAFT);
        return publisher == null ? -1 : publisher.portUnreachableCount();
    }

    /** Returns the number of bytes queued but not yet sent on a peer's Raft stream. Thread-safe. */
    @HotPath
    public long backlogBytes(int peerNodeId) {
        PeerPublisher publisher = publisher(peerNodeId, StreamId.RAFT);
        return publisher == null ? 0 : publisher.backlogBytes();
    }

    /** Returns the number of requests dropped for exceeding the maximum length. Thread-safe. */
    public long oversizedRequests() {
        long sum = 0;
        for (StreamListener stream : ingress) {
            sum += stream.adapter().oversizedMessages();
        }
        return sum;
    }

    /** IPC requests from other processes, queued messages and delayed messages do not wake the polling thread. */
    private boolean requiresPolling() {
        return faults != null
                || hasQueuedRaftMessages
                || replyBudget.isInUse()
                || !ingress.getLast().areAllSendersLocal();
    }

    /**
     * Returns a test, for one thread, of whether the driver or the polling thread has received replies to send since
     * the previous test. Replies over IPC need neither, unless they are queued.
     */
    public BooleanSupplier newUnsentReplyCheck() {
        StreamListener udp = ingress.getFirst();
        MutableLong checked = new MutableLong();
        return () -> {
            long previous = checked.get();
            checked.set(udp.remoteReplies());
            return checked.get() != previous || replyBudget.isInUse();
        };
    }

    /** Returns whether any peer is registered. Thread-safe. */
    @HotPath
    public boolean hasPeers() {
        return peers.length > 0;
    }

    /**
     * Returns the polling thread's idle strategy. With an embedded driver, the poller and the driver wake each other.
     */
    public WakeableIdleStrategy pollerIdle(IdleMode mode) {
        WakeableIdleStrategy poller = driver.pollerIdle(mode);
        poller.requirePollingWhen(this::requiresPolling);
        return poller;
    }

    /** Returns the driver thread's idle strategy, so that other threads can wake the driver after an offer. */
    public WakeableIdleStrategy driverIdle() {
        return driver.idle();
    }

    /**
     * Asynchronously adds an Aeron counter, visible in {@code AeronStat} until this transport is closed.
     *
     * @param typeId counter type id, at least 1000
     * @param label counter label
     * @return a setter for the counter's value, for use by a single thread
     */
    public LongConsumer newCounter(int typeId, String label) {
        return new DriverCounter(aeron, aeron.asyncAddCounter(typeId, label));
    }

    /** Wakes the thread that takes over accepted messages: the polling thread with TLS, otherwise the driver. */
    @HotPath
    public void wakeSender() {
        if (tls == null) {
            driver.idle().wake();
        } else {
            driver.wakePoller();
        }
    }

    /** Returns the media driver's directory. */
    public Path aeronDirectory() {
        return driver.directory();
    }

    /** Returns whether the connection to the media driver is lost, which is unrecoverable. Thread-safe. */
    public boolean isFailed() {
        return aeron.isClosed();
    }

    /** Closes all streams, and the media driver if it is embedded. Idempotent. */
    @Override
    public void close() {
        LOG.debug("Closing transport: nodeId={} endpoint={}", config.nodeId(), config.endpoint());
        List<AutoCloseable> resources = new ArrayList<>();
        for (PeerStreams peer : peers) {
            resources.add(peer.raft());
            resources.add(peer.control());
            resources.add(peer.bulk());
        }
        resources.addAll(ingress);
        resources.add(raft);
        resources.add(control);
        resources.add(bulk);
        resources.add(driver);
        CloseHelper.closeAll(resources);
    }

    /** Forwards the messages of one stream that the cluster filter accepts, and consumes all others. */
    private final class ClusterCheck implements MessageHandler {
        private final StreamListener stream;
        private @Nullable MessageHandler next;

        ClusterCheck(StreamListener stream) {
            this.stream = stream;
        }

        @HotPath
        MessageHandler wrap(MessageHandler handler) {
            next = handler;
            return this;
        }

        @Override
        @HotPath
        public boolean onMessage(DirectBuffer message, int offset, int length, int sessionId) {
            ClusterFilter filter = clusterFilter;
            boolean isAccepted = filter == null || filter.accept(stream.senderClusterId(), message, offset, length);
            return !isAccepted || next == null || next.onMessage(message, offset, length, sessionId);
        }
    }
}
