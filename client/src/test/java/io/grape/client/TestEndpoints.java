package io.grape.client;

import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Allocates endpoints for tests. */
public final class TestEndpoints {
    private TestEndpoints() {}

    /** Returns a {@code localhost} endpoint whose port is currently unused. */
    public static String freeEndpoint() {
        try {
            return "localhost:" + FreePorts.find(1).getFirst();
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
    }
}
