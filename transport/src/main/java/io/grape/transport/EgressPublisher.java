package io.grape.transport;

import io.aeron.Aeron;
import io.aeron.ConcurrentPublication;
import io.aeron.exceptions.AeronException;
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
 * {@code NOT_CONNECTED} until it is connected, and {@code CLOSED} if registration fails. Failed offers are not
 * queued; the caller must retry or drop the message.
 *
 * <p>Thread-safe.
 */
public final class EgressPublisher implements ClientEgress {
    private static final Logger LOG = LoggerFactory.getLogger(EgressPublisher.class);

    private final Aeron aeron;
    private final long registrationId;
    private final OutcomeCounters counters;
    private final Runnable onClosed;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable ConcurrentPublication publication;

    /** @param onClosed invoked once, by the thread that closes this publisher or detects a failed registration */
    EgressPublisher(Aeron aeron, long registrationId, OutcomeCounters counters, Runnable onClosed) {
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
        if (length > current.maxMessageLength()) {
            return counters.count(SendOutcome.TOO_LONG);
        }
        return counters.count(SendOutcome.of(current.offer(buffer, offset, length)));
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
