package io.grape.client;

import io.grape.client.session.ClientCore;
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
final class AsyncReads {
    private final ClientCore core;
    private final Semaphore permits;

    AsyncReads(ClientCore core) {
        this.core = core;
        this.permits = new Semaphore(core.maxInFlight());
    }

    /** Starts a read. Cancelling the future interrupts it. */
    @SuppressWarnings("FutureReturnValueIgnored") // The dependent stage only forwards cancellation.
    <T> CompletableFuture<T> start(Supplier<T> read, long timeoutNs) {
        if (!tryAcquire(core.isPollingThread() ? 0 : timeoutNs)) {
            throw new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    core.maxInFlight()
                            + " queries are in flight, so nothing was sent; retry later or increase maxInFlight");
        }
        CompletableFuture<T> future = new CompletableFuture<>();
        Thread thread = Thread.ofVirtual().name("grape-query").start(() -> run(read, future));
        future.whenComplete((result, failure) -> {
            if (future.isCancelled()) {
                thread.interrupt();
            }
        });
        return future;
    }

    private <T> void run(Supplier<T> read, CompletableFuture<T> future) {
        // The permit is released first, because a dependent stage may start another read.
        try {
            T result;
            try {
                result = read.get();
            } finally {
                permits.release();
            }
            future.complete(result);
        } catch (RuntimeException | Error failure) {
            future.completeExceptionally(failure);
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
