package io.grape.benchmarks.cluster;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs work on a background thread until closed. Failures are rethrown by {@link #check} and {@link #close}. */
public final class Background implements AutoCloseable {
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean ended;

    /** Signals that the work should return promptly. */
    @FunctionalInterface
    public interface Ended {
        /** Returns whether a stop was requested. */
        boolean isEnded();
    }

    /** The work to run on the background thread. */
    @FunctionalInterface
    public interface Work {
        /** Runs until a stop is requested. */
        void run(Ended ended);
    }

    private Background(String name, Work work) {
        this.thread = Thread.ofPlatform()
                .name(name)
                .uncaughtExceptionHandler((from, thrown) -> failure.set(thrown))
                .unstarted(() -> work.run(() -> ended));
    }

    /** Starts the work on a new thread with the given name. */
    public static Background run(String name, Work work) {
        Background background = new Background(name, work);
        background.thread.start();
        return background;
    }

    /** Throws if the work has failed. */
    public void check() {
        Throwable thrown = failure.get();
        if (thrown != null) {
            throw new IllegalStateException(thread.getName() + " failed", thrown);
        }
    }

    @Override
    public void close() {
        ended = true;
        try {
            thread.join();
        } catch (InterruptedException wakeUp) {
            Thread.currentThread().interrupt();
        }
        check();
    }
}
