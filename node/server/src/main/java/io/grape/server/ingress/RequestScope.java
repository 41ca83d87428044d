package io.grape.server.ingress;

import io.grape.cluster.monitor.Upkeep;
import io.grape.shards.ShardRouter;
import io.grape.store.config.NodeLimits;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * What requests are measured against.
 *
 * @param limits           what is accepted
 * @param maxInFlightBytes bytes of commands that may be in the log and not yet applied
 * @param clientExpiryMs   pause after which a client is forgotten
 * @param changes          answers those who follow the log of a group
 * @param upkeep           what the node watches, for the router of group 0
 */
public record RequestScope(
        NodeLimits limits,
        long maxInFlightBytes,
        int clientExpiryMs,
        IntFunction<ChangeReader> changes,
        Function<ShardRouter, Upkeep> upkeep) {
    /** As given, with logs that are shown to nobody. */
    public RequestScope(NodeLimits limits, long maxInFlightBytes, int clientExpiryMs) {
        this(limits, maxInFlightBytes, clientExpiryMs, groupId -> ChangeReader.NONE, Upkeep::none);
    }
}
