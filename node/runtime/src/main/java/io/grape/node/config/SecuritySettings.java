package io.grape.node.config;

import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.security.KeyAuthenticator;
import io.grape.server.security.ServerKey;
import io.grape.transport.tls.TlsFiles;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Client and peer authentication settings.
 *
 * @param keysFile file of hashed API keys, or null
 * @param serverKey the keys from the environment, or null; without them and a key file, all clients have full access
 * @param tls the certificate, key and CA of all listeners, or null for plain text without peer authentication
 * @param insecure whether any port may listen beyond loopback without API keys or TLS
 */
public record SecuritySettings(
        @Nullable Path keysFile,
        @Nullable ServerKey serverKey,

        @Nullable TlsFiles tls,
        boolean insecure) {

    /** Creates settings without a server key, under which unprotected ports listen only on loopback. */
    public SecuritySettings(@Nullable Path keysFile, @Nullable TlsFiles tls) {
        this(keysFile, null, tls, false);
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
        if (serverKey != null) {
            return serverKey.authenticator(fileKeys);
        }
        return fileKeys == null ? Authenticator.NONE : fileKeys;
    }

    /** Returns the CA file that a client of this cluster needs, or null without TLS. */
    public @Nullable Path tlsCa() {
        return tls == null ? null : tls.ca();
    }

    /** Returns settings with all authentication disabled. */
    public static SecuritySettings none() {
        return new SecuritySettings(null, null);
    }
}
