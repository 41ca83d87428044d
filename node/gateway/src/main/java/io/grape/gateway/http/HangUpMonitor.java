package io.grape.gateway.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Interrupts a request's thread if its client hangs up. Jetty does not notice that, because it reads an HTTP/1.1
 * connection only between requests. Thread-safe.
 */
final class HangUpMonitor implements Runnable {
    static final long INTERVAL_MS = 250;

    /** Holds the first byte of a pipelined request, if one arrives. Its client is then taken to be waiting. */
    private record Watch(Thread thread, ByteBuffer pipelined) {}

    private final Map<Connection, Watch> watches = new ConcurrentHashMap<>();
    private final Scheduler scheduler;

    HangUpMonitor(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Watches the connection of the calling thread's request, whose body must have been read. */
    void watch(Connection connection) {
        watches.put(connection, new Watch(Thread.currentThread(), BufferUtil.allocate(1)));
    }

    /** Ends the calling thread's watch, if any, and clears its interrupt. */
    void unwatch(Connection connection) {
        Watch watch = watches.remove(connection);
        if (watch != null && watch.pipelined().hasRemaining()) {
            // Appends to the connection's input buffer.
            ((Connection.UpgradeTo) connection).onUpgradeTo(watch.pipelined());
        }
        Thread.interrupted();
    }

    /** Checks one connection. The map's lock keeps this from overlapping with {@link #unwatch}. */
    void check(Connection connection) {
        watches.computeIfPresent(connection, (_, watch) -> {
            try {
                if (!watch.pipelined().hasRemaining()
                        && connection.getEndPoint().fill(watch.pipelined()) < 0) {
                    watch.thread().interrupt();
                }
            } catch (IOException reset) {
                watch.thread().interrupt();
            }
            return watch;
        });
    }

    /** Checks all connections now, and periodically until the scheduler stops. */
    @Override
    public void run() {
        scheduler.schedule(this, INTERVAL_MS, TimeUnit.MILLISECONDS);
        watches.keySet().forEach(this::check);
    }
}
