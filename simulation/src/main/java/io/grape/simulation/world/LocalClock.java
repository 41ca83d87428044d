package io.grape.simulation.world;

import org.agrona.concurrent.NanoClock;

/**
 * A machine's monotonic clock. It has an arbitrary origin, can drift, and can jump forward as after a suspension, but
 * never moves backwards.
 */
public final class LocalClock implements NanoClock {
    private static final long MILLION = 1_000_000;

    private final NanoClock world;
    private long driftPerMillion;
    private long worldBaseNs;
    private long localBaseNs;

    /**
     * Creates a clock.
     *
     * @param world the global simulation clock
     * @param startNs initial reading of this clock
     */
    public LocalClock(NanoClock world, long startNs) {
        this.world = world;
        this.worldBaseNs = world.nanoTime();
        this.localBaseNs = startNs;
    }

    @Override
    public long nanoTime() {
        long elapsedNs = world.nanoTime() - worldBaseNs;
        return localBaseNs + elapsedNs + elapsedNs * driftPerMillion / MILLION;
    }

    /** Moves the clock forward by the given amount. */
    public void jump(long byNs) {
        if (byNs < 0) {
            throw new IllegalArgumentException("clock jump must not be negative: " + byNs + " ns");
        }
        rebase();
        localBaseNs += byNs;
    }

    /** Sets the drift in parts per million. A negative value makes the clock run slow. */
    public void drift(long perMillion) {
        if (perMillion <= -MILLION) {
            throw new IllegalArgumentException("clock drift must be greater than -1000000 ppm: " + perMillion);
        }
        rebase();
        driftPerMillion = perMillion;
    }

    private void rebase() {
        localBaseNs = nanoTime();
        worldBaseNs = world.nanoTime();
    }
}
