package io.grape.platform;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A background task that runs at most once. A thread that needs the result before the executor has started the task
 * runs it itself, so it never waits behind unrelated work. Thread-safe.
 *
 * @param <V> its result
 */
public final class AwaitedTask<V> implements Runnable {
    private final Supplier<V> work;
    private final CompletableFuture<V> result = new CompletableFuture<>();
    private final AtomicBoolean claimed = new AtomicBoolean();

    /** @param work what it throws is kept for those who {@link #join} */
    public AwaitedTask(Supplier<V> work) {
        this.work = work;
    }

    /** Does the work, unless another thread has begun it or it was {@link #withdraw withdrawn}. */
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

    /** Sees to it that the work is never done, and returns true, unless it has been begun. It cannot be joined then. */
    public boolean withdraw() {
        return claimed.compareAndSet(false, true) && result.cancel(false);
    }

    /** Returns whether {@link #join} would return at once. */
    public boolean isDone() {
        return result.isDone();
    }

    /**
     * Returns the result: does the work if nobody has begun it, and waits otherwise, whether or not it is interrupted.
     *
     * @throws java.util.concurrent.CompletionException with what the work threw
     */
    public V join() {
        run();
        return result.join();
    }
}
