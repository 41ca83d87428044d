package io.grape.shards.health;

import io.grape.platform.HotPath;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Phi accrual failure detector: suspects a node whose heartbeat is overdue relative to its arrival history.
 *
 * <p>Suspicion is a hint for routing and planning. Safety must not depend on it, since a suspected node may be alive
 * and still be a leader. Pauses of the local process are excluded from elapsed time.
 *
 * <p>Not thread-safe. The owning thread must call {@link #tick} at least twice per second.
 */
public final class FailureDetector {
    /** The phi at which a node is suspected: one false positive per 10^8 intervals, or about a second at 100 ms each. */
    private static final double THRESHOLD = 8;

    /** Any more time between two clock readings counts as a pause of the local process. */
    private static final long MAX_STEP_NS = 500_000_000L;

    private final long expectedIntervalNs;
    private final PauseAwareClock clock;
    private final Int2ObjectHashMap<ArrivalWindow> windows = new Int2ObjectHashMap<>();

    /**
     * Creates a detector that monitors no nodes.
     *
     * @param expectedIntervalNs heartbeat interval assumed before any is observed
     * @param nowNs current monotonic time
     */
    public FailureDetector(long expectedIntervalNs, long nowNs) {
        this.expectedIntervalNs = expectedIntervalNs;
        this.clock = new PauseAwareClock(nowNs, MAX_STEP_NS);
    }

    /** Starts monitoring a node as if a heartbeat had just arrived. */
    public void watch(int nodeId, long nowNs) {
        windows.put(nodeId, new ArrivalWindow(expectedIntervalNs, clock.advance(nowNs)));
    }

    /** Stops monitoring a node. */
    public void unwatch(int nodeId) {
        windows.remove(nodeId);
    }

    /** Advances the detector's clock. */
    @HotPath
    public void tick(long nowNs) {
        clock.advance(nowNs);
    }

    /** Records a heartbeat. Any message counts as one. Unmonitored nodes are ignored. */
    @HotPath
    public void onHeartbeat(int nodeId, long nowNs) {
        ArrivalWindow window = windows.get(nodeId);
        long runningNs = clock.advance(nowNs);
        if (window != null) {
            window.recordArrival(runningNs);
        }
    }

    /** Returns the node's suspicion level on a log10 scale, or 0 if it is not monitored. */
    @HotPath
    public double phi(int nodeId, long nowNs) {
        ArrivalWindow window = windows.get(nodeId);
        long runningNs = clock.advance(nowNs);
        return window == null ? 0 : window.phi(runningNs);
    }

    /** Returns whether the node is suspected to be down. */
    @HotPath
    public boolean isSuspected(int nodeId, long nowNs) {
        return phi(nodeId, nowNs) >= THRESHOLD;
    }
}
