package io.grape.store.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls a condition on the test thread. */
public final class Wait {
    private static final long POLL_INTERVAL_NS = 10_000_000;

    private Wait() {}

    /** Returns once {@code condition} is true, or fails the test after {@code timeout}. */
    public static void until(String description, Duration timeout, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("condition not met within " + timeout.toMillis() + " ms: " + description);
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
