package io.grape.transport;

import io.aeron.exceptions.AeronException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.common.MemoryBudget;
import io.grape.platform.HotPath;
import io.grape.transport.driver.BufferSpace;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.Refusal;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a connection to one node on one stream. Used by both nodes and clients.
 *
 * <p>The first offer asks {@link #doSendWork} to connect, and offers return {@code NOT_CONNECTED} until it has. A
 * connection that ends is replaced, at most once per second. Accepted messages can be lost with it, so callers must be
 * able to resend.
 *
 * <p>A message that is too long for the stream is queued and sent in fragments by {@link #doSendWork}. Messages of the
 * same type queue behind it, which keeps appends in order. Others, such as reports, overtake it.
 *
 * <p>Any thread may offer messages and read the state of the connection. The other methods are confined to the polling thread.
 */
public final class PeerPublisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPublisher.class);
    private static final long REOPEN_DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    private final DriverHandle driver;
    private final StreamSpec spec;
    private final IntFunction<String> channelForTermLength;
    private final LongSupplier clusterId;
    private final NanoClock clock;
    private final SendQueue queue = new SendQueue();
    private final MemoryBudget budget = new MemoryBudget(MessageLimits.MAX_REQUEST_BYTES + MessageLimits.PART_BYTES);

    private volatile @Nullable ConnectAttempt attempt;
    private volatile boolean isWanted;
    private volatile boolean isUnusable;
    private volatile boolean isClosed;
    private @Nullable GrapeException failure;
    private String lastWarning = "";
    private boolean needsShortTerms;
    private long nextAttemptNs;
    private int openCount;

    /**
     * @param driver media driver; not closed by this publisher
     * @param clusterId supplies the cluster id that accompanies each message; called by the offering threads
     * @param clock monotonic clock
     */
    public PeerPublisher(DriverHandle driver, StreamSpec spec, LongSupplier clusterId, NanoClock clock) {
        this(driver, spec, termLength -> Channels.publicationUri(spec.endpoint(), termLength), clusterId, clock);
    }

    PeerPublisher(
            DriverHandle driver,
            StreamSpec spec,
            IntFunction<String> channelForTermLength,
            LongSupplier clusterId,
            NanoClock clock) {
        this.driver = driver;
        this.spec = spec;
        this.channelForTermLength = channelForTermLength;
        this.clusterId = clusterId;
        this.clock = clock;
        this.nextAttemptNs = clock.nanoTime();
    }

    /** Asks {@link #doSendWork} to connect before the first offer. */
    void connect() {
        isWanted = true;
    }

    /** Offers a message without blocking. */
    @HotPath
    public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
        Connection current = connection();
        if (current == null) {
            isWanted = true;
            return isClosed ? SendOutcome.CLOSED : SendOutcome.NOT_CONNECTED;
        }
        if (length > current.maxMessageLength() || (hasQueuedMessages() && queue.isSending(buffer, offset))) {
            return enqueue(current, buffer, offset, length);
        }
        SendOutcome outcome = current.offer(buffer, offset, length);
        if (outcome == SendOutcome.CLOSED || outcome == SendOutcome.MAX_POSITION_EXCEEDED) {
            isUnusable = true;
        }
        return outcome;
    }

    @HotPath
    private @Nullable Connection connection() {
        ConnectAttempt current = attempt;
        return current == null ? null : current.connection();
    }

    private SendOutcome enqueue(Connection current, DirectBuffer buffer, int offset, int length) {
        if (length > MessageLimits.MAX_REQUEST_BYTES) {
            return SendOutcome.TOO_LONG;
        }
        if (!current.isConnected()) {
            return SendOutcome.NOT_CONNECTED;
        }
        return queue.add(buffer, offset, length, budget) ? SendOutcome.SENT : SendOutcome.BACK_PRESSURED;
    }

    /** Connects if necessary, continues to send accepted messages, and returns the work count. */
    @HotPath
    public int doSendWork() {
        return sendFragments() + maintain();
    }

    /** The part of {@link #doSendWork} that sends queued messages. */
    @HotPath
    public int sendFragments() {
        Connection current = connection();
        return current == null ? 0 : queue.drain(current);
    }

    /** The part of {@link #doSendWork} that connects, encrypts and detects the end of the connection. */
    @HotPath
    public int maintain() {
        ConnectAttempt current = attempt;
        if (current == null) {
            return isWanted ? open() : 0;
        }
        try {
            if (!isUnusable && !current.hasEnded()) {
                return current.doWork();
            }
            onEnded(current);
        } catch (AeronException e) {
            warn(e);
        }
        disconnect();
        return 1;
    }

    private int open() {
        if (isClosed || clock.nanoTime() - nextAttemptNs < 0 || driver.aeron().isClosed()) {
            return 0;
        }
        int termLength = spec.termLength();
        if (spec.isClient()
                && (needsShortTerms || !driver.space().fitsLongTerms(2 * BufferSpace.streamBytes(termLength)))) {
            termLength = Math.min(termLength, BufferSpace.SHORT_TERM_LENGTH);
        }
        nextAttemptNs = clock.nanoTime() + REOPEN_DELAY_NS;
        openCount++;
        isUnusable = false;
        failure = null;
        attempt = new ConnectAttempt(driver, spec, channelForTermLength.apply(termLength), clusterId, clock);
        return 1;
    }

    private void onEnded(ConnectAttempt ended) {
        needsShortTerms = spec.isClient() && !needsShortTerms && ended.refusal() == Refusal.TERM_LENGTH;
        if (needsShortTerms) {
            nextAttemptNs = clock.nanoTime();
            return;
        }
        failure = ended.failure();
        if (failure != null) {
            warn(failure);
        }
    }

    private void warn(Exception error) {
        String message = String.valueOf(error.getMessage());
        if (!message.equals(lastWarning)) {
            lastWarning = message;
            LOG.warn(
                    "Connection failed, will retry: endpoint={} streamId={} error={}",
                    spec.endpoint(),
                    spec.streamId(),
                    message);
        }
    }

    private void disconnect() {
        ConnectAttempt ended = attempt;
        attempt = null;
        CloseHelper.close(ended);
        queue.clear();
    }

    /** Polls the response stream, and returns the number of fragments read. */
    @HotPath
    public int poll(MessageHandler handler, int fragmentLimit) {
        ConnectAttempt current = attempt;
        return current == null ? 0 : current.poll(handler, fragmentLimit);
    }

    /** Returns whether part of a fragmented message, or a message behind it, is unsent. */
    @HotPath
    public boolean hasQueuedMessages() {
        return queue.unsentBytes() > 0;
    }

    /** Returns whether offers can succeed. */
    @HotPath
    public boolean isConnected() {
        Connection current = connection();
        return current != null && current.isConnected();
    }

    /** Returns why the node refused the last connection or was not trusted, or null once the next attempt starts. */
    public @Nullable GrapeException failure() {
        return failure;
    }

    /** Returns the number of ICMP port unreachable errors from the peer. May reset when the connection is replaced. */
    @HotPath
    public long portUnreachableCount() {
        ConnectAttempt current = attempt;
        return current == null ? 0 : current.portUnreachableCount();
    }

    /** Returns the number of bytes accepted but not yet sent, or 0 if not connected. */
    @HotPath
    public long backlogBytes() {
        Connection current = connection();
        return current == null || !current.isConnected() ? 0 : current.backlogBytes() + queue.unsentBytes();
    }

    /** Returns the maximum unfragmented length in bytes, or 0 without a connection. */
    int maxMessageLength() {
        Connection current = connection();
        return current == null ? 0 : current.maxMessageLength();
    }

    /** Returns the number of connection attempts. */
    int openCount() {
        return openCount;
    }

    /** Closes the connection. Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        disconnect();
    }
}
