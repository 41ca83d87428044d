package io.grape.transport.driver;

/**
 * Threading mode of an embedded media driver.
 *
 * <p>Every message between two processes passes through a driver twice. When threads outnumber processors, the wakeup
 * and context switch needed to reach a driver thread cost more than the driver's work itself.
 */
public enum DriverThreadingMode {
    /** The polling thread runs the driver (Aeron's {@code INVOKER} mode). A long duty cycle delays network I/O. */
    POLLER,
    /** The conductor, sender and receiver share one thread. */
    SHARED,
    /** The conductor, sender and receiver each have their own thread. Requires spare cores. */
    DEDICATED;

    private static final int MIN_PROCESSORS_FOR_SHARED = 8;

    /** Returns the mode for a machine: {@link #POLLER} below eight processors, and otherwise {@link #SHARED}. */
    public static DriverThreadingMode forProcessors(int processors) {
        return processors < MIN_PROCESSORS_FOR_SHARED ? POLLER : SHARED;
    }
}
