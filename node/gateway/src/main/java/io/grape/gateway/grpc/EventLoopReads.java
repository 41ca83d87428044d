package io.grape.gateway.grpc;

import io.grape.common.NonBlocking;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when an event loop tries to answer a small retrieval or a description itself. Waking a request thread, and then the loop again, costs
 * more than such a read.
 *
 * <p>The loops are {@link NonBlocking}, so an attempt never waits for another thread. It can still wait for the disk, and it
 * delays the loop's other connections. Attempts therefore pause after one that was slow or failed, and while many calls are in
 * progress, when the loops rarely sleep anyway. Thread-safe.
 */
final class EventLoopReads {
    /** Enough for a few ids and their selectors. */
    private static final int MAX_REQUEST_BYTES = 256;

    static final long SLOW_NS = TimeUnit.MICROSECONDS.toNanos(250);

    /** Slow attempts take at most one part in this many of a loop's time. */
    static final int PAUSE_PER_SLOW_NS = 20;

    /** The usual cause lasts: a linearizable read on a node with peers must wait for them. */
    static final long PAUSE_AFTER_FAILURE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BooleanSupplier isBusy;
    private final LongSupplier nanoClock;
    private volatile long pausedUntilNs;

    /** @param isBusy tells whether many calls are in progress */
    EventLoopReads(BooleanSupplier isBusy, LongSupplier nanoClock) {
        this.isBusy = isBusy;
        this.nanoClock = nanoClock;
        this.pausedUntilNs = nanoClock.getAsLong();
    }

    /** Returns a factory for the threads of event loops. */
    static ThreadFactory threads(String name) {
        return new DefaultThreadFactory(name, true) {
            @Override
            protected Thread newThread(Runnable loop, String threadName) {
                return new LoopThread(loop, threadName);
            }
        };
    }

    /** Runs an attempt at a request of the given length if that is advisable, and returns whether it answered the call. */
    boolean tryAnswer(int requestBytes, BooleanSupplier attempt) {
        long startNs = nanoClock.getAsLong();
        if (requestBytes > MAX_REQUEST_BYTES || startNs - pausedUntilNs < 0 || isBusy.getAsBoolean()) {
            return false;
        }
        boolean isAnswered = attempt.getAsBoolean();
        long endNs = nanoClock.getAsLong();
        long pauseNs = endNs - startNs > SLOW_NS ? PAUSE_PER_SLOW_NS * (endNs - startNs) : 0;
        if (!isAnswered || pauseNs > 0) {
            pausedUntilNs = endNs + Math.max(pauseNs, isAnswered ? 0 : PAUSE_AFTER_FAILURE_NS);
        }
        return isAnswered;
    }

    private static final class LoopThread extends FastThreadLocalThread implements NonBlocking {
        LoopThread(Runnable loop, String name) {
            super(loop, name);
        }
    }
}
