package io.grape.codecs;

import java.security.SecureRandom;

/**
 * Marks the client of a gateway, so that no node counts a REST or gRPC request again as a native one. The mark is part
 * of the client id, because requests cannot gain fields. It grants nothing.
 */
public final class GatewayClientId {
    private static final int RANDOM_BITS = 48;
    private static final long MARK = 0x6777;

    private GatewayClientId() {}

    /** Returns a new id. */
    public static long generate() {
        return (MARK << RANDOM_BITS) | new SecureRandom().nextLong(1L << RANDOM_BITS);
    }

    /** Returns whether a session is a gateway's. Its unordered writes rule out most random ids that have the mark. */
    public static boolean matches(long clientId, boolean hasUnorderedWrites) {
        return hasUnorderedWrites && clientId >>> RANDOM_BITS == MARK;
    }
}
