package io.grape.transport.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of a node or client.
 *
 * @param ca the trusted CA certificates
 * @param certificate a node's certificate, followed by any intermediate ones; null for a client
 * @param key the certificate's unencrypted PKCS #8 key; null for a client
 * @param host the DNS name or IP address that the certificate must name, or null to accept any
 */
public record TlsFiles(
        Path ca,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable String host) {
    /** Creates files whose certificate may name any host. */
    public TlsFiles(Path ca, @Nullable Path certificate, @Nullable Path key) {
        this(ca, certificate, key, null);
    }

    /** Returns the files of a client, which verifies nodes but has no certificate. */
    public static TlsFiles trusting(Path ca) {
        return new TlsFiles(ca, null, null);
    }
}
