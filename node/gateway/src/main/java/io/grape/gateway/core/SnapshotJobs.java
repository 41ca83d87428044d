package io.grape.gateway.core;

import io.grape.common.security.Principal;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs a node's snapshots, recoveries, copies and rewinds one at a time, which bounds their memory. Jobs have their own thread, so a
 * caller that times out or disconnects cannot stop one halfway. Thread-safe.
 */
public final class SnapshotJobs implements AutoCloseable {
    private static final int MAX_WAITING_JOBS = 16;

    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_JOBS),
            Thread.ofPlatform().name("grape-collection-snapshot").daemon().factory());

    private final IdentityHashMap<Future<?>, List<String>> scopesByJob = new IdentityHashMap<>();

    SnapshotJobs() {}

    synchronized <T> Future<T> submit(Principal caller, Callable<T> job) {
        scopesByJob.keySet().removeIf(Future::isDone);
        int held = Collections.frequency(scopesByJob.values(), caller.shareHolder());
        try {
            if (caller.exceedsShare(held + 1L, (long) MAX_WAITING_JOBS - scopesByJob.size())) {
                throw new RejectedExecutionException();
            }
            Future<T> result = executor.submit(job);
            scopesByJob.put(result, caller.shareHolder());
            return result;
        } catch (RejectedExecutionException ex) {
            throw executor.isShutdown()
                    ? stopping()
                    : new ApiException(
                            429,
                            "Rate limiting exceeded: " + executor.getQueue().size()
                                    + " snapshot operations are waiting on this node; retry later");
        }
    }

    /** Returns the result of a job, or throws its failure as an {@link ApiException}. */
    public static <T> T await(Future<T> job) {
        try {
            return job.get();
        } catch (ExecutionException ex) {
            throw ApiException.of(Objects.requireNonNullElse(ex.getCause(), ex));
        } catch (CancellationException ex) {
            throw stopping();
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw ApiException.unavailable("the request was cancelled, but its operation continues");
        }
    }

    private static ApiException stopping() {
        return ApiException.unavailable("the node is stopping; retry, or use another node");
    }

    /** Interrupts the running job and cancels the others. */
    @Override
    public void close() {
        executor.shutdownNow().forEach(job -> ((Future<?>) job).cancel(false));
    }
}
