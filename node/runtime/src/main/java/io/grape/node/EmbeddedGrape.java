package io.grape.node;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.common.FaultException;
import io.grape.node.config.NodeConfig;
import io.grape.platform.file.IoErrors;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Runs a node in the caller's process, with a client connected to it through shared memory.
 *
 * <p>The node gives the same guarantees as a standalone one: every write is journaled, and synced according to the
 * sync policy, before it is acknowledged. By default it forms a single-node cluster. If its configuration lists other
 * members, it is a regular member of that cluster and also serves remote clients.
 *
 * <p>The JVM must be started with the flags in {@code bin/jvm-flags}. Thread-safe.
 */
public final class EmbeddedGrape implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(60);

    private final GrapeNode node;
    private final GrapeClient client;

    private EmbeddedGrape(GrapeNode node, GrapeClient client) {
        this.node = node;
        this.client = client;
    }

    /**
     * Starts a single-node cluster on a free loopback port.
     *
     * @param dataDirectory the data directory, which is created if it does not exist
     * @throws io.grape.codecs.GrapeException if the node cannot start, for example with DATA_LOCKED or DISK_SPACE
     */
    public static EmbeddedGrape start(Path dataDirectory) {
        try {
            return start(NodeConfig.single(dataDirectory, FreePorts.find(1).getFirst()));
        } catch (IOException ex) {
            throw FaultException.io(
                    "cannot find a free UDP port on the loopback interface: " + IoErrors.reason(ex), ex);
        }
    }

    /**
     * Starts a node and waits for the client to open a session. Opening a session needs only this node, but writes
     * need a quorum.
     *
     * @param config the node configuration
     * @throws io.grape.codecs.GrapeException if the node cannot start, for example with PORT_IN_USE
     */
    public static EmbeddedGrape start(NodeConfig config) {
        return start(config, UnaryOperator.identity());
    }

    /**
     * Like {@link #start(NodeConfig)}, with custom client settings.
     *
     * @param config the node configuration
     * @param customizer adjusts the client configuration, whose connection settings are already filled in
     */
    public static EmbeddedGrape start(NodeConfig config, UnaryOperator<ClientConfig.Builder> customizer) {
        GrapeNode node = GrapeNode.launch(config);
        try {
            ClientConfig.Builder builder = node.clientConfig().connectTimeout(CONNECT_TIMEOUT);
            return new EmbeddedGrape(
                    node, GrapeClient.connect(customizer.apply(builder).build()));
        } catch (RuntimeException ex) {
            node.close();
            throw ex;
        }
    }

    /** Returns the client, which is closed by {@link #close}. */
    public GrapeClient client() {
        return client;
    }

    /** Returns the node, which is closed by {@link #close}. */
    public GrapeNode node() {
        return node;
    }

    /** Closes the client, then the node. Idempotent. */
    @Override
    public void close() {
        client.close();
        node.close();
    }
}
