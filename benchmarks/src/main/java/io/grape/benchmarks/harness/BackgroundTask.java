package io.grape.benchmarks.harness;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs work on its own thread until it returns or is stopped. Failures are rethrown to the controlling thread. */
public final class BackgroundTask<T> implements AutoCloseable {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final String name;
    private volatile boolean isStopped;

    /** Work that has a result. */
    @FunctionalInterface
    public interface Work<T> {
        /** Runs until it is complete or {@code isStopped} is true. */
        T run(BooleanSupplier isStopped) throws IOException;
    }

    private BackgroundTask(String name) {
        this.name = name;
    }

    /** Starts the work on a new thread with the given name. */
    public static <T> BackgroundTask<T> call(String name, Work<T> work) {
        BackgroundTask<T> task = new BackgroundTask<>(name);
        Thread.ofPlatform().name(name).daemon().start(() -> {
            try {
                task.result.complete(work.run(() -> task.isStopped));
            } catch (Throwable failure) {
                task.result.completeExceptionally(failure);
            }
        });
        return task;
    }

    /** Like {@link #call}, for work without a result. */
    public static BackgroundTask<?> run(String name, Consumer<BooleanSupplier> work) {
        return call(name, isStopped -> {
            work.accept(isStopped);
            return name;
        });
    }

    /** Returns whether the work has returned or failed. */
    public boolean isDone() {
        return result.isDone();
    }

    /** Throws if the work has failed. */
    public void throwIfFailed() {
        if (isDone()) {
            finish();
        }
    }

    /** Requests a stop and waits for the result. */
    public T finish() {
        isStopped = true;
        try {
            return result.join();
        } catch (CompletionException e) {
            throw new IllegalStateException(name + " failed", e.getCause());
        }
    }

    @Override
    public void close() {
        finish();
    }
}
