package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats idempotent steps a bounded number of times, with exponential backoff. The client retries only within one
 * request's timeout, which an election or a restart can exceed. Thread-safe.
 *
 * @param pause waits between two attempts
 */
public record Retries(Consumer<Duration> pause) {
    /** Pauses for half a second, and then twice as long each time. */
    public static final Retries DEFAULT = new Retries(delay -> LockSupport.parkNanos(delay.toNanos()));

    /** The number of times that a step is tried. */
    public static final int MAX_ATTEMPTS = 6;

    private static final Duration FIRST_DELAY = Duration.ofMillis(500);
    private static final Logger LOG = LoggerFactory.getLogger(Retries.class);

    /** One attempt, which may throw {@code E} as well as {@link GrapeException}. */
    @FunctionalInterface
    public interface Step<T, E extends Exception> {
        T run() throws E;
    }

    /** Decides whether and when a step is repeated. */
    @FunctionalInterface
    public interface Backoff<E extends Exception> {
        /** Returns the pause after a failed attempt, counted from 1, or null to throw its failure. */
        @Nullable
        Duration delayAfter(GrapeException failure, int attempt) throws E;
    }

    /** Runs a step until it has no transient error, and throws the last one if it always does. */
    public <T> T get(Supplier<T> step) {
        return repeatOn(code -> RetryAdvice.of(code).isRetryable() || code == ErrorCode.SESSION_EXPIRED, step);
    }

    /** Like {@link #get}, without a result. */
    public void run(Runnable step) {
        get(() -> {
            step.run();
            return true;
        });
    }

    /** Like {@link #get}, for other errors. */
    public <T> T repeatOn(Predicate<ErrorCode> isRepeated, Supplier<T> step) {
        return repeat(step::get, (failure, attempt) -> {
            if (!isRepeated.test(failure.code())
                    || attempt == MAX_ATTEMPTS
                    || Thread.currentThread().isInterrupted()) {
                return null;
            }
            LOG.warn("Retrying after attempt {} of {}: {}", attempt, MAX_ATTEMPTS, failure.getMessage());
            return FIRST_DELAY.multipliedBy(1L << (attempt - 1));
        });
    }

    /** Like {@link #get}, with the caller's choice of errors, attempts and pauses. */
    public <T, E extends Exception> T repeat(Step<T, E> step, Backoff<E> backoff) throws E {
        for (int attempt = 1; ; attempt++) {
            try {
                return step.run();
            } catch (GrapeException failure) {
                Duration delay = backoff.delayAfter(failure, attempt);
                if (delay == null) {
                    throw failure;
                }
                pause.accept(delay);
            }
        }
    }
}
