package io.grape.cli.demo.cluster;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Blocks the calling thread until a condition is true. */
public final class Await {
    private static final long POLL_INTERVAL_NS = 10_000_000;

    private Await() {}

    /**
     * Polls {@code condition} every 10 ms until it is true.
     *
     * @param description description of the condition, used in the error message
     * @param timeout maximum time to wait
     * @param condition evaluated on the calling thread
     * @throws GrapeException with {@code TIMED_OUT} on timeout or interruption
     */
    public static void until(String description, Duration timeout, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "timed out after " + timeout.toMillis() + " ms waiting for: " + description);
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new GrapeException(ErrorCode.TIMED_OUT, "interrupted while waiting for: " + description);
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
