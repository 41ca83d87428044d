package io.grape.benchmarks.stores;

import java.sql.SQLException;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.agrona.CloseHelper;

/** Lends connections to threads, opening them on demand. A single caller always receives the same one. */
final class ConnectionPool<C extends AutoCloseable> implements AutoCloseable {
    private final Deque<C> idle = new ConcurrentLinkedDeque<>();
    private final Callable<C> connector;

    interface Call<C, T> {
        T apply(C connection) throws SQLException;
    }

    ConnectionPool(Callable<C> connector) {
        this.connector = connector;
    }

    <T> T call(Call<C, T> call) {
        try {
            C pooled = idle.poll();
            C connection = pooled == null ? connector.call() : pooled;
            try {
                return call.apply(connection);
            } finally {
                idle.push(connection);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Closes the idle connections. Later calls open new ones. */
    @Override
    public void close() {
        CloseHelper.closeAll(idle);
        idle.clear();
    }
}
