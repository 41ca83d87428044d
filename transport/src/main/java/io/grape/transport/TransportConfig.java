package io.grape.transport;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/**
 * Endpoint and buffer sizes of a node's transport.
 *
 * <p>Each stream uses three term buffers at each end, and messages above one eighth of the term length are sent in
 * fragments. The defaults use up to 48 MiB per peer, and 12 MiB per client while space is ample.
 *
 * @param nodeId local node id
 * @param endpoint {@code host:port} to bind
 * @param tls the node's certificate, key and CA, or null for plain text
 * @param driver media driver settings
 * @param lengths buffer sizes
 * @param senders who may open streams
 * @param faults faults to inject on the Raft stream
 */
public record TransportConfig(
        int nodeId,
        String endpoint,
        @Nullable TlsFiles tls,
        DriverConfig driver,
        Lengths lengths,
        SenderPolicy senders,
        LinkFaults faults) {
    /** Allows unfragmented requests and responses of up to 256 KiB. */
    public static final int DEFAULT_CLIENT_TERM_LENGTH = 2 * 1024 * 1024;

    /** Default maximum length of an unfragmented request in bytes. */
    public static final int DEFAULT_MAX_MESSAGE_LENGTH = 256 * 1024;

    private static final int MIN_TERM_LENGTH = 64 * 1024;
    private static final int MAX_TERM_LENGTH = 128 * 1024 * 1024;
    private static final int MIN_MESSAGE_LENGTH = 1024;
    private static final int MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;

    /** Validates the settings. Error messages start with the name of the invalid setting. */
    public TransportConfig {
        if (Channels.port(endpoint) < 1 || endpoint.indexOf('|') >= 0) {
            throw invalid("endpoint", "'" + endpoint + "' is not host:port with a port of 1 to 65535");
        }
    }

    /**
     * Buffer sizes in bytes.
     *
     * @param peerTerm term length of peer streams; a power of two
     * @param clientTerm maximum term length of a client's streams; a power of two
     * @param maxMessage maximum length of an unfragmented request
     */
    public record Lengths(int peerTerm, int clientTerm, int maxMessage) {
        /** The peer term allows messages of 512 KiB, enough for a 256 KiB append and its headers. */
        public static final Lengths DEFAULT =
                new Lengths(4 * 1024 * 1024, DEFAULT_CLIENT_TERM_LENGTH, DEFAULT_MAX_MESSAGE_LENGTH);

        /** Validates the sizes. */
        public Lengths {
            checkTermLength("peerTermLength", peerTerm);
            checkTermLength("clientTermLength", clientTerm);
            if (maxMessage < MIN_MESSAGE_LENGTH || maxMessage > MAX_MESSAGE_LENGTH) {
                throw invalid(
                        "maxMessageLength",
                        "must be between " + MIN_MESSAGE_LENGTH + " and " + MAX_MESSAGE_LENGTH + " bytes, but was "
                                + maxMessage);
            }
        }
    }

    private static void checkTermLength(String key, int length) {
        if (length < MIN_TERM_LENGTH || length > MAX_TERM_LENGTH || Integer.bitCount(length) != 1) {
            throw invalid(
                    key,
                    "must be a power of two from " + MIN_TERM_LENGTH + " to " + MAX_TERM_LENGTH + " bytes, not "
                            + length);
        }
    }

    private static GrapeException invalid(String key, String reason) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, key + ": " + reason);
    }
}
