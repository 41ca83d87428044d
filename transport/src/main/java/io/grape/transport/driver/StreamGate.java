package io.grape.transport.driver;

import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.ResponseSetupFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.grape.platform.HotPath;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which remote streams a node's media driver accepts, before it allocates anything for them.
 *
 * <p>It bounds the term length and the number and memory of unauthenticated streams. A source address may be forged,
 * so the driver also sends a stream at most three times the bytes that it received from it (as in RFC 9000, section
 * 8). Stream ids without a rule are not restricted.
 *
 * <p>Public methods are thread-safe. The others are called by the driver's receiver.
 */
public final class StreamGate {
    static final int MAX_PENDING = 128;
    static final int MAX_PENDING_PER_HOST = 64;

    /** Covers the time allowed for authentication, and the ten seconds for which Aeron keeps a silent image. */
    static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(25);

    private static final int AMPLIFICATION_LIMIT = 3;
    /** Checks of sources get one part in this many of the receiver's time, averaged over the period below. */
    private static final int CHECK_TIME_DIVISOR = 10;

    private static final long CHECK_PERIOD_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger(StreamGate.class);

    /**
     * The conditions for one stream id.
     *
     * @param maxTermLength maximum term length in bytes
     * @param isClient whether senders are clients, which get a response stream of the same term length
     * @param isDuplex whether the stream is half of a connection, and so cannot be joined in the middle
     * @param space the driver's buffer space
     */
    public record Rule(int maxTermLength, boolean isClient, boolean isDuplex, BufferSpace space) {}

    private static final class Sender {
        final InetSocketAddress address;
        final int termLength;
        final long bufferBytes;
        int nextTermId;
        int nextTermOffset;
        boolean isDuplex;
        long creditBytes;
        long expiryNs;
        boolean isAuthenticated;
        boolean isClosed;

        Sender(InetSocketAddress address, int termLength, long bufferBytes) {
            this.address = address;
            this.termLength = termLength;
            this.bufferBytes = bufferBytes;
        }
    }

    private final Int2ObjectHashMap<Rule> rules = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<Refusal> refusedStreamIds = new Int2ObjectHashMap<>();
    private final Long2ObjectHashMap<Sender> senders = new Long2ObjectHashMap<>();
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
    private final AtomicLong refusedSetups = new AtomicLong();
    private final boolean isInstalled;
    private long lastLogNs;
    private @Nullable Predicate<InetSocketAddress> clientSources;
    private @Nullable Predicate<InetSocketAddress> peerSources;
    private long checksPaidUntilNs = System.nanoTime();
    private volatile boolean arePeersHeld;

    /** @param isInstalled false with an external driver, for which all calls are ignored */
    StreamGate(boolean isInstalled) {
        this.isInstalled = isInstalled;
    }

    /** Sets the rule for a stream id, unless that is refused. Call before subscribing to it. */
    public void allow(int streamId, Rule rule) {
        submit(() -> {
            if (!refusedStreamIds.containsKey(streamId)) {
                rules.put(streamId, rule);
            }
        });
    }

    /** Answers every frame with the given stream id with a refusal. */
    public void refuse(int streamId, Refusal refusal) {
        submit(() -> refusedStreamIds.put(streamId, refusal));
    }

    /** Sets the checks of the source address of each new stream; null accepts all. Call before subscribing. */
    public void checkSources(
            @Nullable Predicate<InetSocketAddress> clients, @Nullable Predicate<InetSocketAddress> peers) {
        submit(() -> {
            clientSources = clients;
            peerSources = peers;
        });
    }

    /** Sets whether new streams of peers are left unanswered, so that their senders keep trying. */
    public void holdPeers(boolean isHeld) {
        arePeersHeld = isHeld;
    }

    /** Exempts a stream from the limits on unauthenticated streams. */
    public void onAuthenticated(int streamId, int sessionId) {
        update(streamId, sessionId, sender -> sender.isAuthenticated = true);
    }

    /** Refuses the further frames of a stream. It counts towards the limits until its image is gone. */
    public void close(int streamId, int sessionId) {
        update(streamId, sessionId, sender -> sender.isClosed = true);
    }

