package io.grape.client;

import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.ClientCore;
import java.time.Duration;

/** Creates clients for the tests of other packages. */
public final class TestClients {
    private TestClients() {}

    /** Returns a client on a session layer that has its own network and clock. */
    public static GrapeClient over(ClientCore core, long clientId, Duration timeout) {
        return new GrapeClient(clientId, new RequestRouter(core, true, timeout.toNanos()));
    }
}
