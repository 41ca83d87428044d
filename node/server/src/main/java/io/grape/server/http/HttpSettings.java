package io.grape.server.http;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Settings of the HTTP server for metrics, health probes and status pages.
 *
 * @param enabled whether to start the server
 * @param host bind address; loopback by default
 * @param port TCP port, {@link #USE_NODE_PORT}, or 0 for an ephemeral port
 * @param keyStore PKCS #12 file with the certificate and private key, or null for plain HTTP
 * @param passwordFile file whose first line is the key store password
 */
public record HttpSettings(
        boolean enabled,
        String host,
        int port,
        @Nullable Path keyStore,
        @Nullable Path passwordFile) {
    /** Selects the TCP port with the same number as the node's UDP port. */
    public static final int USE_NODE_PORT = -1;

    /** The default bind address. */
    public static final String LOOPBACK = "127.0.0.1";

    /** Validates the settings. */
    public HttpSettings {
        if (port < USE_NODE_PORT || port > 65_535) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "http.port must be between -1 and 65535, but was " + port);
        }
        if (host.isBlank()) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "http.host must not be empty");
        }
        if ((keyStore == null) != (passwordFile == null)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "http.tls-keystore and http.tls-password-file must be set together");
        }
    }

    /** Returns settings for plain HTTP on loopback, using the node's port number. */
    public static HttpSettings defaults() {
        return new HttpSettings(true, LOOPBACK, USE_NODE_PORT, null, null);
    }

    /** Returns settings that disable the server, for embedded nodes. */
    public static HttpSettings disabled() {
        return new HttpSettings(false, LOOPBACK, USE_NODE_PORT, null, null);
    }

    /** Returns whether TLS is enabled. */
    public boolean isSecure() {
        return keyStore != null;
    }
}
