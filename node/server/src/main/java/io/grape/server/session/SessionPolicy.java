package io.grape.server.session;

import io.grape.server.security.Authenticator;
import java.util.function.LongSupplier;

/**
 * Controls client authentication and session id generation.
 *
 * @param sessionIds generates session ids, which must not repeat across nodes or restarts
 * @param authenticator verifies client credentials
 * @param clusterId supplies the id to which clients bind, or 0 while the node does not know its cluster
 */
public record SessionPolicy(LongSupplier sessionIds, Authenticator authenticator, LongSupplier clusterId) {}
