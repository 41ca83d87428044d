package io.grape.client;

import io.grape.client.internal.session.AeronNetwork;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.RelayNetwork;
import io.grape.client.internal.session.RelayUrl;
import io.grape.client.internal.session.SessionConfig;
import io.grape.codecs.GrapeException;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.DriverThreadingMode;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdleStrategy;
import io.grape.transport.tls.TlsContext;
import io.grape.transport.tls.TlsFiles;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts a client's network, with a media driver unless it uses URLs, and its polling thread, and waits for its first session. */
final class Connector {
    /** Space for the driver's own files and a few connections. */
    private static final long CLIENT_SPACE_BYTES = 40L * 1024 * 1024;

    /** Time between the duty cycles of an idle client. Must be shorter than the driver's 100 ms timers. */
    private static final long IDLE_PARK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The same for a client that does not run a driver, and that the driver wakes. */
    private static final long LOCAL_IDLE_PARK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A relay loses messages only with its connection, which ends the session. A resend would only add to a slow link's load. */
    private static final long MIN_RELAYED_ATTEMPT_NS = TimeUnit.SECONDS.toNanos(3);

    private Connector() {}

    /**
     * Returns a running core that has a session with at least one node.
     *
     * @param clientId identity used to deduplicate writes
     * @throws GrapeException with {@code TIMED_OUT} if no node responds, or with the node's error code if it rejects
     *     the session
     */
    static ClientCore open(ClientConfig config, long clientId, SecureRandom random, boolean isShared) {
        TlsContext tls =
                config.tlsCa() == null ? null : TlsContext.load(TlsFiles.trusting(config.tlsCa()), System::nanoTime);
        boolean isRelayed = RelayUrl.isUrl(config.endpoints().getFirst());
        SessionConfig session = new SessionConfig(
                config.endpoints(),
                clientId,
                config.firstSequence(),
                Math.max(config.attemptTimeout().toNanos(), isRelayed ? MIN_RELAYED_ATTEMPT_NS : 0),
                config.maxInFlight(),
                config.pinned(),
                config.credentials(),
                isShared,
                config.unorderedWrites());
        ClientCore core = isRelayed ? overRelay(config, session, tls, random) : overAeron(config, session, tls, random);
        core.start();
        try {
            core.awaitSession(config.connectTimeout().toNanos());
        } catch (GrapeException failure) {
            core.close();
            throw failure;
        }
        return core;
    }

    private static ClientCore overRelay(
            ClientConfig config, SessionConfig session, @Nullable TlsContext tls, SecureRandom random) {
        var poller =
                new WakeableIdleStrategy(IdleMode.of(config.idleStrategy()), WakeableIdleStrategy.SIGNALLED_PARK_NS);
        var network = new RelayNetwork(config.endpoints(), config.credentials(), tls, System::nanoTime, poller::wake);
        ClientCore core = new ClientCore(session, network, System::nanoTime, poller, random.nextLong());
        poller.enableDeepIdle(LOCAL_IDLE_PARK_NS, core::isIdle);
        return core;
    }

    private static ClientCore overAeron(
            ClientConfig config, SessionConfig session, @Nullable TlsContext tls, SecureRandom random) {
        DriverConfig driver = config.aeronDirectory() == null
                ? DriverConfig.embedded().withRequiredSpace(CLIENT_SPACE_BYTES)
                : DriverConfig.external(config.aeronDirectory());
        IdleMode idle = IdleMode.of(config.idleStrategy());
        DriverThreadingMode threads =
                DriverThreadingMode.forProcessors(Runtime.getRuntime().availableProcessors());
        DriverHandle handle =
                DriverHandle.forClient(driver.withIdleMode(idle).withThreadingMode(threads), random.nextLong());
        AeronNetwork network = new AeronNetwork(handle, tls, System::nanoTime);
        WakeableIdleStrategy poller = handle.pollerIdle(idle);
        ClientCore core = new ClientCore(session, network, System::nanoTime, poller, random.nextLong());
        // A ping that is late by the attempt timeout would end its session.
        long localParkNs = Math.min(LOCAL_IDLE_PARK_NS, config.attemptTimeout().toNanos() / 4);
        poller.enableDeepIdle(handle.isLocalClient() ? localParkNs : IDLE_PARK_NS, core::isIdle);
        handle.idle().enableDeepIdle(IDLE_PARK_NS, core::isIdle);
        return core;
    }
}
