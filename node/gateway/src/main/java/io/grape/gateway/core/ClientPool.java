package io.grape.gateway.core;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one client per API key, so that the nodes authorize and audit the real caller. Each client holds a session on
 * every node, so their number is limited, and the least recently used idle one is closed. If none is idle,
 * requests wait in order of arrival. Thread-safe.
 */
public final class ClientPool implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_IN_FLIGHT = 256;
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final int capacity;
    private final long timeoutNs;

    /** Held while waiting for an idle client, so that later requests cannot keep all of them busy. */
    private final ReentrantLock queue = new ReentrantLock(true);

    private final Map<String, Lease> byKey = new LinkedHashMap<>(16, 0.75f, true);
    private long lastSweepNs = System.nanoTime();
    private volatile boolean isClosed;

    /** The client of one key. It stays open until each request that acquired it has closed it, once. */
    public final class Lease implements AutoCloseable {
        private final String key;
        private final AtomicInteger users = new AtomicInteger();
        private @Nullable Operations operations;

        private Lease(String key) {
            this.key = key;
        }

        /**
         * Returns access to the cluster. Blocks while connecting.
         *
         * @throws ApiException with 503 while the node is starting or stopping
         */
        public synchronized Operations operations() {
            if (operations == null || operations.client().isClosed()) {
                disconnect();
                operations = new Operations(connect(key), host);
            }
            return operations;
        }

        private synchronized void disconnect() {
            if (operations != null) {
                operations.client().close();
            }
        }

        @Override
        public void close() {
            if (users.decrementAndGet() == 0) {
                synchronized (ClientPool.this) {
                    ClientPool.this.notifyAll();
                }
            }
        }
    }

    ClientPool(Host host, int capacity, Duration timeout) {
        this.host = host;
        this.capacity = capacity;
        this.timeoutNs = timeout.toNanos();
    }

    Lease acquire(String key) {
        List<Lease> evicted = new ArrayList<>();
        long deadlineNs = System.nanoTime() + timeoutNs;
        Lease lease;
        queue.lock();
        try {
            lease = reserve(key, evicted, deadlineNs);
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw ApiException.unavailable("the request was cancelled");
        } finally {
            queue.unlock();
        }
        evicted.forEach(Lease::disconnect);
        return lease;
    }

    private synchronized Lease reserve(String key, List<Lease> evicted, long deadlineNs) throws InterruptedException {
        long nowNs = System.nanoTime();
        if (nowNs - lastSweepNs >= SWEEP_INTERVAL_NS) {
            lastSweepNs = nowNs;
            idle().filter(lease -> host.authenticate(lease.key) == null).forEach(evicted::add);
        }
        if (evicted.isEmpty() && byKey.size() >= capacity && !byKey.containsKey(key)) {
            while (idle().findAny().isEmpty() && deadlineNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            }
            evicted.add(idle().findFirst()
                    .orElseThrow(() -> ApiException.unavailable("requests of " + capacity
                            + " API keys are in progress, which is the limit; retry, or use another node")));
        }
        evicted.forEach(lease -> byKey.remove(lease.key));
        Lease lease = byKey.computeIfAbsent(key, Lease::new);
        lease.users.incrementAndGet();
        return lease;
    }

    private Stream<Lease> idle() {
        return byKey.values().stream().filter(lease -> lease.users.get() == 0);
    }

    private GrapeClient connect(String key) {
        ClientConfig.Builder config = isClosed ? null : host.clientConfig();
        if (config == null) {
            throw ApiException.unavailable("the node is starting or stopping; retry, or use another node");
        }
        config.credentials(key.getBytes(StandardCharsets.US_ASCII))
                .requestTimeout(REQUEST_TIMEOUT)
                .maxInFlight(Math.min(MAX_IN_FLIGHT, ClientConfig.MAX_IN_FLIGHT_LIMIT));
        try {
            return GrapeClient.connect(config.build());
        } catch (GrapeException ex) {
            throw ApiException.unavailable("the gateway cannot connect to its node: " + ex.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        byKey.values().forEach(Lease::disconnect);
        byKey.clear();
    }
}
