package io.grape.transport.tls;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The parsed contents of {@link TlsFiles} at one time.
 *
 * @param authorities the trusted certificates
 * @param chain the local certificate and its intermediates; empty for a client
 * @param key the private key; null for a client
 */
record KeyMaterial(
        List<X509Certificate> authorities,
        List<X509Certificate> chain,
        @Nullable PrivateKey key) {
    private static final Pattern KEY = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END PRIVATE KEY-----");

    /** Reads the files, and throws {@code INVALID_CONFIGURATION} unless the key belongs to the certificate, and that to the host. */
    static KeyMaterial read(TlsFiles files) {
        List<X509Certificate> authorities = certificates(files.ca());
        if (files.certificate() == null || files.key() == null) {
            return new KeyMaterial(authorities, List.of(), null);
        }
        List<X509Certificate> chain = certificates(files.certificate());
        if (files.host() != null) {
            HostCheck.run(files.certificate(), chain.getFirst(), files.host());
        }
        return new KeyMaterial(
                authorities, chain, privateKey(files.key(), chain.getFirst().getPublicKey()));
    }

    private static List<X509Certificate> certificates(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            List<X509Certificate> certificates =
                    CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            if (certificates.isEmpty()) {
                throw new CertificateException("it is empty");
            }
            return certificates;
        } catch (IOException | CertificateException e) {
            throw unusable(file, "PEM certificates", e);
        }
    }

    private static PrivateKey privateKey(Path file, PublicKey publicKey) {
        try {
            Matcher pem = KEY.matcher(Files.readString(file));
            if (!pem.find()) {
                throw new InvalidKeySpecException(
                        "it has no BEGIN PRIVATE KEY block; convert it with: openssl pkcs8 -topk8 -nocrypt");
            }
            PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1))));
            Signature signature = signatureFor(key);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            if (!signature.verify(signed)) {
                throw new InvalidKeySpecException("it does not belong to the certificate");
            }
            return key;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(file, "the certificate's PKCS #8 key", e);
        }
    }

    static Signature signatureFor(PrivateKey key) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        return signature;
    }

    private static GrapeException unusable(Path file, String contents, Exception cause) {
        return new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                "tls: cannot read " + contents + " from " + file + ": " + reason(cause),
                cause);
    }

    /** The message of a file system exception is often only the path. */
    static String reason(Exception cause) {
        return switch (cause) {
            case NoSuchFileException missing -> "no such file";
            case AccessDeniedException denied -> "permission denied";
            default -> String.valueOf(cause.getMessage());
        };
    }

    /** Returns why a peer with the same authorities would reject the local certificate now, if it would. */
    Optional<String> certificateProblem() {
        try {
            if (!chain.isEmpty()) {
                // TLS 1.3 has no key exchange algorithm by which to check the key usage.
                trustManager().checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            }
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of(reason(e));
        }
    }

    X509TrustManager trustManager() throws GeneralSecurityException {
        var anchors = authorities.stream()
                .map(authority -> new TrustAnchor(authority, null))
                .collect(Collectors.toSet());
        var parameters = new PKIXBuilderParameters(anchors, null);
        parameters.setRevocationEnabled(false);
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(new CertPathTrustManagerParameters(parameters));
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}
