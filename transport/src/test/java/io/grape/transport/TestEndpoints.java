package io.grape.transport;

import io.aeron.Subscription;
import io.grape.platform.testing.Wait;
import io.grape.transport.driver.DriverHandle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;

/** Test helpers that allocate endpoints and drive a transport. */
public final class TestEndpoints {
    private TestEndpoints() {}

    /** Runs a node's send work until an offer succeeds. */
    public static void untilSent(NodeTransport node, Supplier<SendOutcome> offer) {
        Wait.until("message sent", () -> {
            if (offer.get() == SendOutcome.SENT) {
                return true;
            }
            node.doSendWork();
            return false;
        });
    }

    /** Subscribes on an ephemeral port and runs the driver until the port is bound. */
    public static Subscription subscribeOnEphemeralPort(DriverHandle driver, int streamId) {
        Subscription subscription = driver.aeron().addSubscription(Channels.subscriptionUri("localhost:0"), streamId);
        Wait.until("port bound", () -> {
            driver.doWork();
            return subscription.resolvedEndpoint() != null;
        });
        return subscription;
    }

    /** Returns a {@code localhost:port} endpoint with a free port. */
    public static String freeEndpoint() {
        try {
            return "localhost:" + FreePorts.find(1).getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
