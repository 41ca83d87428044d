package io.grape.store.capacity;

import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The clocks of a node and its observations of its machine. All are thread-safe, and the simulator replaces them. Apply
 * must use none of them, because they differ between replicas.
 *
 * @param clock monotonic time, for timeouts and schedules
 * @param wallClock the time since the epoch; the machine's own must not decide that data is deleted
 * @param budget the storage quota and the free disk space
 * @param usedMemoryPercent measures the share of the machine's memory that the process uses
 * @param pressure the latency of client requests, which slows background work
 */
public record NodeResources(
        NanoClock clock,
        EpochClock wallClock,
        NodeBudget budget,
        LongSupplier usedMemoryPercent,
        ClientPressure pressure) {
    /** Returns resources that never run short, for a node that is simulated or tested. */
    public static NodeResources unlimited(NanoClock clock, EpochClock wallClock) {
        return new NodeResources(clock, wallClock, new NodeBudget(Long.MAX_VALUE), () -> 0, new ClientPressure());
    }

    /** Returns a copy with another wall clock. */
    public NodeResources withWallClock(EpochClock other) {
        return new NodeResources(clock, other, budget, usedMemoryPercent, pressure);
    }

    /** Returns the monitor of the volume that holds the data directory. */
    public DiskSpaceMonitor disk() {
        return budget.disk();
    }
}
