package io.grape.server.metrics;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;

/**
 * How requests for points found their way, as this node's shard table and groups said when they arrived. Thread: the inbound agent's
 * counts, any reads.
 */
public final class Lookups {
    private volatile long here;
    private volatile long elsewhere;
    private volatile long notOwner;
    private volatile long migrating;

    /**
     * Counts a request for points.
     *
     * @param code that it met at the door; what has nothing to do with its way is not counted
     */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void count(ErrorCode code) {
        switch (code) {
            case OK -> here++;
            case NOT_LEADER -> elsewhere++;
            case NOT_OWNER -> notOwner++;
            case MIGRATING -> migrating++;
            default -> {}
        }
    }

    /** Adds the metric to a registry. */
    void register(Registrar registrar) {
        registrar.counters(
                "grape_lookups_total",
                "Requests for points by what the shard table and the groups of this node said when they arrived: here, elsewhere"
                        + " (another node leads or holds the group), not_owner (the sender's table is not the newest), migrating"
                        + " (the shard is sealed).",
                "result",
                sink -> {
                    sink.put("here", (double) here);
                    sink.put("elsewhere", (double) elsewhere);
                    sink.put("not_owner", (double) notOwner);
                    sink.put("migrating", (double) migrating);
                });
    }
}
