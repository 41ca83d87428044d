package io.grape.gateway.core;

import io.grape.platform.RateLimiter;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the connections of both servers, which share the process's descriptors. A new connection is never refused:
 * the one that has been idle longest is closed instead. Busy connections have lower limits of their own, because they
 * hold more memory and must leave room for probes. Thread-safe.
 */
public final class ConnectionLimit {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    /** Applies to transferring and to executing connections, each of which holds a thread and a buffer. */
    private static final int MAX_BUSY = 1024;

    /** What a connection is waiting for. */
    public enum State {
        /** The complete headers of a request. */
        IDLE,
        /** The client, to send a body or to read a response. */
        TRANSFERRING,
        /** The node. Such a connection is never closed. */
        EXECUTING
    }

    // Each set is ordered by the time of the last activity.
    private final SequencedSet<Slot> idle = new LinkedHashSet<>();
    private final SequencedSet<Slot> transferring = new LinkedHashSet<>();
    private final SequencedSet<Slot> executing = new LinkedHashSet<>();
    private final RateLimiter warnings = new RateLimiter(0.1, TimeUnit.SECONDS.toNanos(10));
    private final int maxConnections;
    private long evictions;

    ConnectionLimit(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    /** Returns the slot of a new connection, which counts once it has a state. {@code close} must not block. */
    public Slot newSlot(Runnable close) {
        return new Slot(close);
    }

    /** Returns the number of connections that may wait for the node. */
    public int maxExecuting() {
        return Math.clamp(maxConnections / 2, 1, MAX_BUSY);
    }

    /** Throws an {@link ApiException} with 429 if too many connections wait for the node. */
    public synchronized void checkCapacity() {
        if (executing.size() > maxExecuting()) {
            throw new ApiException(
                    429,
                    "Rate limiting exceeded: more than " + maxExecuting()
                            + " connections have a request in progress; retry later, or use fewer connections");
        }
    }

    private synchronized @Nullable Slot move(Slot slot, State state) {
        if (slot.isReleased) {
            return null;
        }
        remove(slot);
        SequencedSet<Slot> target = switch (state) {
            case IDLE -> idle;
            case TRANSFERRING -> transferring;
            case EXECUTING -> executing;
        };
        target.add(slot);
        boolean isFull = idle.size() + transferring.size() + executing.size() > maxConnections;
        // If stalled transfers could take every slot, new connections would only displace each other.
        if (transferring.size() > (isFull ? Math.clamp(maxConnections / 3, 1, MAX_BUSY) : MAX_BUSY)) {
            return evict(transferring.getFirst(), "stalled");
        }
        return isFull && !idle.isEmpty() && !idle.getFirst().equals(slot) ? evict(idle.getFirst(), "idle") : null;
    }

    private Slot evict(Slot slot, String reason) {
        slot.release();
        evictions++;
        if (warnings.tryAcquire(1, System.nanoTime())) {
            LOG.warn(
                    "Too many REST and gRPC connections, closing the longest {} ones. Use smaller pools, or raise the"
                            + " descriptor limit (ulimit -n) and the heap: limit={} closedSinceStart={}",
                    reason,
                    maxConnections,
                    evictions);
        }
        return slot;
    }

    private void remove(Slot slot) {
        idle.remove(slot);
        transferring.remove(slot);
        executing.remove(slot);
    }

    /** The share of one connection. */
    public final class Slot {
        private final Runnable close;
        private boolean isReleased;

        private Slot(Runnable close) {
            this.close = close;
        }

        /** Records activity, which may close another connection. */
        public void set(State state) {
            Slot evicted = move(this, state);
            if (evicted != null) {
                evicted.close.run();
            }
        }

        /** Records that the connection has closed. Idempotent. */
        public void release() {
            synchronized (ConnectionLimit.this) {
                isReleased = true;
                remove(this);
            }
        }
    }
}
