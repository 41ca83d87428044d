package io.grape.common;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;

/**
 * Decides from queueing delay whether a queue is overloaded, and which requests it then rejects.
 *
 * <p>As in CoDel (Nichols and Jacobson, "Controlling queue delay", 2012), only a delay that persists is overload. An
 * overloaded queue rejects the requests that reach its head late (Maurer, "Fail at scale", 2015). Unlike in CoDel, the
 * trend of the queue's length counts too, because callers that wait for their replies keep a harmless standing queue.
 * Overload is three windows of late requests in which the queue grows, or is long and slow and does not drain.
 *
 * <p>Thread-safe. Never allocates, and locks only for a late request in a long queue. Times are from a monotonic clock.
 */
public final class LoadShedder {
    /** A request that has waited longer is late. */
    public static final long TARGET_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A queue of up to this length is never shed, so that its servers stay busy however slow the requests are. */
    public static final int SHORT_QUEUE = 16;

    /** A queue of up to this length is overloaded only if it grows. A default client has as many request slots. */
    private static final int MAX_STANDING_QUEUE = 64;

    private static final long MAX_GROWING_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIN_WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Windows end only as requests are served, so a pause or a slow request of any length falls into one. */
    private static final int MIN_WINDOW_REQUESTS = 4;

    private static final int OVERLOAD_WINDOWS = 3;
    /** A window does not count if its throughput exceeds the best so far by this factor, as when the JVM warms up. */
    private static final double WARMING_RATIO = 1.25;
    /** A smaller decrease of the length is noise. */
    private static final double DRAINING_RATIO = 0.97;
    /** Overload ends this long after the last rejection. */
    private static final long RECOVERY_NS = TimeUnit.SECONDS.toNanos(2);
    /** Callers that replace each rejected request look like overload, so a short queue must grow again this often. */
    private static final long RETEST_NS = TimeUnit.SECONDS.toNanos(30);
    /** Separate pauses must not add up, but cheap requests that pass a backlog of expensive ones must not hide it. */
    private static final long MAX_LATE_GAP_NS = TimeUnit.SECONDS.toNanos(5);

    private final long maxStandingDelayNs;

    private volatile boolean hasBeenOverloaded;
    private volatile long lastOverloadNs;
    private volatile long confirmedNs;
    private volatile long lastLateNs;
    /** Whether the remaining fields, which the monitor guards, describe the present backlog. */
    private volatile boolean isObserving;

    private long windowStartNs;
    private int windowRequests;
    private int windowMaxLength;
    private long windowMaxDelayNs;
    private int peakLength;
    private int lowestLengthSincePeak;
    private double bestRate;
    private int badWindows;

    /** @param maxStandingDelayNs the delay from which a long queue is overloaded even if it does not grow */
    public LoadShedder(long maxStandingDelayNs) {
        this.maxStandingDelayNs = maxStandingDelayNs;
    }

    /**
     * Returns whether to reject the request at the head of the queue. Otherwise, the caller must report it to
     * {@link #onServed}, before or after serving it.
     *
     * @param delayNs how long it has waited
     * @param length number of requests that are still waiting
     */
    @HotPath
    public boolean shouldShed(long delayNs, int length, long nowNs) {
        boolean isOverloaded = hasBeenOverloaded && nowNs - lastOverloadNs < RECOVERY_NS;
        if (!isOverloaded || delayNs <= TARGET_DELAY_NS || length <= SHORT_QUEUE) {
            return false;
        }
        if (length > MAX_STANDING_QUEUE) {
            confirmedNs = nowNs;
        } else if (nowNs - confirmedNs > RETEST_NS) {
            return false;
        }
        lastOverloadNs = nowNs;
        return true;
    }

    /** Records a request that was not shed. The arguments are those of {@link #shouldShed}. */
    @HotPath
    public void onServed(long delayNs, int length, long nowNs) {
        if (length > SHORT_QUEUE && delayNs > TARGET_DELAY_NS) {
            onLate(delayNs, length, nowNs);
        } else if (isObserving && (length <= SHORT_QUEUE || nowNs - lastLateNs > MAX_LATE_GAP_NS)) {
            isObserving = false;
        }
    }

    /** Combines {@link #shouldShed} and {@link #onServed}, and returns whether to serve the request. */
    @HotPath
    public boolean admit(long delayNs, int length, long nowNs) {
        if (shouldShed(delayNs, length, nowNs)) {
            return false;
        }
        onServed(delayNs, length, nowNs);
        return true;
    }

    private synchronized void onLate(long delayNs, int length, long nowNs) {
        lastLateNs = nowNs;
        if (!isObserving) {
            isObserving = true;
            peakLength = 0;
            bestRate = 0;
            badWindows = 0;
            startWindow(nowNs);
            return;
        }
        windowMaxLength = Math.max(windowMaxLength, length);
        windowMaxDelayNs = Math.max(windowMaxDelayNs, delayNs);
        if (++windowRequests >= MIN_WINDOW_REQUESTS && nowNs - windowStartNs >= MIN_WINDOW_NS) {
            endWindow(nowNs);
            startWindow(nowNs);
        }
    }

    private void startWindow(long nowNs) {
        windowStartNs = nowNs;
        windowRequests = 0;
        windowMaxLength = 0;
        windowMaxDelayNs = 0;
    }

    private void endWindow(long nowNs) {
        boolean isGrowing = windowMaxLength > peakLength + 1;
        boolean isDraining = windowMaxLength < lowestLengthSincePeak * DRAINING_RATIO;
        boolean isStuck = !isDraining && windowMaxLength > MAX_STANDING_QUEUE && windowMaxDelayNs >= maxStandingDelayNs;
        if (isGrowing || isDraining) {
            lowestLengthSincePeak = windowMaxLength;
        }
        peakLength = Math.max(peakLength, windowMaxLength);

        double rate = (double) windowRequests / (nowNs - windowStartNs);
        boolean isWarming = rate > bestRate * WARMING_RATIO;
        bestRate = Math.max(bestRate, rate);

        if (!isGrowing && !isStuck) {
            badWindows = 0;
        } else if (!isWarming) {
            badWindows++;
        }
        if (badWindows >= OVERLOAD_WINDOWS && (isStuck || windowMaxDelayNs >= MAX_GROWING_DELAY_NS)) {
            lastOverloadNs = nowNs;
            confirmedNs = nowNs;
            hasBeenOverloaded = true;
            isObserving = false;
        }
    }
}
