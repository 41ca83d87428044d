package io.grape.transport;

import io.aeron.Aeron;
import io.aeron.ConcurrentPublication;
import io.aeron.exceptions.AeronException;
import io.grape.codecs.MessageLimits;
import io.grape.platform.HotPath;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes responses to one client.
 *
 * <p>The publication is added asynchronously so that a bad channel cannot block the caller. Offers return
 * {@code NOT_CONNECTED} until it is connected, and {@code CLOSED} if registration fails. A message that is too long
 * for the stream, or meets back pressure, is queued within the {@link ReplyBudget}. Later messages may overtake it.
 *
 * <p>Thread-safe.
 */
public final class EgressPublisher implements ClientEgress {
    private static final Logger LOG = LoggerFactory.getLogger(EgressPublisher.class);

    private final Aeron aeron;
    private final long registrationId;
    private final OutcomeCounters counters;
    private final Runnable onClosed;
    private final ReplyBudget budget;
    private final SendQueue queue = new SendQueue();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable ConcurrentPublication publication;

    /** @param onClosed invoked once, by the thread that closes this publisher or detects a failed registration */
    EgressPublisher(Aeron aeron, long registrationId, OutcomeCounters counters, ReplyBudget budget, Runnable onClosed) {
        this.budget = budget;
        this.onClosed = onClosed;
        this.aeron = aeron;
        this.registrationId = registrationId;
        this.counters = counters;
    }

    @Override
    @HotPath
    public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
        ConcurrentPublication current = publication;
        if (current == null) {
            current = pollRegistration();
            if (current == null) {
                return counters.count(isClosed.get() ? SendOutcome.CLOSED : SendOutcome.NOT_CONNECTED);
            }
        }
        if (length > MessageLimits.MAX_REPLY_BYTES) {
            return counters.count(SendOutcome.TOO_LONG);
        }
        if (length > current.maxMessageLength()) {
            return counters.count(enqueue(current, buffer, offset, length));
        }
        SendOutcome outcome = SendOutcome.of(current.offer(buffer, offset, length));
        if (outcome == SendOutcome.ADMIN_ACTION) {
            outcome = SendOutcome.of(current.offer(buffer, offset, length));
        }
        return counters.count(outcome.isTransient() ? enqueue(current, buffer, offset, length) : outcome);
    }

    private SendOutcome enqueue(ConcurrentPublication current, DirectBuffer buffer, int offset, int length) {
        if (!budget.tryQueue(queue, buffer, offset, length)) {
            return SendOutcome.BACK_PRESSURED;
        }
        // Also releases the message if this publisher was closed concurrently.
        queue.drain(current, null);
        return SendOutcome.SENT;
    }

    @Override
    public int doSendWork() {
        ConcurrentPublication current = publication;
        return current == null ? 0 : queue.drain(current, null);
    }

    private @Nullable ConcurrentPublication pollRegistration() {
        if (isClosed.get() || aeron.isClosed()) {
            return null;
        }
        try {
            ConcurrentPublication registered = aeron.getPublication(registrationId);
            publication = registered;
            if (registered != null && isClosed.get()) {
                registered.close();
            }
            return registered;
        } catch (AeronException e) {
            markClosed();
            LOG.info("Failed to open client response channel: {}", e.getMessage());
            return null;
        }
    }

    @Override
    public boolean isConnected() {
        ConcurrentPublication current = publication == null ? pollRegistration() : publication;
        return current != null && current.isConnected();
    }

    /** Returns whether this publisher or its publication is closed, so that no offer can succeed. */
    public boolean isClosed() {
        ConcurrentPublication current = publication;
        return isClosed.get() || (current != null && current.isClosed());
    }

    /** Closes the publication. Idempotent. */
    @Override
    public void close() {
        if (!markClosed()) {
            return;
        }
        ConcurrentPublication current = publication;
        if (current != null) {
            current.close();
            queue.clear();
        } else if (!aeron.isClosed()) {
            aeron.asyncRemovePublication(registrationId);
        }
    }

    private boolean markClosed() {
        boolean wasOpen = isClosed.compareAndSet(false, true);
        if (wasOpen) {
            onClosed.run();
        }
        return wasOpen;
    }
}
