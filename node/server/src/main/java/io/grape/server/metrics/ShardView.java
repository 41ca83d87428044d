package io.grape.server.metrics;

import io.grape.shards.ShardTable;
import io.grape.shards.health.ShardHealth;
import io.grape.shards.load.ShardLoad;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What metrics and pages may know of shards on this node. Whoever owns the figures implements it; any thread. What a node
 * does not know yet is empty, and then neither metrics nor pages claim anything about it.
 */
public interface ShardView {
    /** Returns the newest table known here. */
    ShardTable table();

    /** Returns how a shard is, as known here. */
    ShardHealth health(int shard);

    /** Returns what this node is in a group. */
    default Part part(int groupId) {
        return Part.NONE;
    }

    /** What a node is in a group. */
    enum Part {
        /** It leads. */
        LEADER,
        /** It holds a replica. */
        FOLLOWER,
        /** It holds none. */
        NONE
    }

    /** Returns how groups and replicas move with their nodes. */
    default Places places() {
        return Places.NONE;
    }

    /**
     * Groups and nodes as group 0 has them here.
     *
     * @param phases   number of data groups in each phase, as {@code GroupPhase} names them
     * @param moving   groups whose replicas do not stand where they should
     * @param draining nodes that are emptied
     */
    record Places(Map<String, Integer> phases, int moving, int draining) {
        static final Places NONE = new Places(Map.of(), 0, 0);

        /** Copies the map. */
        public Places {
            phases = Map.copyOf(phases);
        }
    }

    /** Returns the busiest shards as far as this node has counted or heard, by CPU time, busiest first; empty while nothing is measured. */
    default List<ShardLoad> busiest(int most) {
        return List.of();
    }

    /** Returns how many groups lack a replica, as far as this node hears. */
    default int underReplicated() {
        return 0;
    }

    /** Returns how far the groups are from their shares; 0.1 is 10 %. */
    default Deviation deviation() {
        return Deviation.NONE;
    }

    /** Returns what this node knows of hand-offs and comparisons as a whole. */
    default Totals totals() {
        return Totals.NONE;
    }

    /** Returns the bytes of shards' rows that this node has sent to new owners since it started. */
    default long sentBytes() {
        return 0;
    }

    /** Returns what is known of a shard's rows here, or null. */
    default @Nullable Contents contents(int shard) {
        return null;
    }

    /**
     * Deviations of the groups from their shares.
     *
     * @param count     of shards
     * @param load      of the busiest above its share
     * @param loadBound that no placement goes below
     */
    record Deviation(double count, double load, double loadBound) {
        static final Deviation NONE = new Deviation(0, 0, 0);
    }

    /**
     * Sums since the node started.
     *
     * @param seals            shards that were sealed and went on
     * @param sealedNs         for how long all writes to them waited
     * @param maxSealedNs      the longest of these
     * @param throttle         rate of chunks now, bytes a second and direction
     * @param halvings         how often it was halved
     * @param digestsCompared  shards that were compared with the leader's
     * @param digestMismatches of them
     */
    record Totals(
            long seals,
            long sealedNs,
            long maxSealedNs,
            double throttle,
            long halvings,
            long digestsCompared,
            long digestMismatches) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0, 0);
    }

    /**
     * Of one shard, as of the last walk over its rows.
     *
     * @param rows  live points
     * @param bytes of their vectors and payloads
     * @param index entry of the log that they are as of
     */
    record Contents(long rows, long bytes, long index) {}

    /** Returns the migrations that this node knows of, newest first. */
    default List<Migration> migrations() {
        return List.of();
    }

    /** Returns what a shard works and holds as far as this node has counted or heard; the leader of group 0 hears of all nodes. */
    default ShardLoad load(int shard) {
        return ShardLoad.none(shard, table().groupOf(shard));
    }

    /**
     * A hand-off of a shard.
     *
     * @param id          of the migration
     * @param shard       that moves
     * @param source      group that owned it when it began
     * @param destination group that it goes to
     * @param phase       how far it is
     * @param outcome     {@code running}, {@code committed} or {@code aborted}
     * @param bytes       copied so far
     * @param sealedNs    for how long writes to the shard waited
     */
    record Migration(
            long id, int shard, int source, int destination, String phase, String outcome, long bytes, long sealedNs) {}
}
