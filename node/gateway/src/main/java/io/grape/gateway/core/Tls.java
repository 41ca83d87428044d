package io.grape.gateway.core;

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
import javax.net.ssl.KeyManagerFactory;

/**
 * The location of a server certificate.
 *
 * @param keyStore PKCS #12 file with the certificate and its private key
 * @param passwordFile file whose first line is the key store's password
 */
public record Tls(Path keyStore, Path passwordFile) {
    /**
     * Loads the certificate.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if a file is unusable
     */
    public KeyManagerFactory keyManagers() {
        char[] password = readPassword();
        try (InputStream in = Files.newInputStream(keyStore)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, password);
            KeyManagerFactory keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keyManagers.init(store, password);
            return keyManagers;
        } catch (IOException | GeneralSecurityException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "http.tls-keystore: " + keyStore + " cannot be read as PKCS #12 with the password in "
                            + passwordFile + ": " + IoErrors.reason(ex),
                    ex);
        } finally {
            Arrays.fill(password, '\0');
        }
    }

    private char[] readPassword() {
        try {
            return Files.readString(passwordFile).lines().findFirst().orElse("").toCharArray();
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "http.tls-password-file: cannot read " + passwordFile + ": " + IoErrors.reason(ex),
                    ex);
        }
    }
}
