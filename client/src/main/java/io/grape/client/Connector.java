package io.grape.client;

import io.grape.client.session.AeronNetwork;
import io.grape.client.session.ClientCore;
import io.grape.client.session.ClientNetwork;
import io.grape.client.session.SessionConfig;
import io.grape.codecs.GrapeException;
import io.grape.transport.SourceAddress;
import io.grape.transport.StreamId;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.DriverThreadingMode;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdleStrategy;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;

/** Starts a client's media driver, network and polling thread, and waits for its first session. */
final class Connector {
    /** Space for the term buffers of three request publications and three reply images. */
    private static final long CLIENT_SPACE_BYTES = 40L * 1024 * 1024;

    /** Lower stream ids are reserved for the cluster. */
    private static final int FIRST_IPC_STREAM_ID = 1_000;

    /** Time between the duty cycles of an idle client. Must be shorter than the driver's 100 ms timers. */
    private static final long IDLE_PARK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private Connector() {}

    /**
     * Returns a running core that has a session with at least one node.
     *
     * @param clientId identity used to deduplicate writes
     * @throws GrapeException with {@code TIMED_OUT} if no node responds, or with the node's error code if it rejects
     *     the session
     */
    static ClientCore open(ClientConfig config, long clientId, SecureRandom random) {
        DriverConfig driver = config.aeronDirectory() == null
                ? DriverConfig.embedded().withRequiredSpace(CLIENT_SPACE_BYTES)
                : DriverConfig.external(config.aeronDirectory());
        IdleMode idle = IdleMode.of(config.idleStrategy());
        DriverThreadingMode threads =
                DriverThreadingMode.of("auto", Runtime.getRuntime().availableProcessors());
        DriverHandle handle =
                DriverHandle.forClient(driver.withIdleMode(idle).withThreadingMode(threads), random.nextLong());
        AeronNetwork network = openNetwork(config, handle, random);
        SessionConfig session = new SessionConfig(
                config.endpoints(),
                clientId,
                config.firstSequence(),
                config.attemptTimeout().toNanos(),
                config.maxInFlight(),
                config.pinned(),
                config.credentials());
        WakeableIdleStrategy poller = handle.pollerIdle(idle);
        ClientCore core = new ClientCore(session, network, System::nanoTime, poller, random.nextLong());
        poller.enableDeepIdle(IDLE_PARK_NS, core::isIdle);
        handle.idle().enableDeepIdle(IDLE_PARK_NS, core::isIdle);
        core.start();
        try {
            core.awaitSession(config.connectTimeout().toNanos());
        } catch (GrapeException failure) {
            core.close();
            throw failure;
        }
        return core;
    }

    private static String responseHost(ClientConfig config) {
        String configuredHost = config.responseHost();
        return configuredHost != null
                ? configuredHost
                : SourceAddress.selectFor(config.endpoints().stream()
                        .filter(endpoint -> !endpoint.equals(ClientNetwork.IPC_ENDPOINT))
                        .toList());
    }

    /** Opens the network, closing the driver on failure so that it does not leak. */
    private static AeronNetwork openNetwork(ClientConfig config, DriverHandle handle, SecureRandom random) {
        try {
            return AeronNetwork.open(
                    handle,
                    responseHost(config),
                    config.usesIpc(),
                    config.usesIpc() ? random.nextInt(FIRST_IPC_STREAM_ID, Integer.MAX_VALUE) : StreamId.EGRESS,
                    System::nanoTime);
        } catch (RuntimeException failure) {
            handle.close();
            throw failure;
        }
    }
}
