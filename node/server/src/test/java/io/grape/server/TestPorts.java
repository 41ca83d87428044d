package io.grape.server;

import io.grape.transport.FreePorts;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds free ports. Never returns a port twice, because a stopped node may be restarted on its port. */
public final class TestPorts {
    private static final Set<Integer> ALLOCATED = ConcurrentHashMap.newKeySet();

    private TestPorts() {}

    public static int free() {
        try {
            int port = FreePorts.find(1).getFirst();
            return ALLOCATED.add(port) ? port : free();
        } catch (IOException e) {
            throw new AssertionError("no free port", e);
        }
    }
}
