package io.grape.server.http;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/** Makes a few pages at a time, so that those who read theirs slowly hold a bounded part of the heap. Threads: the server's. */
final class TurnFilter extends Filter {
    private static final int AT_A_TIME = 2;

    private final Semaphore turns = new Semaphore(AT_A_TIME, true);

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        turns.acquireUninterruptibly();
        try {
            chain.doFilter(exchange);
        } finally {
            turns.release();
        }
    }

    @Override
    public String description() {
        return "lets a few pages be made at a time";
    }
}
