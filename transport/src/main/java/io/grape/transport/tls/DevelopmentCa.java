package io.grape.transport.tls;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import javax.security.auth.x500.X500Principal;

/**
 * Issues certificates from the private CA of one cluster, with P-256 keys.
 *
 * <p>The JDK signs and parses certificates but has no public API to encode one, so this class writes the few DER
 * structures of RFC 5280, section 4.1. Not safe for concurrent use of one directory.
 */
public final class DevelopmentCa {
    /** Lifetime of a node's certificate. That of the CA is ten times as long. */
    public static final Duration VALIDITY = Duration.ofDays(365);

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int KEY_ID = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;
    private static final int EXTENSIONS = 0xA3;

    private static final String VERSION_3 = "a003020102";
    private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
    private static final String TRUE = "0101ff";
    private static final String SUBJECT_KEY_ID = "0603551d0e";
    private static final String CRITICAL_KEY_USAGE = "0603551d0f" + TRUE;
    private static final String SUBJECT_ALT_NAME = "0603551d11";
    private static final String CRITICAL_BASIC_CONSTRAINTS = "0603551d13" + TRUE;
    private static final String AUTHORITY_KEY_ID = "0603551d23";
    private static final String EXTENDED_KEY_USAGE = "0603551d25";
    private static final String DIGITAL_SIGNATURE = "03020780";
    private static final String CERTIFICATE_SIGNING = "03020204";
    private static final String SERVER_AUTH = "06082b06010505070301";
    private static final String CLIENT_AUTH = "06082b06010505070302";
    private static final SecureRandom RANDOM = new SecureRandom();

    private record Issuer(X500Principal name, PrivateKey key) {}

    private DevelopmentCa() {}

    /**
     * Writes {@code NAME.pem} and {@code NAME.key}, replacing earlier ones. They are signed by {@code ca.pem} and
     * {@code ca.key} in the same directory, which are created unless they exist.
     *
     * @param hosts the DNS names and IP addresses under which the node is reached
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if an argument is invalid or a file is unusable
     */
    public static TlsFiles issue(Path directory, String name, List<String> hosts) {
        return issue(directory, name, hosts, VALIDITY);
    }

