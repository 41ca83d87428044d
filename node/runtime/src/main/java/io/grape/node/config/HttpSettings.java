package io.grape.node.config;

import io.grape.common.config.Setting;
import io.grape.common.config.Settings;
import java.util.List;

/** Settings of the HTTP and gRPC servers that {@code grape serve} runs beside the node. */
public record HttpSettings(
        @Setting(
                key = "http.enabled",
                defaultValue = "true",
                description = "Serve REST, gRPC, the console, metrics and health probes")
        boolean enabled,

        @Setting(
                key = "http.host",
                defaultValue = "127.0.0.1",
                syntax = "address",
                description = "Bind address of the HTTP and gRPC servers")
        String host,

        @Setting(
                key = "http.port",
                defaultValue = "-1",
                min = HttpSettings.AUTOMATIC,
                max = 65_535,
                syntax = "TCP port",
                description = "HTTP port; 0 picks a free port; -1 is 6333 on a node with the default UDP port, and "
                        + "otherwise the UDP port's number if that is free")
        int port,

        @Setting(
                key = "http.grpc-port",
                defaultValue = "-1",
                min = HttpSettings.AUTOMATIC,
                max = 65_535,
                syntax = "TCP port",
                description = "gRPC port; 0 picks a free port; -1 is 6334 on a node with the default UDP port, and "
                        + "otherwise 0")
        int grpcPort,

        @Setting(
                key = "http.plain-text",
                defaultValue = "false",
                description = "Serve REST and gRPC without TLS even though tls.certificate is set, for example behind "
                        + "a proxy")
        boolean plainText,

        @Setting(
                key = "http.allowed-hosts",
                syntax = "list of host names",
                description = "Domain names under which a node without API keys accepts HTTP requests")
        List<String> allowedHosts,

        @Setting(
                key = "http.allowed-origins",
                syntax = "list, such as [\"https://app.example.org\"]",
                description = "Other origins whose web pages may call the REST API (CORS)")
        List<String> allowedOrigins) {
    /** Selects Qdrant's port if the node has the default UDP port, and otherwise a free one. */
    public static final int AUTOMATIC = -1;

    /** Validates the settings. */
    public HttpSettings {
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

    /** Returns the defaults. */
    public static HttpSettings defaults() {
        return Settings.defaults(HttpSettings.class);
    }

    /** Returns settings without servers. */
    public static HttpSettings disabled() {
        return new HttpSettings(false, defaults().host(), AUTOMATIC, AUTOMATIC, false, List.of(), List.of());
    }
}
