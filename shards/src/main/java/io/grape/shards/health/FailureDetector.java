package io.grape.shards.health;

import io.grape.platform.HotPath;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Phi accrual failure detector: suspects a node whose heartbeat is overdue relative to its arrival history.
 *
 * <p>Suspicion is a hint for routing and planning. Safety must not depend on it, since a suspected node may be alive
 * and still be a leader. Pauses of the local process are excluded from elapsed time.
 *
 * <p>Not thread-safe. The owning thread must call {@link #tick} at least once per
 * {@link FailureDetectorConfig#maxStepNs()}.
 */
public final class FailureDetector {
    private final FailureDetectorConfig config;
    private final PauseAwareClock clock;
    private final Int2ObjectHashMap<ArrivalWindow> windows = new Int2ObjectHashMap<>();

    /**
     * Creates a detector that monitors no nodes.
     *
     * @param config detector settings
     * @param nowNs current monotonic time
     */
    public FailureDetector(FailureDetectorConfig config, long nowNs) {
        this.config = config;
        this.clock = new PauseAwareClock(nowNs, config.maxStepNs());
    }

    /** Starts monitoring a node as if a heartbeat had just arrived. */
    public void watch(int nodeId, long nowNs) {
        windows.put(nodeId, new ArrivalWindow(config, clock.advance(nowNs)));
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
        return phi(nodeId, nowNs) >= config.threshold();
    }
}
