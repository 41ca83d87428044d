package io.grape.transport.tls;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/** Checks a host name as a peer's JDK will in the handshake (RFC 2818, section 3.1), for which it has no separate API. */
final class HostCheck {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private HostCheck() {}

    /** Throws {@code INVALID_CONFIGURATION} unless the certificate names the host. */
    static void run(Path file, X509Certificate certificate, String host) {
        try {
            List<String> addresses = alternativeNames(certificate, IP_ADDRESS);
            List<String> names = dnsNames(certificate);
            boolean isNamed = isAddress(host)
                    ? addresses.contains(InetAddress.getByName(host).getHostAddress())
                    : names.stream().anyMatch(name -> matches(name, host));
            if (!isNamed) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "tls: " + file + " is a certificate for the names " + names + " and the addresses " + addresses
                                + ", but this node's host is " + host + "; install this node's own, or issue one with"
                                + " 'grape certs --hosts " + host
                                + "'. One for REST and gRPC alone belongs in http.certificate");
            }
        } catch (CertificateParsingException | InvalidNameException | UnknownHostException e) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "tls: cannot compare the names in " + file + " with " + host, e);
        }
    }

    static boolean isAddress(String host) {
        return host.matches("\\d+(\\.\\d+){3}|.*:.*:.*");
    }

    /** The common name counts only if there is no DNS name. */
    private static List<String> dnsNames(X509Certificate certificate)
            throws CertificateParsingException, InvalidNameException {
        List<String> names = alternativeNames(certificate, DNS_NAME);
        return !names.isEmpty()
                ? names
                : new LdapName(certificate.getSubjectX500Principal().getName())
                        .getRdns().stream()
                                .filter(part -> part.getType().equals("CN"))
                                .map(part -> part.getValue().toString())
                                .toList();
    }

    private static List<String> alternativeNames(X509Certificate certificate, int type)
            throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? List.of()
                : names.stream()
                        .filter(name -> name.getFirst().equals(type))
                        .map(name -> name.get(1).toString())
                        .toList();
    }

    /** A wildcard stays within one label, which must not be the last. */
    private static boolean matches(String name, String host) {
        String pattern = "(?i)" + Pattern.quote(name).replace("*", "\\E[^.]*\\Q") + "\\.?";
        return name.lastIndexOf('*') <= name.lastIndexOf('.') && host.matches(pattern);
    }
}
