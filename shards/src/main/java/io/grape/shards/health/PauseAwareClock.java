package io.grape.shards.health;

import io.grape.platform.HotPath;

/**
 * A clock that excludes pauses of the local process.
 *
 * <p>After a GC pause, swapping or SIGSTOP, all heartbeats appear overdue. Each reading advances this clock by at
 * most {@code maxStepNs}, so a local pause does not cause peers to be suspected.
 *
 * <p>Not thread-safe. The owning thread must advance it frequently.
 */
public final class PauseAwareClock {
    private final long maxStepNs;
    private long lastNs;
    private long runningNs;

    /**
     * Creates a clock that starts at zero.
     *
     * @param startNs current monotonic time
     * @param maxStepNs maximum advance per reading
     */
    public PauseAwareClock(long startNs, long maxStepNs) {
        this.lastNs = startNs;
        this.maxStepNs = maxStepNs;
    }

    /** Advances the clock and returns the accumulated running time in nanoseconds. */
    @HotPath
    public long advance(long nowNs) {
        long elapsedNs = nowNs - lastNs;
        lastNs = nowNs;
        runningNs += Math.max(0, Math.min(elapsedNs, maxStepNs));
        return runningNs;
    }
}
