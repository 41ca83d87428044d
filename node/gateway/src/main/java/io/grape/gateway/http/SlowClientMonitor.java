package io.grape.gateway.http;

import io.grape.gateway.core.ConnectionLimit;
import io.grape.gateway.core.ConnectionLimit.State;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Closes connections that are idle or transfer too slowly. An idle timeout would not be enough, because a client could
 * hold a connection and its memory forever by sending a byte at a time. Also reports each connection's state to the
 * {@link ConnectionLimit}. Thread-safe.
 */
final class SlowClientMonitor implements Connection.Listener, Runnable {
    private static final long MIN_BYTES_PER_SECOND = 32 << 10;
    private static final int CHECKS_PER_TIMEOUT = 8;

    private final Map<Connection, Long> deadlinesNs = new ConcurrentHashMap<>();
    private final Map<Connection, ConnectionLimit.Slot> slots = new ConcurrentHashMap<>();
    private final ConnectionLimit limit;
    private final Scheduler scheduler;
    private final long timeoutNs;

    SlowClientMonitor(Scheduler scheduler, Duration timeout, ConnectionLimit limit) {
        this.limit = limit;
        this.scheduler = scheduler;
        this.timeoutNs = timeout.toNanos();
    }

    @Override
    public void onOpened(Connection connection) {
        slots.put(connection, limit.newSlot(connection.getEndPoint()::close));
        start(connection, State.IDLE);
    }

    @Override
    public void onClosed(Connection connection) {
        deadlinesNs.remove(connection);
        ConnectionLimit.Slot slot = slots.remove(connection);
        if (slot != null) {
            slot.release();
        }
    }

    /** Gives the client one timeout to send headers or to transfer a body. */
    void start(Connection connection, State state) {
        report(connection, state);
        deadlinesNs.put(connection, System.nanoTime() + timeoutNs);
        if (!connection.getEndPoint().isOpen()) {
            onClosed(connection);
        }
    }

    /** Extends the deadline by the time that the bytes would take at the minimum rate. */
    void onTransferred(Connection connection, int bytes) {
        report(connection, State.TRANSFERRING);
        long earnedNs = TimeUnit.SECONDS.toNanos(bytes) / MIN_BYTES_PER_SECOND;
        long nowNs = System.nanoTime();
        deadlinesNs.computeIfPresent(
                connection, (_, deadlineNs) -> nowNs + Math.min(deadlineNs - nowNs + earnedNs, timeoutNs));
    }

    /** Removes the deadline while the client waits for the server. */
    void suspend(Connection connection) {
        report(connection, State.EXECUTING);
        deadlinesNs.remove(connection);
    }

    private void report(Connection connection, State state) {
        ConnectionLimit.Slot slot = slots.get(connection);
        if (slot != null) {
            slot.set(state);
        }
    }

    /** Checks the deadlines now, and periodically until the scheduler stops. */
    @Override
    public void run() {
        scheduler.schedule(this, timeoutNs / CHECKS_PER_TIMEOUT, TimeUnit.NANOSECONDS);
        long nowNs = System.nanoTime();
        deadlinesNs.forEach((connection, deadlineNs) -> {
            if (nowNs - deadlineNs > 0 && deadlinesNs.remove(connection, deadlineNs)) {
                connection.getEndPoint().close();
            }
        });
    }
}
