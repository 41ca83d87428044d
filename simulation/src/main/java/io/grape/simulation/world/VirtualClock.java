package io.grape.simulation.world;

import org.agrona.concurrent.NanoClock;

/** The global simulation clock, in nanoseconds. It is monotonic and changes only through {@link #advance}. */
public final class VirtualClock implements NanoClock {
    private long nowNs;

    @Override
    public long nanoTime() {
        return nowNs;
    }

    /** Advances the clock by the given amount. */
    public void advance(long deltaNs) {
        if (deltaNs < 0) {
            throw new IllegalArgumentException("time step must not be negative: " + deltaNs + " ns");
        }
        nowNs += deltaNs;
    }
}
