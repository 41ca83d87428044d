package io.grape.simulation.world;

import org.agrona.concurrent.NanoClock;

/**
 * A machine's monotonic clock. It has an arbitrary origin, can drift, and can jump forward as after a suspension, but
 * never moves backwards.
 */
public final class LocalClock implements NanoClock {
    private static final long MILLION = 1_000_000;

    private final NanoClock globalClock;
    private long driftPpm;
    private long globalBaseNs;
    private long localBaseNs;

    /**
     * Creates a clock.
     *
     * @param globalClock the global simulation clock
     * @param startNs initial reading of this clock
     */
    public LocalClock(NanoClock globalClock, long startNs) {
        this.globalClock = globalClock;
        this.globalBaseNs = globalClock.nanoTime();
        this.localBaseNs = startNs;
    }

    @Override
    public long nanoTime() {
        long elapsedNs = globalClock.nanoTime() - globalBaseNs;
        return localBaseNs + elapsedNs + elapsedNs * driftPpm / MILLION;
    }

    /** Moves the clock forward by the given amount. */
    public void jump(long deltaNs) {
        if (deltaNs < 0) {
            throw new IllegalArgumentException("clock jump must not be negative: " + deltaNs + " ns");
        }
        rebase();
        localBaseNs += deltaNs;
    }

    /** Sets the drift in parts per million. A negative value makes the clock run slow. */
    public void drift(long ppm) {
        if (ppm <= -MILLION) {
            throw new IllegalArgumentException("clock drift must be greater than -1000000 ppm: " + ppm);
        }
        rebase();
        driftPpm = ppm;
    }

    private void rebase() {
        localBaseNs = nanoTime();
        globalBaseNs = globalClock.nanoTime();
    }
}
