package io.grape.transport.driver;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.Locale;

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

    /**
     * Parses a threading mode.
     *
     * @param name {@code auto}, {@code poller}, {@code shared} or {@code dedicated}; case-insensitive
     * @param processors number of processors; {@code auto} selects {@link #POLLER} below eight and {@link #SHARED}
     *     otherwise
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the name is unknown
     */
    public static DriverThreadingMode of(String name, int processors) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "auto" -> processors < MIN_PROCESSORS_FOR_SHARED ? POLLER : SHARED;
            case "poller" -> POLLER;
            case "shared" -> SHARED;
            case "dedicated" -> DEDICATED;
            default ->
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "driverThreads: '" + name + "' is not one of auto, poller, shared, dedicated");
        };
    }
}
