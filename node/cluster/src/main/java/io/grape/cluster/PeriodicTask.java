package io.grape.cluster;

import io.grape.platform.HotPath;

/**
 * A recurring background task, typically one that proposes log entries. Tasks run on the inbound agent's thread,
 * which is the pipeline's only producer, and must not block.
 */
@FunctionalInterface
public interface PeriodicTask {
    /**
     * Performs any work that is due.
     *
     * @param nowNs monotonic time in nanoseconds
     * @return the amount of work done
     */
    @HotPath
    int doWork(long nowNs);
}
