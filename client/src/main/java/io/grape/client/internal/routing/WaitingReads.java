package io.grape.client.internal.routing;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.LoadShedder;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.NanoClock;

/**
 * Sheds reads whose callers queue inside the client. A constant number of callers is never overload, however long they
 * wait: that is the backpressure which request slots exist to apply. Thread-safe.
 */
public final class WaitingReads {
    private final LoadShedder shedder = new LoadShedder(Long.MAX_VALUE);
    private final AtomicInteger callers = new AtomicInteger();
    private final NanoClock clock;

    public WaitingReads(NanoClock clock) {
        this.clock = clock;
    }

    /** Starts a wait, and returns the argument for {@link #leave}. */
    public long enter() {
        callers.incrementAndGet();
        return clock.nanoTime();
    }

    /** Ends a wait, successful or not, and returns whether the read may proceed. */
    public boolean leave(long enteredNs) {
        long nowNs = clock.nanoTime();
        return shedder.admit(nowNs - enteredNs, callers.decrementAndGet(), nowNs);
    }

    /** Returns the error of a read that the client has shed. */
    public static GrapeException overloaded() {
        return new GrapeException(
                ErrorCode.BACK_PRESSURE,
                "reads arrive faster than the cluster answers them, so this one was not sent;"
                        + " retry later, send fewer reads or add capacity");
    }
}
