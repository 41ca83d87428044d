package io.grape.shards.health;

import io.grape.shards.ShardTable;
import io.grape.shards.load.ShardLoad;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The local view of shards, for metrics and status pages. Information that is not yet available is returned as empty.
 * Implementations must be thread-safe.
 */
public interface ShardView {
    /** Returns the latest local shard table. */
    ShardTable table();

    /** Returns the leader of a group, or -1 if this node knows none. */
    default int leaderOf(int groupId) {
        return table().leaderOf(groupId);
    }

    /** Returns the cluster's health as this node knows it. Visits every group, so call it once per page. */
    Health health();

    /** Explains that this node has reached no quorum of a group for five seconds, or returns null if it has. */
    default @Nullable String missingQuorum(int groupId) {
        return null;
    }

    /** Returns the status of a shard, given the cluster's {@link #health()}. */
    default ShardHealth health(int shard, Health cluster) {
        return cluster.ofShardsIn(table().groupOf(shard));
    }

    /** Returns this node's role in a group. */
    default ReplicaRole localRole(int groupId) {
        return ReplicaRole.NONE;
    }

    /** Returns whether this node has a vote in a group. */
    default boolean isVoter(int groupId) {
        return false;
    }

    /** Returns the nodes that are receiving a new replica of a data group. */
    default List<Integer> learnersOf(int groupId) {
        return List.of();
    }

    /** A node's role in a group. */
    enum ReplicaRole {
        /** The node is the group's leader. */
        LEADER,
        /** The node hosts a replica but is not the leader. */
        FOLLOWER,
        /** The node hosts no replica. */
        NONE
    }

    /** Returns a summary of replica placement. */
    default PlacementSummary placement() {
        return PlacementSummary.NONE;
    }

    /**
     * Placement state according to the local metadata replica.
     *
     * @param phases number of data groups by {@code GroupPhase} name
     * @param moving number of groups that have not reached their target placement
     * @param draining number of nodes being drained
     */
    record PlacementSummary(Map<String, Integer> phases, int moving, int draining) {
        static final PlacementSummary NONE = new PlacementSummary(Map.of(), 0, 0);

        /** Copies the map. */
        public PlacementSummary {
            phases = Map.copyOf(phases);
        }
    }

    /** Returns the busiest shards in descending order of CPU time, based on local measurements and peer reports. */
    default List<ShardLoad> busiest(int limit) {
        return List.of();
    }

    /** Returns the groups' relative deviation from their target shares. */
    default Deviation deviation() {
        return Deviation.NONE;
    }

    /** Returns migration and consistency check statistics. */
    default Totals totals() {
        return Totals.NONE;
    }

    /** Returns the row bytes that this node has sent in migrations since it started. */
    default long sentBytes() {
        return 0;
    }

    /** Returns the size of a shard's local replica, or null if it is unknown. */
    default @Nullable Contents contents(int shard) {
        return null;
    }

    /**
     * Relative deviations from the groups' target shares; 0.1 means 10%.
     *
     * @param count deviation in shard count
     * @param load excess load of the busiest group
     * @param loadBound lower bound on {@code load} for any placement
     */
    record Deviation(double count, double load, double loadBound) {
        static final Deviation NONE = new Deviation(0, 0, 0);
    }

    /**
     * Statistics since the node started.
     *
     * @param seals number of completed write freezes
     * @param sealedNs total duration of the freezes
     * @param maxSealedNs duration of the longest freeze
     * @param rateLimit current migration rate limit, in bytes per second in each direction
     * @param halvings number of times the rate limit was halved
     */
    record Totals(long seals, long sealedNs, long maxSealedNs, double rateLimit, long halvings) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0);
    }

    /**
     * The size of a shard at its last scan.
     *
     * @param rows number of live points
     * @param bytes total size of their vectors and payloads
     * @param index log index at which the shard was scanned
     */
    record Contents(long rows, long bytes, long index) {}

    /** Returns the locally known migrations, newest first. */
    default List<Migration> migrations() {
        return List.of();
    }

    /** Returns a shard's measured or reported load and size. The metadata leader receives reports from all nodes. */
    default ShardLoad load(int shard) {
        return ShardLoad.empty(shard, table().groupOf(shard));
    }

    /** Returns the {@link #load} of every shard, indexed by shard number. Cheaper than one call per shard. */
    default List<ShardLoad> loads() {
        return IntStream.range(0, table().shardCount()).mapToObj(this::load).toList();
    }

    /**
     * The status of a shard migration.
     *
     * @param id migration id
     * @param shard the migrating shard
     * @param source source group id
     * @param destination destination group id
     * @param phase current phase
     * @param outcome {@code running}, {@code committed} or {@code aborted}
     * @param bytes bytes copied so far
     * @param sealedNs time for which writes to the shard were blocked
     */
    record Migration(
            long id, int shard, int source, int destination, String phase, String outcome, long bytes, long sealedNs) {}
}
