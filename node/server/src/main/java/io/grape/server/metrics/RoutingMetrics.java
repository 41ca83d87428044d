package io.grape.server.metrics;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;

/**
 * Counts the routing outcomes of sharded requests at ingress. Written by the ingress thread and readable from any
 * thread.
 */
public final class RoutingMetrics {
    private volatile long local;
    private volatile long notLeader;
    private volatile long notOwner;
    private volatile long migrating;

    /**
     * Records the outcome of a sharded request.
     *
     * @param code the dispatch result; errors unrelated to routing are ignored
     */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void record(ErrorCode code) {
        switch (code) {
            case OK -> local++;
            case NOT_LEADER -> notLeader++;
            case NOT_OWNER -> notOwner++;
            case MIGRATING -> migrating++;
            default -> {}
        }
    }

    /** Registers the routing metric. */
    void register(MetricRegistrar registrar) {
        registrar.labelledCounter(
                "grape_shard_lookups_total",
                "Sharded requests by routing result: local, not_leader (another node leads or hosts the"
                        + " group), not_owner (the client's shard table is stale) or migrating (the shard is sealed).",
                "result",
                sink -> {
                    sink.put("local", (double) local);
                    sink.put("not_leader", (double) notLeader);
                    sink.put("not_owner", (double) notOwner);
                    sink.put("migrating", (double) migrating);
                });
    }
}
