package io.grape.benchmarks.chaos.nodes;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;

/** A monotonic clock that slows down or jumps forward as configured in {@link NodeFaults}. Thread-safe. */
final class FaultyClock implements NanoClock {
    private static final int PER_MILLE = 1000;

    private final NodeFaults faults;
    private final LongSupplier real;
    private final AtomicReference<Stretch> stretch;

    /**
     * The clock's state at the latest rate change or jump.
     *
     * @param realNs real time of the change
     * @param shownNs this clock's time at the change
     * @param pace clock rate; 1000 is real time
     * @param jumpsMs sum of all jumps applied so far
     */
    private record Stretch(long realNs, long shownNs, int pace, int jumpsMs) {
        long at(long nowNs) {
            return shownNs + (nowNs - realNs) * pace / PER_MILLE;
        }
    }

    FaultyClock(NodeFaults faults, LongSupplier real) {
        this.faults = faults;
        this.real = real;
        long nowNs = real.getAsLong();
        this.stretch = new AtomicReference<>(new Stretch(nowNs, nowNs, PER_MILLE, faults.clockJumpsMs()));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the baseline is replaced by compare-and-set
    public long nanoTime() {
        while (true) {
            Stretch now = stretch.get();
            int pace = faults.clockPerMille();
            int jumpsMs = faults.clockJumpsMs();
            if (pace == now.pace() && jumpsMs == now.jumpsMs()) {
                return now.at(real.getAsLong());
            }
            long realNs = real.getAsLong();
            long shownNs = now.at(realNs) + TimeUnit.MILLISECONDS.toNanos((long) jumpsMs - now.jumpsMs());
            stretch.compareAndSet(now, new Stretch(realNs, shownNs, pace, jumpsMs));
        }
    }
}
