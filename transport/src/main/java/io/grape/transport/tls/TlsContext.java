package io.grape.transport.tls;

import io.grape.codecs.GrapeException;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates TLS engines from the current contents of {@link TlsFiles}.
 *
 * <p>The files are checked when they are used, at most once per second. If they are unusable, for example because the
 * certificate is another host's, or its key has not been replaced yet, the previous contents stay in effect. Thread-safe.
 */
public final class TlsContext {
    static final long RELOAD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);
    private static final String PROTOCOL = "TLSv1.3";
    private static final List<String> CIPHER_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private final TlsFiles files;
    private final NanoClock clock;
    private List<String> contents;
    private KeyMaterial current;
    private KeyMaterial previous;
    private int generation;
    private long lastCheckNs;
    private Optional<String> reloadFailure = Optional.empty();

    private TlsContext(TlsFiles files, NanoClock clock, List<String> contents, KeyMaterial material) {
        this.files = files;
        this.clock = clock;
        this.contents = contents;
        this.current = material;
        this.previous = material;
        this.lastCheckNs = clock.nanoTime();
    }

    /**
     * Reads the files.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if one is unusable
     */
    public static TlsContext load(TlsFiles files, NanoClock clock) {
        return new TlsContext(files, clock, contentsOf(files), read(files));
    }

    /**
     * An untrusted certificate is reported but used. Keeping the previous files instead could keep a withdrawn CA
     * trusted, or ignore a certificate that becomes valid a moment later.
     */
    private static KeyMaterial read(TlsFiles files) {
        KeyMaterial material = KeyMaterial.read(files);
        material.certificateProblem()
                .ifPresent(problem -> LOG.error(
                        "TLS certificate is not trusted: certificate={} ca={} error=\"{}\". Peers and clients with"
                                + " this CA file will reject new connections; add the issuer to it, or renew the"
                                + " certificate",
                        files.certificate(),
                        files.ca(),
                        problem));
        return material;
    }

    private static List<String> contentsOf(TlsFiles files) {
        List<String> contents = new ArrayList<>();
        for (Path file : Arrays.asList(files.ca(), files.certificate(), files.key())) {
            try {
                contents.add(file == null ? "" : Files.readString(file, StandardCharsets.ISO_8859_1));
            } catch (IOException e) {
                // Counts as a change, so that the reload reports the error.
                contents.add(e.toString());
            }
        }
        return contents;
    }

    /** Returns the current key material. May read the files. */
    synchronized KeyMaterial material() {
        if (clock.nanoTime() - lastCheckNs >= RELOAD_INTERVAL_NS) {
            lastCheckNs = clock.nanoTime();
            List<String> latest = contentsOf(files);
            if (!latest.equals(contents)) {
                contents = latest;
                reload();
            }
        }
        return current;
    }

    /** Returns the earliest expiry in the current certificate chain, in Unix seconds, or 0 if there is none. */
    public long certificateExpiry() {
        return material().chain().stream()
                .mapToLong(certificate -> certificate.getNotAfter().toInstant().getEpochSecond())
                .min()
                .orElse(0);
    }

    /** Returns why the files' current contents are not in effect, if they are not. May read the files. */
    public synchronized Optional<String> reloadFailure() {
        material();
        return reloadFailure;
    }

    private void reload() {
        try {
            KeyMaterial next = read(files);
            previous = current;
            current = next;
            generation++;
            reloadFailure = Optional.empty();
            LOG.info("TLS files reloaded: {}", files);
        } catch (GrapeException e) {
            reloadFailure = Optional.of(String.valueOf(e.getMessage()));
            LOG.error("TLS reload failed, keeping the previous certificates: {}", e.getMessage());
        }
    }

    /**
     * Creates an engine. Each has a context of its own, so that no session is resumed and every connection verifies
     * certificates.
     *
     * @param serverHost the name that the server's certificate must contain, or null to create a server
     * @param isMutual whether a server requires a client certificate
     */
    SSLEngine newEngine(KeyMaterial trust, @Nullable String serverHost, boolean isMutual)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance(PROTOCOL);
        context.init(new KeyManager[] {keyManager()}, new TrustManager[] {trust.trustManager()}, null);
        SSLEngine engine = context.createSSLEngine(serverHost, -1);
        engine.setUseClientMode(serverHost != null);
        var parameters = new SSLParameters(CIPHER_SUITES.toArray(String[]::new), new String[] {PROTOCOL});
        parameters.setNeedClientAuth(isMutual);
        parameters.setEndpointIdentificationAlgorithm(serverHost == null ? null : "HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Returns a context for HTTPS clients that trusts only the CA file's current certificates. */
    public SSLContext httpsClientContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {material().trustManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK does not provide TLS", e);
        }
    }

    /** Returns a key manager that presents the current certificate in each handshake. */
    public KeyManager keyManager() {
        return new ReloadingKeyManager();
    }

    private synchronized @Nullable String aliasFor(String... keyTypes) {
        PrivateKey key = material().key();
        return key != null && List.of(keyTypes).contains(key.getAlgorithm()) ? Integer.toString(generation) : null;
    }

    /** A handshake fetches the key and the chain separately, so both must survive a reload in between. */
    private synchronized KeyMaterial byAlias(String alias) {
        return alias.equals(Integer.toString(generation)) ? current : previous;
    }

    private final class ReloadingKeyManager extends X509ExtendedKeyManager {
        @Override
        public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return aliasFor(keyTypes);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return aliasFor(keyType);
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return aliasFor(keyTypes);
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return aliasFor(keyType);
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return getServerAliases(keyType, issuers);
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return Stream.ofNullable(aliasFor(keyType)).toArray(String[]::new);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return byAlias(alias).chain().toArray(X509Certificate[]::new);
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            return byAlias(alias).key();
        }
    }
}
