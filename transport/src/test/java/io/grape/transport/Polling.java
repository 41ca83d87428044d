package io.grape.transport;

import io.aeron.Subscription;
import io.grape.transport.driver.DriverHandle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for conditions, and finds free ports. */
public final class Polling {
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private Polling() {}

    /** Evaluates the condition until it holds; fails after half a minute. */
    public static void until(String what, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > LIMIT_NS) {
                throw new AssertionError("still not so after 30 s: " + what);
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Subscribes at a port that the system chooses, and drives the driver until that is known. */
    public static Subscription listening(DriverHandle driver, int streamId) {
        Subscription in = driver.aeron().addSubscription(Channels.listen("localhost:0"), streamId);
        until("a port", () -> {
            driver.doWork();
            return in.resolvedEndpoint() != null;
        });
        return in;
    }

    /** Returns "localhost:port" of a port that was free a moment ago. */
    public static String freeEndpoint() {
        try {
            return "localhost:" + FreePorts.find(1).getFirst();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
