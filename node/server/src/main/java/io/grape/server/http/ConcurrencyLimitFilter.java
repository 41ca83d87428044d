package io.grape.server.http;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/** Limits concurrent requests, which bounds the heap held by responses to slow clients. Thread-safe. */
final class ConcurrencyLimitFilter extends Filter {
    private static final int MAX_CONCURRENT_REQUESTS = 2;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_REQUESTS, true);

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        permits.acquireUninterruptibly();
        try {
            chain.doFilter(exchange);
        } finally {
            permits.release();
        }
    }

    @Override
    public String description() {
        return "limits concurrent requests";
    }
}
