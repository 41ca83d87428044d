package io.grape.testbed;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;

/** A monotonic clock that slows down or jumps forward as configured in {@link NodeFaults}. Thread-safe. */
final class FaultyClock implements NanoClock {
    private static final int PER_MILLE = 1000;

    private final NodeFaults faults;
    private final LongSupplier realClock;
    private final AtomicReference<Baseline> baseline;

    /**
     * The clock's state at the latest rate change or jump.
     *
     * @param realNs real time of the change
     * @param reportedNs this clock's time at the change
     * @param ratePerMille clock rate; 1000 is real time
     * @param totalJumpMs sum of all jumps applied so far
     */
    private record Baseline(long realNs, long reportedNs, int ratePerMille, int totalJumpMs) {
        long timeAt(long nowNs) {
            return reportedNs + (nowNs - realNs) * ratePerMille / PER_MILLE;
        }
    }

    FaultyClock(NodeFaults faults, LongSupplier realClock) {
        this.faults = faults;
        this.realClock = realClock;
        long nowNs = realClock.getAsLong();
        this.baseline = new AtomicReference<>(new Baseline(nowNs, nowNs, PER_MILLE, faults.totalClockJumpMs()));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the baseline is replaced by compare-and-set
    public long nanoTime() {
        while (true) {
            Baseline current = baseline.get();
            int ratePerMille = faults.clockRatePerMille();
            int totalJumpMs = faults.totalClockJumpMs();
            if (ratePerMille == current.ratePerMille() && totalJumpMs == current.totalJumpMs()) {
                return current.timeAt(realClock.getAsLong());
            }
            long realNs = realClock.getAsLong();
            long reportedNs =
                    current.timeAt(realNs) + TimeUnit.MILLISECONDS.toNanos((long) totalJumpMs - current.totalJumpMs());
            baseline.compareAndSet(current, new Baseline(realNs, reportedNs, ratePerMille, totalJumpMs));
        }
    }
}
