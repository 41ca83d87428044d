package io.grape.client;

import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Test helpers for awaiting conditions and finding free ports. */
public final class Polling {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private Polling() {}

    /** Polls until the condition is true, failing after 30 seconds. */
    public static void until(String description, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new AssertionError("condition not met within 30 s: " + description);
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    /** Returns a {@code localhost} endpoint whose port is currently unused. */
    public static String freeEndpoint() {
        try {
            return "localhost:" + FreePorts.find(1).getFirst();
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
    }
}
