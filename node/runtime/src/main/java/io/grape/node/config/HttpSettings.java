package io.grape.node.config;

import java.util.List;

/**
 * Settings of the HTTP and gRPC servers that {@code grape serve} runs beside the node.
 *
 * @param enabled whether to start the servers
 * @param host bind address
 * @param port HTTP port, {@link #AUTOMATIC}, or 0 for any free port
 * @param grpcPort gRPC port, {@link #AUTOMATIC}, or 0 for any free port
 * @param plainText whether the servers use plain text even though the node has a certificate
 * @param allowedHosts further host names under which the HTTP server may be addressed
 * @param allowedOrigins other origins whose web pages may call the HTTP server, or {@code *} for all
 */
public record HttpSettings(
        boolean enabled,
        String host,
        int port,
        int grpcPort,
        boolean plainText,
        List<String> allowedHosts,
        List<String> allowedOrigins) {
    /** Selects Qdrant's port if the node has the default UDP port, and otherwise a free one. */
    public static final int AUTOMATIC = -1;

    private static final String LOOPBACK = "127.0.0.1";

    /** Validates the settings. */
    public HttpSettings {
        checkPort("http.port", port);
        checkPort("http.grpc-port", grpcPort);
        if (host.isBlank()) {
            throw NodeConfig.invalid("http.host must not be empty");
        }

        allowedHosts = List.copyOf(allowedHosts);
        allowedOrigins = List.copyOf(allowedOrigins);
        for (String origin : allowedOrigins) {
            if (!origin.matches("\\*|[A-Za-z][A-Za-z0-9+.-]*://[\\w.:\\[\\]-]+")) {
                throw NodeConfig.invalid("http.allowed-origins: '" + origin
                        + "' must be * or an origin without a path, such as https://app.example.org:8443");
            }
        }
    }

    private static void checkPort(String key, int port) {
        if (port < AUTOMATIC || port > 65_535) {
            throw NodeConfig.invalid(key + " must be between -1 and 65535, but was " + port);
        }
    }

    /** Returns settings for plain text on loopback. */
    public static HttpSettings defaults() {
        return new HttpSettings(true, LOOPBACK, AUTOMATIC, AUTOMATIC, false, List.of(), List.of());
    }

    /** Returns settings without servers. */
    public static HttpSettings disabled() {
        return new HttpSettings(false, LOOPBACK, AUTOMATIC, AUTOMATIC, false, List.of(), List.of());
    }
}
