package io.grape.client.internal.call;

import io.grape.client.internal.routing.WaitingReads;
import io.grape.client.internal.session.ClientCore;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs blocking reads on virtual threads, so that merging and decoding never occupy the polling thread. At most
 * {@code maxInFlight} run at once, which gives callers the same backpressure as request slots. Thread-safe.
 */
public final class AsyncReads {
    private final ClientCore core;
    private final Semaphore permits;
    private final WaitingReads waiting;

    public AsyncReads(ClientCore core) {
        this.core = core;
        this.permits = new Semaphore(core.maxInFlight());
        this.waiting = new WaitingReads(core::nanoTime);
    }

    /** Starts a read once it has a permit. Cancelling the future interrupts it. */
    <T> CompletableFuture<T> start(Supplier<T> read, long timeoutNs) {
        acquire(core.isPollingThread() ? 0 : timeoutNs);
        CompletableFuture<T> future = new CompletableFuture<>();
        startThread(future, () -> runAndRelease(read));
        return future;
    }

    /** Continues a read that has already been accepted, without making the calling thread wait. */
    <T> void resume(CompletableFuture<T> future, Supplier<T> read, long timeoutNs) {
        startThread(future, () -> {
            acquire(timeoutNs);
            return runAndRelease(read);
        });
    }

    static <T> void complete(CompletableFuture<T> future, Supplier<T> result) {
        try {
            future.complete(result.get());
        } catch (RuntimeException | Error failure) {
            future.completeExceptionally(failure);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The dependent stage only forwards cancellation.
    private static <T> void startThread(CompletableFuture<T> future, Supplier<T> read) {
        Thread thread = Thread.ofVirtual().name("grape-query").start(() -> complete(future, read));
        future.whenComplete((result, failure) -> {
            if (future.isCancelled()) {
                thread.interrupt();
            }
        });
    }

    /** Releases the permit before the future completes, because a dependent stage may start another read. */
    private <T> T runAndRelease(Supplier<T> read) {
        try {
            return read.get();
        } finally {
            permits.release();
        }
    }

    private void acquire(long timeoutNs) {
        long enteredNs = waiting.enter();
        boolean hasPermit = tryAcquire(timeoutNs);
        boolean isAdmitted = waiting.leave(enteredNs);
        if (hasPermit && !isAdmitted) {
            permits.release();
            throw WaitingReads.overloaded();
        }
        if (!hasPermit) {
            throw new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    core.maxInFlight()
                            + " queries are in flight, so nothing was sent; retry later or increase maxInFlight");
        }
    }

    private boolean tryAcquire(long timeoutNs) {
        try {
            return permits.tryAcquire(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
