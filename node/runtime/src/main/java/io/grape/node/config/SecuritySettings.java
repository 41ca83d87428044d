package io.grape.node.config;

import io.grape.common.config.Setting;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.security.KeyAuthenticator;
import io.grape.server.security.ServerKey;
import io.grape.server.security.TokenAuthenticator;
import io.grape.transport.Channels;
import io.grape.transport.tls.TlsFiles;
import java.nio.file.Path;
import org.agrona.concurrent.SystemEpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Client and peer authentication settings.
 *
 * @param serverKey the keys from the environment, or null; without them and a key file, clients need no key
 */
public record SecuritySettings(
        @Setting(
                key = "security.keys-file",
                description = "File of hashed API keys, managed with grape keys; without it or GRAPE_SERVER_API_KEY, "
                        + "only the node's own user and root have access")
        @Nullable
        Path keysFile,

        @Nullable ServerKey serverKey,

        @Setting(
                key = "security.insecure",
                defaultValue = "false",
                description = "Serve other machines and other users without API keys or TLS; set by --insecure")
        boolean insecure,

        @Setting(
                key = "tls.certificate",
                description = "PEM certificate chain for Aeron, REST and gRPC; if unset, traffic is plain text and "
                        + "peers are not authenticated")
        @Nullable
        Path certificate,

        @Setting(key = "tls.key", description = "Unencrypted PKCS #8 PEM key of the certificate") @Nullable
        Path key,

        @Setting(key = "tls.ca", description = "PEM certificates of the CAs that sign the certificates of nodes")
        @Nullable
        Path ca,

        @Setting(
                key = "http.certificate",
                description = "PEM certificate chain for REST and gRPC, in place of tls.certificate")
        @Nullable
        Path httpCertificate,

        @Setting(key = "http.key", description = "Unencrypted PKCS #8 PEM key of http.certificate") @Nullable
        Path httpKey) {

    /** Validates the settings. */
    public SecuritySettings {
        if ((httpCertificate == null) != (httpKey == null)) {
            throw NodeConfig.invalid("http.certificate and http.key must be set together");
        }
        if ((certificate == null) != (ca == null) || (key == null) != (ca == null)) {
            throw NodeConfig.invalid(
                    "tls.certificate, tls.key and tls.ca must be set together; 'grape certs' creates them for development");
        }
    }

    /** Returns the certificate, key and CA of the node, or null for plain text without peer authentication. */
    public @Nullable TlsFiles tls() {
        return ca == null ? null : new TlsFiles(ca, certificate, key);
    }

    /** Like {@link #tls}, but the certificate must name the host of the node's {@code host:port}. */
    public @Nullable TlsFiles tlsFor(String endpoint) {
        return ca == null ? null : new TlsFiles(ca, certificate, key, Channels.host(endpoint));
    }

    /** Returns the files that only REST and gRPC use, or null. The node does not know their CA, or the names that clients use. */
    public @Nullable TlsFiles httpTls() {
        return httpCertificate == null ? null : new TlsFiles(httpCertificate, httpCertificate, httpKey);
    }

    /** Returns whether clients need an API key. */
    public boolean requiresKeys() {
        return keysFile != null || serverKey != null;
    }

    /**
     * Returns an authenticator for the configured keys, which the caller must close.
     *
     * @param audit receives the changes to the key file
     * @throws io.grape.codecs.GrapeException with {@code INVALID_CONFIGURATION} if the key file cannot be read
     */
    public Authenticator openAuthenticator(AuditLog audit) {
        Authenticator fileKeys = keysFile == null ? null : KeyAuthenticator.open(keysFile, audit);
        Authenticator keys = serverKey == null ? fileKeys : serverKey.authenticator(fileKeys);
        return keys == null ? Authenticator.NONE : new TokenAuthenticator(keys, SystemEpochClock.INSTANCE);
    }

    /** Returns the CA file that a client of this cluster needs, or null without TLS. */
    public @Nullable Path tlsCa() {
        return ca;
    }

    /** Returns settings with all authentication disabled. */
    public static SecuritySettings none() {
        return new SecuritySettings(null, null, false, null, null, null, null, null);
    }
}