    /** Like {@link #issue(Path, String, List)}, for a certificate that expires after the given time. */
    public static TlsFiles issue(Path directory, String name, List<String> hosts, Duration validity) {
        if (!name.matches("\\w[\\w.-]*") || name.equalsIgnoreCase("ca") || hosts.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "cannot issue certificate '" + name + "' for " + hosts
                            + "; give at least one host, and a name other than 'ca' of letters, digits, dots and hyphens");
        }
        Path ca = directory.resolve("ca.pem");
        Path caKey = directory.resolve("ca.key");
        try {
            byte[] names = alternativeNames(hosts);
            PrivateFiles.createDirectories(directory);
            if (!Files.exists(ca) && !Files.exists(caKey)) {
                createAuthority(directory);
            }
            KeyMaterial authority = KeyMaterial.read(new TlsFiles(ca, ca, caKey));
            X509Certificate root = authority.chain().getFirst();
            if (!root.getPublicKey().getAlgorithm().equals("EC")) {
                throw new CertificateException(ca + " was not created by Grape; use an empty directory");
            }
            KeyPair keys = newKeys();
            byte[] extensions = der(
                    SEQUENCE,
                    extension(AUTHORITY_KEY_ID, der(SEQUENCE, der(KEY_ID, keyIdOf(root)))),
                    extension(CRITICAL_KEY_USAGE, hex(DIGITAL_SIGNATURE)),
                    extension(EXTENDED_KEY_USAGE, der(SEQUENCE, hex(SERVER_AUTH), hex(CLIENT_AUTH))),
                    extension(SUBJECT_ALT_NAME, names));
            var issuer = new Issuer(root.getSubjectX500Principal(), Objects.requireNonNull(authority.key()));
            return save(
                    directory, name, keys, sign(issuer, new X500Principal("CN=" + name), keys, validity, extensions));
        } catch (IOException | GeneralSecurityException e) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "cannot issue a certificate in " + directory + ": " + KeyMaterial.reason(e),
                    e);
        }
    }

    private static void createAuthority(Path directory) throws IOException, GeneralSecurityException {
        KeyPair keys = newKeys();
        var name = new X500Principal("CN=Grape cluster CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        byte[] extensions = der(
                SEQUENCE,
                extension(SUBJECT_KEY_ID, der(OCTET_STRING, keyId(keys.getPublic()))),
                extension(CRITICAL_BASIC_CONSTRAINTS, der(SEQUENCE, hex(TRUE))),
                extension(CRITICAL_KEY_USAGE, hex(CERTIFICATE_SIGNING)));
        save(
                directory,
                "ca",
                keys,
                sign(new Issuer(name, keys.getPrivate()), name, keys, VALIDITY.multipliedBy(10), extensions));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /** Another tool may have created the CA, with another digest. Its id follows the headers of two short octet strings. */
    private static byte[] keyIdOf(X509Certificate authority) throws GeneralSecurityException {
        byte[] extension = authority.getExtensionValue("2.5.29.14");
        return extension == null ? keyId(authority.getPublicKey()) : Arrays.copyOfRange(extension, 4, extension.length);
    }

    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
    }

    private static byte[] alternativeNames(List<String> hosts) throws IOException, CertificateException {
        List<byte[]> names = new ArrayList<>();
        for (String host : hosts) {
            if (HostCheck.isAddress(host)) {
                names.add(der(IP_ADDRESS, InetAddress.getByName(host).getAddress()));
            } else if (host.matches("(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]*")) {
                names.add(der(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII)));
            } else {
                throw new CertificateException("'" + host + "' is not a DNS name or IP address without a port");
            }
        }
        return der(SEQUENCE, names.toArray(byte[][]::new));
    }

    private static byte[] sign(Issuer issuer, X500Principal subject, KeyPair keys, Duration validity, byte[] extensions)
            throws GeneralSecurityException {
        // Allows for clocks that are behind.
        Instant start = Instant.now().minus(Duration.ofHours(1));
        byte[] body = der(
                SEQUENCE,
                hex(VERSION_3),
                der(INTEGER, new BigInteger(127, RANDOM).toByteArray()),
                hex(ECDSA_WITH_SHA256),
                issuer.name().getEncoded(),
                der(SEQUENCE, time(start), time(start.plus(validity))),
                subject.getEncoded(),
                keys.getPublic().getEncoded(),
                der(EXTENSIONS, extensions));
        Signature signature = KeyMaterial.signatureFor(issuer.key());
        signature.update(body);
        return der(SEQUENCE, body, hex(ECDSA_WITH_SHA256), der(BIT_STRING, new byte[1], signature.sign()));
    }

    private static byte[] time(Instant instant) {
        var utc = instant.atOffset(ZoneOffset.UTC);
        boolean isShort = utc.getYear() < 2050;
        String text = DateTimeFormatter.ofPattern((isShort ? "yy" : "yyyy") + "MMddHHmmss'Z'", Locale.ROOT)
                .format(utc);
        return der(isShort ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] extension(String type, byte[] value) {
        return der(SEQUENCE, hex(type), der(OCTET_STRING, value));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static byte[] der(int tag, byte[]... parts) {
        var out = new ByteArrayOutputStream();
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
        out.write(tag);
        out.write(lengthBytes == 0 ? length : 0x80 | lengthBytes);
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >>> (i * Byte.SIZE));
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static TlsFiles save(Path directory, String name, KeyPair keys, byte[] certificate) throws IOException {
        Path key = directory.resolve(name + ".key");
        Path pem = directory.resolve(name + ".pem");
        PrivateFiles.replace(key, pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
        PrivateFiles.publish(pem, pem("CERTIFICATE", certificate));
        return new TlsFiles(directory.resolve("ca.pem"), pem, key);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }
}
