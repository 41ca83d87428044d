package io.grape.vectors.priority;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Work of the background that a thread of higher priority may come to wait for. From then on it runs with the priority of the one that waits (Sha,
 * Rajkumar and Lehoczky, "Priority Inheritance Protocols", 1990, section III): without that, a warm-up of the stores took nine seconds on a busy machine, and
 * clients waited as long.
 *
 * <p>It is run once, by whoever comes first. Any thread.
 *
 * @param <V> its result
 */
public final class AwaitedTask<V> implements Runnable {
    private final Supplier<V> work;
    private final CompletableFuture<V> result = new CompletableFuture<>();
    private boolean isTaken;
    private int runner = ThreadPriority.NOBODY;
    private boolean isLent;
    private int ownSteps;

    /** @param work what it throws is kept for those who {@link #join} */
    public AwaitedTask(Supplier<V> work) {
        this.work = work;
    }

    /** Does the work, unless another thread has begun it or it was {@link #withdraw withdrawn}. */
    @Override
    public void run() {
        if (!take()) {
            return;
        }
        try {
            result.complete(work.get());
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        } finally {
            giveBack();
        }
    }

    private synchronized boolean take() {
        if (isTaken) {
            return false;
        }
        isTaken = true;
        runner = ThreadPriority.idOfCaller();
        return true;
    }

    private synchronized void giveBack() {
        if (isLent) {
            ThreadPriority.set(runner, ownSteps);
        }
        runner = ThreadPriority.NOBODY;
    }

    /** Sees to it that the work is never done, and returns true, unless it has been begun. It cannot be joined then. */
    public synchronized boolean withdraw() {
        if (isTaken) {
            return false;
        }
        isTaken = true;
        return result.cancel(false);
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
        lend();
        return result.join();
    }

    private synchronized void lend() {
        if (runner == ThreadPriority.NOBODY) {
            return;
        }
        int has = ThreadPriority.stepsOf(runner);
        int offered = ThreadPriority.stepsOf(ThreadPriority.CALLER);
        if (offered < has && ThreadPriority.set(runner, offered) && !isLent) {
            isLent = true;
            ownSteps = has;
        }
    }
}
