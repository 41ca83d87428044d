package io.grape.transport;

import io.aeron.driver.Configuration;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.agrona.SystemUtil;

/**
 * Builds Aeron channel URIs and validates those supplied by untrusted clients.
 *
 * <p>Thread-safe.
 */
public final class Channels {
    /** Channel for clients that share the node's media driver. */
    public static final String IPC = "aeron:ipc";

    private static final String UDP_ENDPOINT = "aeron:udp?endpoint=";
    private static final int MAX_RESPONSE_CHANNEL_LENGTH = 280;
    private static final int MAX_PORT = 65_535;

    /** Aeron's default MTU, which fits in an Ethernet frame together with the IP and UDP headers. */
    static final int DEFAULT_MTU_LENGTH = 1408;

    /** MTU for loopback, which supports up to 64 KiB. Larger datagrams need fewer system calls. */
    public static final int LOOPBACK_MTU_LENGTH = 32 * 1024;

    private static final int MIN_MTUS_PER_TERM = 8;

    private Channels() {}

    /**
     * Returns the channel URI for subscribing on an endpoint.
     *
     * @param endpoint endpoint in {@code host:port} form; port 0 selects an ephemeral port
     */
    public static String subscriptionUri(String endpoint) {
        return UDP_ENDPOINT + endpoint;
    }

    /**
     * Returns the channel URI for publishing to an endpoint.
     *
     * @param endpoint endpoint in {@code host:port} form
     * @param termLengthBytes term length, a power of two; the maximum message length is one eighth of it
     */
    public static String publicationUri(String endpoint, int termLengthBytes) {
        return UDP_ENDPOINT + endpoint + "|term-length=" + termLengthBytes + "|mtu="
                + mtuLength(endpoint, termLengthBytes);
    }

    /**
     * Validates the response channel requested by a client and returns the URI to publish on. The client may choose
     * the endpoint but no other channel parameter.
     *
     * @param requested untrusted URI, either {@code aeron:udp?endpoint=host:port} or {@code aeron:ipc}
     * @param termLengthBytes term length, a power of two
     * @param ipcAllowed whether IPC clients are accepted
     * @throws GrapeException with {@code MALFORMED_MESSAGE} if the channel is invalid or not allowed
     */
    public static String responseUri(String requested, int termLengthBytes, boolean ipcAllowed) {
        if (requested.length() > MAX_RESPONSE_CHANNEL_LENGTH) {
            throw malformed("URI is longer than " + MAX_RESPONSE_CHANNEL_LENGTH + " characters");
        }
        if (requested.equals(IPC)) {
            if (!ipcAllowed) {
                throw malformed("IPC ingress is disabled on this node");
            }
            return IPC + "?term-length=" + termLengthBytes;
        }
        if (!requested.startsWith(UDP_ENDPOINT)) {
            throw malformed("expected aeron:udp?endpoint=host:port");
        }
        String endpoint = requested.substring(UDP_ENDPOINT.length());
        checkEndpoint(endpoint);
        return publicationUri(endpoint, termLengthBytes);
    }

    private static void checkEndpoint(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        if (colon < 1) {
            throw malformed("endpoint must be host:port");
        }
        String host = endpoint.substring(0, colon);
        for (int i = 0; i < host.length(); i++) {
            if (!isHostCharacter(host.charAt(i))) {
                throw malformed("host name contains an illegal character");
            }
        }
        if (port(endpoint) < 1) {
            throw malformed("port must be between 1 and 65535");
        }
        if (isMulticast(host)) {
            throw malformed("multicast and broadcast addresses are not allowed");
        }
    }

    private static boolean isHostCharacter(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '-'
                || c == '_'
                || c == '['
                || c == ']'
                || c == ':';
    }

    private static boolean isMulticast(String host) {
        if (host.startsWith("[")) {
            return host.regionMatches(true, 1, "ff", 0, 2);
        }
        int dot = host.indexOf('.');
        if (dot < 1 || !host.matches("[0-9.]+")) {
            return false;
        }
        int firstOctet = 0;
        for (int i = 0; i < dot; i++) {
            int digit = Character.digit(host.charAt(i), 10);
            if (firstOctet > 255) {
                return false;
            }
            firstOctet = firstOctet * 10 + digit;
        }
        return firstOctet >= 224;
    }

    /** Returns the port (0 to 65535) of a {@code host:port} endpoint, or -1 if it is missing or invalid. */
    static int port(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        int digits = endpoint.length() - colon - 1;
        if (colon < 1 || digits < 1 || digits > 5) {
            return -1;
        }
        int port = 0;
        for (int i = colon + 1; i < endpoint.length(); i++) {
            char c = endpoint.charAt(i);
            if (c < '0' || c > '9') {
                return -1;
            }
            port = port * 10 + (c - '0');
        }
        return port <= MAX_PORT ? port : -1;
    }

    /** Returns the host of a {@code host:port} endpoint, without the brackets around an IPv6 address. */
    static String host(String endpoint) {
        String host = endpoint.substring(0, Math.max(0, endpoint.lastIndexOf(':')));
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** Selects the MTU for an endpoint. The {@code aeron.mtu.length} system property overrides the default. */
    private static int mtuLength(String endpoint, int termLengthBytes) {
        int defaultMtu = isLoopback(host(endpoint)) ? LOOPBACK_MTU_LENGTH : DEFAULT_MTU_LENGTH;
        return Math.min(
                SystemUtil.getSizeAsInt(Configuration.MTU_LENGTH_PROP_NAME, defaultMtu),
                termLengthBytes / MIN_MTUS_PER_TERM);
    }

    /** Recognises only {@code localhost} and address literals, because a DNS lookup could block. */
    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.matches("127(\\.\\d{1,3}){1,3}");
    }

    /**
     * Resolves a {@code host:port} endpoint to a socket address.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the endpoint is malformed or its host cannot be
     *     resolved
     */
    static InetSocketAddress resolve(String endpoint) {
        int port = port(endpoint);
        if (port < 0) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "endpoint: '" + endpoint + "' is not host:port with port 0-65535");
        }
        try {
            return new InetSocketAddress(InetAddress.getByName(host(endpoint)), port);
        } catch (UnknownHostException e) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "endpoint: cannot resolve the host of '" + endpoint + "'; use an address of this machine",
                    e);
        }
    }

    private static GrapeException malformed(String reason) {
        return new GrapeException(ErrorCode.MALFORMED_MESSAGE, "invalid response channel: " + reason);
    }
}