    /** Forgets a stream whose image is gone. */
    public void remove(int streamId, int sessionId) {
        submit(() -> senders.remove(Hashing.compoundKey(streamId, sessionId)));
    }

    /** Returns the number of refused setup frames. */
    public long refusedSetups() {
        return refusedSetups.get();
    }

    private void update(int streamId, int sessionId, Consumer<Sender> change) {
        submit(() -> Optional.ofNullable(senders.get(Hashing.compoundKey(streamId, sessionId)))
                .ifPresent(change));
    }

    private void submit(Runnable command) {
        if (isInstalled) {
            commands.add(command);
        }
    }

    @HotPath
    private @Nullable Sender find(int streamId, int sessionId) {
        for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
            command.run();
        }
        return senders.get(Hashing.compoundKey(streamId, sessionId));
    }

    /** Returns why a setup frame is refused, or null if the driver may create its image. */
    @Nullable
    Refusal onSetup(SetupFlyweight setup, InetSocketAddress source, long nowNs) {
        Sender sender = find(setup.streamId(), setup.sessionId());
        Rule rule = rules.get(setup.streamId());
        Refusal refusal;
        if (rule == null) {
            refusal = refusedStreamIds.get(setup.streamId());
        } else if (rule.isDuplex() && (setup.termOffset() != 0 || setup.activeTermId() != setup.initialTermId())) {
            refusal = Refusal.RESET;
        } else if (sender != null) {
            refusal = sender.termLength == setup.termLength() ? null : Refusal.TERM_LENGTH;
        } else {
            refusal = admit(rule, setup, source, nowNs);
        }
        if (refusal == null) {
            return onFrame(setup.streamId(), setup.sessionId(), SetupFlyweight.HEADER_LENGTH, nowNs);
        }
        if (refusal == Refusal.TERM_LENGTH && rule != null && setup.termLength() == rule.maxTermLength()) {
            // Routine: the client retries with short terms.
            return refusal;
        }
        if (refusedSetups.getAndIncrement() == 0 || nowNs - lastLogNs >= LOG_INTERVAL_NS) {
            lastLogNs = nowNs;
            LOG.warn(
                    "Stream refused: source={} streamId={} termLength={} reason=\"{}\" {}",
                    source,
                    setup.streamId(),
                    setup.termLength(),
                    refusal.description(),
                    rule == null ? "" : rule.space());
        }
        return refusal;
    }

    private @Nullable Refusal admit(Rule rule, SetupFlyweight setup, InetSocketAddress source, long nowNs) {
        int termLength = setup.termLength();
        if (termLength > rule.maxTermLength()
                || termLength < LogBufferDescriptor.TERM_MIN_LENGTH
                || Integer.bitCount(termLength) != 1) {
            return Refusal.TERM_LENGTH;
        }
        int pending = 0;
        int pendingOfHost = 0;
        // The driver maps buffers asynchronously, so those of recent streams may not have been counted yet.
        long pendingBytes = 0;
        for (Iterator<Sender> iterator = senders.values().iterator(); iterator.hasNext(); ) {
            Sender other = iterator.next();
            if (nowNs - other.expiryNs >= 0) {
                iterator.remove();
            } else if (!other.isAuthenticated) {
                pending++;
                pendingOfHost += other.address.getAddress().equals(source.getAddress()) ? 1 : 0;
                pendingBytes += other.bufferBytes;
            }
        }
        long bytes = BufferSpace.streamBytes(termLength) * (rule.isClient() ? 2 : 1);
        Refusal refusal = pending >= MAX_PENDING || pendingOfHost >= MAX_PENDING_PER_HOST
                ? Refusal.BUSY
                : checkSpace(rule, termLength, bytes, pendingBytes);
        if (refusal == null) {
            refusal = checkSource(rule, source);
        }
        if (refusal == null) {
            Sender sender = new Sender(source, termLength, bytes);
            sender.expiryNs = nowNs + EXPIRY_NS;
            sender.nextTermId = setup.initialTermId();
            sender.isDuplex = rule.isDuplex();
            // Pays for the frame that SharedPorts.announce sends.
            sender.creditBytes = -ResponseSetupFlyweight.HEADER_LENGTH;
            senders.put(Hashing.compoundKey(setup.streamId(), setup.sessionId()), sender);
        }
        return refusal;
    }

    private @Nullable Refusal checkSource(Rule rule, InetSocketAddress source) {
        if (arePeersHeld && !rule.isClient()) {
            return Refusal.NOT_A_MEMBER;
        }
        Predicate<InetSocketAddress> check = rule.isClient() ? clientSources : peerSources;
        if (check == null) {
            return null;
        }
        // A refused sender can repeat its setup frame at any rate, and must not starve the established streams.
        long startNs = System.nanoTime();
        long debtNs = Math.max(0, checksPaidUntilNs - startNs);
        if (debtNs > CHECK_PERIOD_NS) {
            return Refusal.BUSY;
        }
        boolean isAccepted = check.test(source);
        checksPaidUntilNs = startNs + debtNs + CHECK_TIME_DIVISOR * (System.nanoTime() - startNs);
        return isAccepted ? null : Refusal.OTHER_USER;
    }

    private static @Nullable Refusal checkSpace(Rule rule, int termLength, long bytes, long pendingBytes) {
        BufferSpace space = rule.space();
        boolean isLong = termLength > BufferSpace.SHORT_TERM_LENGTH;
        if (rule.isClient() && isLong) {
            // Stops short of the peers' limit below, so that unauthenticated clients leave space for peers.
            return pendingBytes <= space.capacityBytes() / 16 && space.fitsLongTerms(pendingBytes + bytes)
                    ? null
                    : Refusal.TERM_LENGTH;
        }
        LongPredicate fits = rule.isClient() ? space::fitsClient : space::fitsPeer;
        if (!fits.test(bytes)) {
            return Refusal.NO_MEMORY;
        }
        return fits.test(pendingBytes + bytes) && !(isLong && pendingBytes > space.capacityBytes() / 4)
                ? null
                : Refusal.BUSY;
    }

    /** Returns why a frame of the given length is refused, or null if the driver may process it. */
    @HotPath
    @Nullable
    Refusal onFrame(int streamId, int sessionId, int length, long nowNs) {
        Sender sender = find(streamId, sessionId);
        if (sender == null) {
            Rule rule = rules.get(streamId);
            return rule != null && rule.isDuplex() ? Refusal.RESET : refusedStreamIds.get(streamId);
        }
        if (sender.isClosed) {
            return Refusal.RESET;
        }
        sender.creditBytes += (long) AMPLIFICATION_LIMIT * length;
        if (sender.isAuthenticated) {
            sender.expiryNs = nowNs + EXPIRY_NS;
        }
        return null;
    }

    /**
     * Returns whether the driver may store a datagram that covers the given part of a term. Before authentication they
     * must arrive in order, because overlapping ones could turn unchecked payload into a frame header.
     */
    @HotPath
    boolean tryInsert(DataHeaderFlyweight data, int termBytes) {
        Sender sender = find(data.streamId(), data.sessionId());
        if (sender == null) {
            return true;
        }
        if (termBytes > sender.termLength - data.termOffset()) {
            return false;
        }
        if (sender.isAuthenticated || !sender.isDuplex) {
            return true;
        }
        if (data.termId() != sender.nextTermId || data.termOffset() != sender.nextTermOffset) {
            return false;
        }
        sender.nextTermOffset = (sender.nextTermOffset + termBytes) % sender.termLength;
        sender.nextTermId += sender.nextTermOffset == 0 ? 1 : 0;
        return true;
    }

    /** Returns whether the driver may send a control frame of the given length to a stream's source. */
    @HotPath
    boolean trySend(int streamId, int sessionId, int length) {
        Sender sender = find(streamId, sessionId);
        if (sender == null) {
            Rule rule = rules.get(streamId);
            return rule == null || !rule.isDuplex();
        }
        if (sender.isClosed || sender.creditBytes < length) {
            return false;
        }
        sender.creditBytes -= length;
        return true;
    }
}
