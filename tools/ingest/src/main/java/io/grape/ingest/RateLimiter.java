package io.grape.ingest;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;

/**
 * Limits throughput in points per second. Unused capacity does not accumulate, so there are no bursts. One thread
 * acquires; any thread may change the rate.
 */
final class RateLimiter {
    private static final double NS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final NanoClock clock;
    private volatile double pointsPerSecond;
    private long nextAvailableNs;

    /**
     * @param clock monotonic clock
     * @param pointsPerSecond initial rate, or positive infinity for no limit
     */
    RateLimiter(NanoClock clock, double pointsPerSecond) {
        this.clock = clock;
        this.pointsPerSecond = pointsPerSecond;
        this.nextAvailableNs = clock.nanoTime();
    }

    void setRate(double newPointsPerSecond) {
        pointsPerSecond = newPointsPerSecond;
    }

    /** Reserves capacity for the points and returns the nanoseconds to wait before sending them. */
    long reserve(int points) {
        long now = clock.nanoTime();
        long startNs = nextAvailableNs - now > 0 ? nextAvailableNs : now;
        nextAvailableNs = startNs + (long) (points * NS_PER_SECOND / pointsPerSecond);
        return startNs - now;
    }

    /** Blocks until the points may be sent. Returns whether it had to wait. */
    boolean acquire(int points) {
        long waitNs = reserve(points);
        boolean throttled = waitNs > 0;
        long deadlineNs = clock.nanoTime() + waitNs;
        while (waitNs > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(waitNs);
            waitNs = deadlineNs - clock.nanoTime();
        }
        return throttled;
    }
}
