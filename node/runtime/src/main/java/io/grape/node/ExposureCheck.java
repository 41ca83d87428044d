package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.SecuritySettings;
import io.grape.server.security.ServerKey;
import io.grape.transport.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps an unprotected UDP port from listening beyond loopback by accident. The port needs both API keys, which
 * authenticate clients, and TLS, which authenticates members. Thread-safe.
 */
public final class ExposureCheck {
    private ExposureCheck() {}

    /**
     * Checks that a node may listen on an endpoint. Modifies nothing, and may block on a DNS lookup.
     *
     * @return a warning if the port is exposed, but {@code security.insecure} permits that
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the node must not listen there
     */
    public static Optional<String> run(NodeConfig config, String bindEndpoint) {
        SecuritySettings security = config.operation().security();
        List<String> missing = new ArrayList<>();
        if (!security.requiresKeys()) {
            missing.add("API keys (security.keys-file or " + ServerKey.VARIABLE + ")");
        }
        if (security.tls() == null) {
            missing.add("TLS (tls.certificate, tls.key and tls.ca)");
        }
        if (missing.isEmpty() || Channels.resolve(bindEndpoint).getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        String risk = "anyone who reaches the Aeron port " + bindEndpoint + " can read and change all data; configure "
                + String.join(" and ", missing);
        if (security.insecure()) {
            return Optional.of(risk);
        }
        throw new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                "refusing to listen beyond loopback: " + risk + ", or pass --insecure (security.insecure) on a trusted"
                        + " network. To serve only REST and gRPC from a single node, set " + ServerKey.VARIABLE
                        + " and use --http-host (http.host) instead");
    }
}
