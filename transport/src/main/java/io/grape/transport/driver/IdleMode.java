package io.grape.transport.driver;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Selects the idle strategy of an agent thread.
 *
 * <p>Parking on Linux overshoots by about 70 us, so the maximum park period of 100 us limits the added latency to
 * about 170 us.
 */
public enum IdleMode {
    /** Spins, then yields, then parks for up to 100 us. The default, suitable for machines with few cores. */
    BACKOFF,
    /** Yields the CPU without parking. Gives low latency when threads outnumber cores. */
    YIELD,
    /** Sleeps for 1 ms. Suitable for work that is not latency sensitive. */
    SLEEP,
    /** Spins continuously. Requires a dedicated core per thread. */
    BUSY_SPIN;

    private static final long MAX_SPINS = 10;
    private static final long MAX_YIELDS = 20;
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);
    private static final long MAX_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * Parses an idle mode.
     *
     * @param name {@code backoff}, {@code yield}, {@code sleep} or {@code busy-spin}; case-insensitive
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the name is unknown
     */
    public static IdleMode of(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "backoff" -> BACKOFF;
            case "yield" -> YIELD;
            case "sleep" -> SLEEP;
            case "busy-spin" -> BUSY_SPIN;
            default ->
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "idleStrategy: '" + name + "' is not one of backoff, yield, sleep, busy-spin");
        };
    }

    /** Creates an idle strategy. Strategies are stateful and must not be shared between threads. */
    public IdleStrategy newStrategy() {
        return switch (this) {
            case BACKOFF -> new BackoffIdleStrategy(MAX_SPINS, MAX_YIELDS, MIN_PARK_NS, MAX_PARK_NS);
            case YIELD -> new YieldingIdleStrategy();
            case SLEEP -> new SleepingIdleStrategy(SLEEP_NS);
            case BUSY_SPIN -> new BusySpinIdleStrategy();
        };
    }
}
