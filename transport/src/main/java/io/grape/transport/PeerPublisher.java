package io.grape.transport;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.ReservedValueSupplier;
import io.aeron.exceptions.AeronException;
import io.grape.codecs.MemoryBudget;
import io.grape.codecs.MessageLimits;
import io.grape.platform.HotPath;
import io.grape.transport.auth.PeerAuthenticator;
import io.grape.transport.driver.DriverHandle;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages an exclusive publication to one node on one stream. Used by both nodes and clients.
 *
 * <p>The publication is added asynchronously, and offers return {@code NOT_CONNECTED} until it is connected. It is
 * re-created if it closes or reaches its maximum position; a failed registration is retried after one second.
 * Accepted messages can still be lost if the connection breaks, so callers must be able to resend.
 *
 * <p>A message that is too long for the stream is queued and sent in fragments by {@link #doSendWork}. Messages of the
 * same type queue behind it, which keeps appends in order. Others, such as heartbeats and votes, overtake it.
 *
 * <p>Not thread-safe.
 */
public final class PeerPublisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPublisher.class);
    private static final long REOPEN_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NULL_REGISTRATION_ID = Aeron.NULL_VALUE;

    private final DriverHandle driver;
    private final Aeron aeron;
    private final IntFunction<String> channelForAttempt;
    private final int streamId;
    private final NanoClock clock;
    private final OutcomeCounters counters = new OutcomeCounters();
    private final SendQueue queue = new SendQueue();
    private final MemoryBudget budget = new MemoryBudget(MessageLimits.MAX_REQUEST_BYTES + MessageLimits.PART_BYTES);
    private @Nullable ExclusivePublication publication;
    private LongSupplier portUnreachableCount = () -> 0;
    private @Nullable ReservedValueSupplier reservedValue;
    private long registrationId = NULL_REGISTRATION_ID;
    private long nextAttemptNs;
    private long maxObservedWindow;
    private int openCount;
    private boolean isClosed;

    /**
     * @param driver media driver; not closed by this publisher
     * @param channelForAttempt maps the zero-based registration attempt to a channel URI; constant except in tests
     * @param streamId Aeron stream id
     * @param clock monotonic clock
     */
    public PeerPublisher(DriverHandle driver, IntFunction<String> channelForAttempt, int streamId, NanoClock clock) {
        this.driver = driver;
        this.aeron = driver.aeron();
        this.channelForAttempt = channelForAttempt;
        this.streamId = streamId;
        this.clock = clock;
        this.nextAttemptNs = clock.nanoTime();
    }

    /** Sets the source of the reserved value in each frame header, which is 0 by default. */
    void setReservedValue(ReservedValueSupplier supplier) {
        reservedValue = supplier;
    }

    /**
     * Offers a message without blocking.
     *
     * @param buffer buffer containing the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     * @return the outcome of the offer
     */
    @HotPath
    public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
        ExclusivePublication current = publication;
        if (current == null) {
            current = tryOpen();
            if (current == null) {
                return counters.count(isClosed ? SendOutcome.CLOSED : SendOutcome.NOT_CONNECTED);
            }
        }
        if (length > current.maxMessageLength() || (hasQueuedMessages() && queue.isSending(buffer, offset))) {
            return counters.count(enqueue(current, buffer, offset, length));
        }
        SendOutcome outcome = SendOutcome.of(current.offer(buffer, offset, length, reservedValue));
        if (outcome == SendOutcome.ADMIN_ACTION) {
            // The offer rotated the term. The publication is exclusive, so one retry is enough.
            outcome = SendOutcome.of(current.offer(buffer, offset, length, reservedValue));
        }
        if (outcome == SendOutcome.CLOSED || outcome == SendOutcome.MAX_POSITION_EXCEEDED) {
            discardPublication(current);
        }
        return counters.count(outcome);
    }

    private SendOutcome enqueue(ExclusivePublication current, DirectBuffer buffer, int offset, int length) {
        if (length > MessageLimits.MAX_REQUEST_BYTES) {
            return SendOutcome.TOO_LONG;
        }
        if (!current.isConnected()) {
            return SendOutcome.NOT_CONNECTED;
        }
        return queue.add(buffer, offset, length, budget) ? SendOutcome.SENT : SendOutcome.BACK_PRESSURED;
    }

    /** Continues to send the queued messages, and returns the work count. */
    @HotPath
    public int doSendWork() {
        ExclusivePublication current = publication;
        return current == null ? 0 : queue.drain(current, reservedValue);
    }

    /** Returns whether {@link #doSendWork} has more to send. */
    @HotPath
    public boolean hasQueuedMessages() {
        return queue.unsentBytes() > 0;
    }

    private void discardPublication(ExclusivePublication unusable) {
        LOG.info("Reopening publication: channel={} streamId={}", unusable.channel(), streamId);
        unusable.close();
        queue.clear();
        publication = null;
        registrationId = NULL_REGISTRATION_ID;
    }

    private @Nullable ExclusivePublication tryOpen() {
        long nowNs = clock.nanoTime();
        if (isClosed || nowNs - nextAttemptNs < 0 || aeron.isClosed()) {
            return null;
        }
        try {
            if (registrationId == NULL_REGISTRATION_ID) {
                registrationId = aeron.asyncAddExclusivePublication(channelForAttempt.apply(openCount), streamId);
                openCount++;
            }
            publication = aeron.getExclusivePublication(registrationId);
            if (publication != null) {
                portUnreachableCount = driver.portUnreachableCounter(publication);
            }
        } catch (AeronException e) {
            registrationId = NULL_REGISTRATION_ID;
            nextAttemptNs = nowNs + REOPEN_DELAY_NS;
            LOG.warn("Failed to add publication, will retry: streamId={} error={}", streamId, e.getMessage());
        }
        return publication;
    }

    /** Returns whether the publication has a connected subscriber. */
    public boolean isConnected() {
        ExclusivePublication current = publication;
        return current != null && current.isConnected();
    }

    /**
     * Returns the number of ICMP port unreachable errors from the peer. May reset when the publication is re-created.
     */
    @HotPath
    public long portUnreachableCount() {
        return portUnreachableCount.getAsLong();
    }

    /** Returns the number of bytes accepted but not yet sent, or 0 if not connected. */
    @HotPath
    public long backlogBytes() {
        ExclusivePublication current = publication;
        if (current == null || !current.isConnected()) {
            return 0;
        }
        // Infer the window length: an external driver may use less than the default half term, and does not expose the
        // setting.
        long window = current.availableWindow();
        maxObservedWindow = Math.max(maxObservedWindow, window);
        return maxObservedWindow - window + queue.unsentBytes();
    }

    /** Returns the maximum unfragmented length in bytes, or 0 until the publication is registered. */
    public int maxMessageLength() {
        ExclusivePublication current = publication;
        return current == null ? 0 : current.maxMessageLength();
    }

    /** Returns the Aeron session id, or {@link PeerAuthenticator#NO_SESSION} until the publication is registered. */
    int sessionId() {
        ExclusivePublication current = publication;
        return current == null ? PeerAuthenticator.NO_SESSION : current.sessionId();
    }

    /** Returns the offer counters. Thread-safe. */
    public OutcomeCounters counters() {
        return counters;
    }

    /** Returns the number of registration attempts. */
    int openCount() {
        return openCount;
    }

    /** Closes the publication. Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        queue.clear();
        ExclusivePublication current = publication;
        if (current != null) {
            current.close();
            publication = null;
        } else if (registrationId != NULL_REGISTRATION_ID && !aeron.isClosed()) {
            aeron.asyncRemovePublication(registrationId);
        }
        registrationId = NULL_REGISTRATION_ID;
    }
}
