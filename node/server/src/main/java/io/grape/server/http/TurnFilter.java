package io.grape.server.http;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/** Limits concurrent requests, which bounds the heap held by responses to slow clients. Thread-safe. */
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
        return "limits concurrent requests";
    }
}
