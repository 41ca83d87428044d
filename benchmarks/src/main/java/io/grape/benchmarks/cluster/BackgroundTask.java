package io.grape.benchmarks.cluster;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs work on a background thread until closed. Failures are rethrown by {@link #throwIfFailed} and {@link #close}.
 */
public final class BackgroundTask implements AutoCloseable {
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean stopped;

    /** Signals that the work should return promptly. */
    @FunctionalInterface
    public interface StopSignal {
        /** Returns whether a stop was requested. */
        boolean isStopped();
    }

    /** The work to run on the background thread. */
    @FunctionalInterface
    public interface Work {
        /** Runs until a stop is requested. */
        void run(StopSignal stopSignal);
    }

    private BackgroundTask(String name, Work work) {
        this.thread = Thread.ofPlatform()
                .name(name)
                .uncaughtExceptionHandler((failedThread, error) -> failure.set(error))
                .unstarted(() -> work.run(() -> stopped));
    }

    /** Starts the work on a new thread with the given name. */
    public static BackgroundTask run(String name, Work work) {
        BackgroundTask task = new BackgroundTask(name, work);
        task.thread.start();
        return task;
    }

    /** Throws if the work has failed. */
    public void throwIfFailed() {
        Throwable error = failure.get();
        if (error != null) {
            throw new IllegalStateException(thread.getName() + " failed", error);
        }
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throwIfFailed();
    }
}
