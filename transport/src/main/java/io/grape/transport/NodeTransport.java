package io.grape.transport;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.transport.auth.ClusterSecret;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdle;
import io.grape.transport.fault.LinkFaults;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns a node's Aeron resources: the media driver and the ingress, egress, Raft and bulk streams.
 *
 * <p>Only the inbound agent may poll. A single sending thread sends to peers, adds and removes them, and calls
 * {@link #doSendWork}. Any thread may open and use an egress publisher. The transport may be closed from any thread
 * once the others have stopped.
 */
public final class NodeTransport implements NodeStreams, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTransport.class);

    /** Three term buffers for ingress and three for egress. */
    private static final long TERMS_OF_A_CLIENT = 6;

    private final TransportConfig config;
    private final DriverHandle driver;
    private final Aeron aeron;
    private final NanoClock clock;
    private final List<MessageAdapter> ingress;
    private final MessageAdapter raft;
    private final MessageAdapter bulk;
    private final Int2ObjectHashMap<PeerPublisher> raftPublishers = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<PeerPublisher> bulkPublishers = new Int2ObjectHashMap<>();
    private final OutcomeCounters egressCounters = new OutcomeCounters();
    private final ClientRoom clientRoom;
    private final LinkFaults faults;
    private final @Nullable DelayLine delayLine;
    private @Nullable GuardedStreams guarded;

    private NodeTransport(
            TransportConfig config,
            DriverHandle driver,
            NanoClock clock,
            List<MessageAdapter> ingress,
            MessageAdapter raft,
            MessageAdapter bulk) {
        this.config = config;
        this.driver = driver;
        this.clock = clock;
        this.aeron = driver.aeron();
        this.ingress = List.copyOf(ingress);
        this.raft = raft;
        this.bulk = bulk;
        this.faults = config.faults();
        this.clientRoom = new ClientRoom(
                driver.directory().toFile()::getUsableSpace, TERMS_OF_A_CLIENT * config.egressTermLength());
        this.delayLine = faults.equals(LinkFaults.NONE) ? null : new DelayLine(this::offerToPeer);
    }

    /**
     * Starts or connects to the media driver and opens the node's streams. The caller must close the transport.
     *
     * @throws GrapeException with {@code PORT_IN_USE} if an endpoint cannot be bound, or
     *     {@code INVALID_CONFIGURATION} if a host cannot be resolved
     * @throws FaultException with {@code IO_FAILURE} if the media driver is unavailable
     */
    public static NodeTransport open(TransportConfig config) {
        return open(config, System::nanoTime);
    }

    /**
     * Like {@link #open(TransportConfig)}, with an explicit clock.
     *
     * @param clock monotonic clock for publication retries and injected delays
     */
    public static NodeTransport open(TransportConfig config, NanoClock clock) {
        Set<String> endpoints =
                new LinkedHashSet<>(List.of(config.endpoint(), config.raftEndpoint(), config.bulkEndpoint()));
        if (!config.driver().external()) {
            // Not checked with an external driver, which may still hold the port for this node's previous process.
            endpoints.forEach(FreePorts::require);
        }
        DriverHandle driver = DriverHandle.forNode(config.driver(), config.nodeId(), config.endpoint());
        try {
            return subscribeAll(config, driver, clock);
        } catch (RuntimeException failed) {
            CloseHelper.quietClose(driver);
            throw failed;
        }
    }

    private static NodeTransport subscribeAll(TransportConfig config, DriverHandle driver, NanoClock clock) {
        Aeron aeron = driver.aeron();
        int maxRequest = config.maxMessageLength();
        int maxPeerMessage = config.peerTermLength() / 8;
        List<MessageAdapter> ingress = new ArrayList<>();
        ingress.add(subscribe(aeron, Channels.listen(config.endpoint()), StreamId.INGRESS, maxRequest));
        if (config.ipcIngress()) {
            ingress.add(subscribe(aeron, Channels.IPC, StreamId.INGRESS, maxRequest));
        }
        MessageAdapter raft = subscribe(aeron, Channels.listen(config.raftEndpoint()), StreamId.RAFT, maxPeerMessage);
        MessageAdapter bulk = subscribe(aeron, Channels.listen(config.bulkEndpoint()), StreamId.BULK, maxPeerMessage);
        NodeTransport transport = new NodeTransport(config, driver, clock, ingress, raft, bulk);
        config.peers().forEach(transport::addPeer);
        return transport;
    }

    private static MessageAdapter subscribe(Aeron aeron, String channel, int streamId, int maxMessageLength) {
        try {
            Subscription subscription = aeron.addSubscription(channel, streamId);
            return new MessageAdapter(subscription, maxMessageLength);
        } catch (AeronException refused) {
            String text = String.valueOf(refused.getMessage());
            if (text.contains("in use") || text.contains("BindException") || text.contains("assign requested")) {
                throw FreePorts.inUse(channel.substring(channel.indexOf('=') + 1), refused);
            }
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "cannot subscribe to stream " + streamId + " on " + channel + ": " + text,
                    refused);
        }
    }

    @Override
    @HotPath
    public int pollIngress(MessageHandler handler, int limit) {
        int work = 0;
        for (int i = 0; i < ingress.size(); i++) {
            work += ingress.get(i).poll(handler, limit);
        }
        return work;
    }

    @Override
    @HotPath
    public int pollRaft(MessageHandler handler, int limit) {
        return raft.poll(guarded == null ? handler : guarded.raft(handler), limit);
    }

    /**
     * Requires peers to authenticate before their messages are delivered. Must be called before the first poll.
     * Polling and sending must then use the same thread.
     *
     * @param secret the cluster's shared secret
     * @param random cryptographically secure source of challenge nonces
     */
    public void guardPeers(ClusterSecret secret, RandomGenerator random) {
        GuardedStreams made = new GuardedStreams(config.nodeId(), secret, this, clock, random);
        raft.onDeparture(sessionId -> made.forget(StreamId.RAFT, sessionId));
        bulk.onDeparture(sessionId -> made.forget(StreamId.BULK, sessionId));
        guarded = made;
    }

    /** Returns the node ids of all registered peers. */
    int[] peers() {
        return raftPublishers.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    /** Returns the publisher for a peer and stream, or null if the peer is unknown. */
    @Nullable
    PeerPublisher publisher(int node, int streamId) {
        return (streamId == StreamId.RAFT ? raftPublishers : bulkPublishers).get(node);
    }

    /** Returns the number of peer messages dropped as unauthenticated. Thread-safe. */
    public long unauthenticatedPeerFrames() {
        GuardedStreams current = guarded;
        return current == null ? 0 : current.guard().droppedFrames();
    }

    /** Returns the number of rejected authentication proofs. Thread-safe. */
    public long refusedPeerProofs() {
        GuardedStreams current = guarded;
        return current == null ? 0 : current.guard().refusedProofs();
    }

    /**
     * Polls for bulk messages from peers.
     *
     * @param handler receives reassembled messages
     * @param limit maximum number of fragments to read
     * @return the number of fragments read
     */
    @HotPath
    public int pollBulk(MessageHandler handler, int limit) {
        return bulk.poll(guarded == null ? handler : guarded.bulk(handler), limit);
    }

    /**
     * Sets the listener invoked on the polling thread when a client's ingress image becomes unavailable. Must be
     * called before the first poll.
     *
     * @param listener receives the image's Aeron session id
     */
    public void onClientDeparture(IntConsumer listener) {
        ingress.forEach(adapter -> adapter.onDeparture(listener));
    }

    /**
     * Offers a Raft message to a peer.
     *
     * @param peerNodeId destination node id
     * @param buffer buffer containing the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     * @return the outcome of the offer, or {@code CLOSED} if the peer is unknown
     */
    @HotPath
    public SendOutcome sendToPeer(int peerNodeId, DirectBuffer buffer, int offset, int length) {
        if (delayLine != null) {
            return delayLine.send(faults, peerNodeId, buffer, offset, length, clock.nanoTime());
        }
        return offerToPeer(peerNodeId, buffer, offset, length);
    }

    @HotPath
    private SendOutcome offerToPeer(int peerNodeId, DirectBuffer buffer, int offset, int length) {
        PeerPublisher publisher = raftPublishers.get(peerNodeId);
        return publisher == null ? SendOutcome.CLOSED : publisher.offer(buffer, offset, length);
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
        PeerPublisher publisher = bulkPublishers.get(peerNodeId);
        return publisher == null ? SendOutcome.CLOSED : publisher.offer(buffer, offset, length);
    }

    /**
     * Runs the media driver if it is in invoker mode, then sends any delayed messages and authentication messages
     * that are due.
     *
     * @return the work count
     * @throws FaultException with severity {@code FAIL_NODE} if the connection to the media driver is lost
     */
    @Override
    public int doSendWork() {
        if (aeron.isClosed()) {
            throw driverLost();
        }
        int work = driver.doWork() + (delayLine == null ? 0 : delayLine.release(clock.nanoTime()));
        return guarded == null ? work : work + guarded.guard().doWork();
    }

    private FaultException driverLost() {
        String cause = config.driver().external()
                ? "The external driver stopped or timed out. Check the driver, then restart the node."
                : "The process was paused for more than ten minutes, " + "or the driver failed (see earlier log entries). Restart the node.";
        return new FaultException(
                FaultException.Severity.FAIL_NODE,
                ErrorCode.IO_FAILURE,
                "lost connection to the media driver in " + driver.directory() + ". " + cause,
                null);
    }

    /** Registers a peer, replacing any existing publishers for its node id. */
    public void addPeer(Peer peer) {
        removePeer(peer.nodeId());
        String raftChannel = Channels.send(peer.raftEndpoint(), config.peerTermLength());
        String bulkChannel = Channels.send(peer.bulkEndpoint(), config.peerTermLength());
        raftPublishers.put(peer.nodeId(), new PeerPublisher(driver, attempt -> raftChannel, StreamId.RAFT, clock));
        bulkPublishers.put(peer.nodeId(), new PeerPublisher(driver, attempt -> bulkChannel, StreamId.BULK, clock));
    }

    /** Removes a peer and closes its publishers. */
    public void removePeer(int peerNodeId) {
        CloseHelper.closeAll(raftPublishers.remove(peerNodeId), bulkPublishers.remove(peerNodeId));
    }

    /**
     * Opens a response stream to a client without blocking.
     *
     * @param channel untrusted response channel requested by the client; validated here
     * @param streamId response stream id requested by the client
     * @return a publisher whose offers return {@code NOT_CONNECTED} until the publication is connected
     * @throws GrapeException with {@code MALFORMED_MESSAGE} if the channel or stream id is invalid, or
     *     {@code MEMORY_LIMIT} if there is no memory for another client
     */
    @Override
    public EgressPublisher openEgress(String channel, int streamId) {
        String checked = Channels.response(channel, config.egressTermLength(), config.ipcIngress());
        if (streamId <= 0) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE, "response stream id must be positive, but was " + streamId);
        }
        clientRoom.take();
        return new EgressPublisher(
                aeron, aeron.asyncAddPublication(checked, streamId), egressCounters, clientRoom::giveBack);
    }

    /** Returns the number of ICMP port unreachable errors for a peer's Raft endpoint, or -1 if the peer is unknown. */
    @HotPath
    public long refusals(int peerNodeId) {
        PeerPublisher publisher = raftPublishers.get(peerNodeId);
        return publisher == null ? -1 : publisher.refusals();
    }

    /** Returns the number of bytes queued but not yet sent on a peer's Raft stream. Sending thread only. */
    @HotPath
    public long backlogBytes(int peerNodeId) {
        PeerPublisher publisher = raftPublishers.get(peerNodeId);
        return publisher == null ? 0 : publisher.backlogBytes();
    }

    /** Returns the offer counters for a peer's Raft stream, or null if the peer is unknown. */
    public @Nullable OutcomeCounters peerCounters(int peerNodeId) {
        PeerPublisher publisher = raftPublishers.get(peerNodeId);
        return publisher == null ? null : publisher.counters();
    }

    /** Returns the offer counters shared by all egress publishers. Thread-safe. */
    public OutcomeCounters egressCounters() {
        return egressCounters;
    }

    /** Returns the number of requests dropped for exceeding the maximum length. Thread-safe. */
    public long oversizedRequests() {
        long sum = 0;
        for (MessageAdapter adapter : ingress) {
            sum += adapter.oversizedMessages();
        }
        return sum;
    }

    /** IPC requests and messages delayed by fault injection do not wake the polling thread. */
    private boolean hasUnseenWork() {
        return delayLine != null || (ingress.size() > 1 && ingress.get(1).senderCount() > 0);
    }

    /**
     * Returns the polling thread's idle strategy. With an embedded driver, the poller and the driver wake each other.
     */
    public WakeableIdle pollerIdle(IdleMode mode) {
        WakeableIdle poller = driver.pollerIdle(mode);
        poller.unseenWork(this::hasUnseenWork);
        return poller;
    }

    /** Returns the driver thread's idle strategy, so that other threads can wake the driver after an offer. */
    public WakeableIdle driverIdle() {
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
        List<AutoCloseable> all = new ArrayList<>();
        all.addAll(raftPublishers.values());
        all.addAll(bulkPublishers.values());
        all.addAll(ingress);
        all.add(raft);
        all.add(bulk);
        all.add(driver);
        CloseHelper.closeAll(all);
    }
}
