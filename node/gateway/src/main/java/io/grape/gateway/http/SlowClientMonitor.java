package io.grape.gateway.http;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Closes connections that are idle or transfer too slowly. An idle timeout would not be enough, because a client could
 * hold a connection and its memory forever by sending a byte at a time. Thread-safe.
 */
final class SlowClientMonitor implements Connection.Listener, Runnable {
    private static final long MIN_BYTES_PER_SECOND = 32 << 10;
    private static final int CHECKS_PER_TIMEOUT = 8;

    private final Map<Connection, Long> deadlinesNs = new ConcurrentHashMap<>();
    private final Scheduler scheduler;
    private final long timeoutNs;

    SlowClientMonitor(Scheduler scheduler, Duration timeout) {
        this.scheduler = scheduler;
        this.timeoutNs = timeout.toNanos();
    }

    @Override
    public void onOpened(Connection connection) {
        start(connection);
    }

    @Override
    public void onClosed(Connection connection) {
        suspend(connection);
    }

    /** Gives the client one timeout to send headers or to transfer a body. */
    void start(Connection connection) {
        deadlinesNs.put(connection, System.nanoTime() + timeoutNs);
        if (!connection.getEndPoint().isOpen()) {
            suspend(connection);
        }
    }

    /** Extends the deadline by the time that the bytes would take at the minimum rate. */
    void onTransferred(Connection connection, int bytes) {
        long earnedNs = TimeUnit.SECONDS.toNanos(bytes) / MIN_BYTES_PER_SECOND;
        long nowNs = System.nanoTime();
        deadlinesNs.computeIfPresent(
                connection, (_, deadlineNs) -> nowNs + Math.min(deadlineNs - nowNs + earnedNs, timeoutNs));
    }

    /** Removes the deadline while the client waits for the server. */
    void suspend(Connection connection) {
        deadlinesNs.remove(connection);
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
