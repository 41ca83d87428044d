package io.grape.server.http;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.IoErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Loads the HTTP server's TLS certificate. */
final class KeyStores {
    private KeyStores() {}

    /**
     * Creates a TLS context from the configured key store.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the key store is unusable; the message never
     *     includes the password
     */
    static SSLContext createSslContext(HttpSettings settings) {
        Path file = Objects.requireNonNull(settings.keyStore());
        Path passwordFile = Objects.requireNonNull(settings.passwordFile());
        char[] password = readPassword(passwordFile);
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, password);
            KeyManagerFactory keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keyManagers.init(store, password);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManagers.getKeyManagers(), null, null);
            return context;
        } catch (IOException | GeneralSecurityException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "http.tls-keystore: " + file + " cannot be read as PKCS #12 with the password in " + passwordFile
                            + ": " + IoErrors.reason(ex),
                    ex);
        } finally {
            Arrays.fill(password, '\0');
        }
    }

    private static char[] readPassword(Path file) {
        try {
            return Files.readString(file).lines().findFirst().orElse("").toCharArray();
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "http.tls-password-file: cannot read " + file + ": " + IoErrors.reason(ex),
                    ex);
        }
    }
}
