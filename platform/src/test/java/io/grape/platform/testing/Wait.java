package io.grape.platform.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/**
 * Polls a condition on the test thread. Tests wait for other threads and processes only through this class.
 *
 * <p>The deadline exists to end a test that is stuck. It is far longer than any wait should take, so that a slow machine
 * does not fail a test.
 */
public final class Wait {
    /** The deadline of one wait. The system property {@code grape.test.wait.seconds} overrides it. */
    public static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("grape.test.wait.seconds", 240));

    private static final long MIN_PAUSE_NS = 100_000;
    private static final long MAX_PAUSE_NS = 10_000_000;

    private Wait() {}

    /**
     * Returns once {@code condition} is true.
     *
     * @param description what the test waits for, such as "a leader"
     * @throws AssertionError after {@link #TIMEOUT}, on interruption, or if the condition throws a checked exception
     */
    public static void until(String description, Callable<Boolean> condition) {
        until(description, TIMEOUT, condition);
    }

    /** Like {@link #until(String, Callable)}, for work that normally takes minutes. */
    public static void until(String description, Duration timeout, Callable<Boolean> condition) {
        long startNs = System.nanoTime();
        while (!holds(description, condition)) {
            long elapsedNs = System.nanoTime() - startNs;
            if (elapsedNs > timeout.toNanos()) {
                throw new AssertionError("timed out after " + timeout.toSeconds() + " s waiting for: " + description);
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted while waiting for: " + description);
            }
            // Short waits often run a duty cycle in their condition. Long ones must leave the processors to the nodes.
            LockSupport.parkNanos(Math.clamp(elapsedNs / 100, MIN_PAUSE_NS, MAX_PAUSE_NS));
        }
    }

    private static boolean holds(String description, Callable<Boolean> condition) {
        try {
            return condition.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError("failed while waiting for: " + description, e);
        }
    }
}
