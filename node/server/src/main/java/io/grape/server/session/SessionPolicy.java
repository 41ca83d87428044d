package io.grape.server.session;

import io.grape.server.security.Authenticator;
import java.util.function.LongSupplier;

/**
 * Controls client authentication and session id generation.
 *
 * @param sessionIds generates session ids, which must not repeat across nodes or restarts
 * @param authenticator verifies client credentials
 * @param failuresPerSecond maximum rate of responses to failed authentications. Further attempts are ignored, so that
 *     an attacker cannot make the node open unlimited streams
 * @param clusterId supplies the id to which clients bind, or 0 while the node does not know its cluster
 */
public record SessionPolicy(
        LongSupplier sessionIds, Authenticator authenticator, int failuresPerSecond, LongSupplier clusterId) {
    private static final int DEFAULT_FAILURES_PER_SECOND = 10;

    /** Creates a policy that answers ten failed authentications per second. */
    public SessionPolicy(LongSupplier sessionIds, Authenticator authenticator, LongSupplier clusterId) {
        this(sessionIds, authenticator, DEFAULT_FAILURES_PER_SECOND, clusterId);
    }

    /** Returns a policy that accepts every client. */
    public static SessionPolicy unauthenticated(LongSupplier sessionIds) {
        return new SessionPolicy(sessionIds, Authenticator.NONE, () -> 0);
    }
}
