package io.grape.platform;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A background task that runs at most once. A thread that needs the result before the executor has started the task
 * runs it itself, so it never waits behind unrelated work. Thread-safe.
 *
 * @param <V> the result type
 */
public final class JoinableTask<V> implements Runnable {
    private final Supplier<V> work;
    private final CompletableFuture<V> result = new CompletableFuture<>();
    private final AtomicBoolean claimed = new AtomicBoolean();

    /** @param work computes the result; {@link #join} reports any exception */
    public JoinableTask(Supplier<V> work) {
        this.work = work;
    }

    /** Runs the task unless it has already started or was {@linkplain #cancel cancelled}. */
    @Override
    public void run() {
        if (!claimed.compareAndSet(false, true)) {
            return;
        }
        try {
            result.complete(work.get());
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    /** Cancels the task and returns true if it has not started. A cancelled task cannot be joined. */
    public boolean cancel() {
        return claimed.compareAndSet(false, true) && result.cancel(false);
    }

    /** Returns whether {@link #join} would complete without blocking. */
    public boolean isDone() {
        return result.isDone();
    }

    /**
     * Returns the result. Runs the task on the calling thread if it has not started; otherwise waits uninterruptibly.
     *
     * @throws java.util.concurrent.CompletionException if the task threw an exception
     */
    public V join() {
        run();
        return result.join();
    }
}
