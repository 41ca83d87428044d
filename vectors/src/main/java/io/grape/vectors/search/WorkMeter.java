package io.grape.vectors.search;

import io.grape.platform.HotPath;

/**
 * Receives progress reports from a running read, so that its scheduler can pause or cancel it.
 *
 * <p>Every loop whose length depends on the amount of data calls {@link #charge}. A meter belongs to the thread that
 * runs the read.
 */
@FunctionalInterface
public interface WorkMeter {
    /** A meter that never pauses or cancels. */
    WorkMeter UNLIMITED = bytes -> {};

    /**
     * Reports work done since the previous call. The meter may run other reads on this thread before it returns, and
     * it cancels the read by throwing an unchecked exception. The caller must therefore hold no lock, keep no state
     * in thread-local variables, and release its resources in a {@code finally} block.
     *
     * @param bytes approximate cost, as the number of vector bytes that could be scored in the same time
     */
    @HotPath
    void charge(long bytes);
}
