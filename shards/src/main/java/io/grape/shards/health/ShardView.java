package io.grape.shards.health;

import io.grape.shards.ShardTable;
import io.grape.shards.load.ShardLoad;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The local view of shards, for metrics and status pages. Information that is not yet available is returned as empty.
 * Implementations must be thread-safe.
 */
public interface ShardView {
    /** Returns the latest local shard table. */
    ShardTable table();

    /** Returns the leader of a group, or -1 if this node knows none. */
    int leaderOf(int groupId);

    /** Returns the cluster's health as this node knows it. Visits every group, so call it once per page. */
    Health health();

    /** Explains that this node has reached no quorum of a group for five seconds, or returns null if it has. */
    @Nullable
    String missingQuorum(int groupId);

    /** Returns the status of a shard, given the cluster's {@link #health()}. */
    ShardHealth health(int shard, Health cluster);

    /** Returns this node's role in a group. */
    ReplicaRole localRole(int groupId);

    /** Returns whether this node has a vote in a group. */
    boolean isVoter(int groupId);

    /** Returns the nodes that are receiving a new replica of a data group. */
    List<Integer> learnersOf(int groupId);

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
    PlacementSummary placement();

    /**
     * Placement state according to the local metadata replica.
     *
     * @param phases number of data groups by {@code GroupPhase} name
     * @param moving number of groups that have not reached their target placement
     * @param draining number of nodes being drained
     */
    record PlacementSummary(Map<String, Integer> phases, int moving, int draining) {
        /** Copies the map. */
        public PlacementSummary {
            phases = Map.copyOf(phases);
        }
    }

    /** Returns the busiest shards in descending order of CPU time, based on local measurements and peer reports. */
    List<ShardLoad> busiest(int limit);

    /** Returns the groups' relative deviation from their target shares. */
    Deviation deviation();

    /** Returns migration and consistency check statistics. */
    Totals totals();

    /** Returns the row bytes that this node has sent in migrations since it started. */
    long sentBytes();

    /** Returns the size of a shard's local replica, or null if it is unknown. */
    @Nullable
    Contents contents(int shard);

    /**
     * Relative deviations from the groups' target shares; 0.1 means 10%.
     *
     * @param count deviation in shard count
     * @param load excess load of the busiest group
     * @param loadBound lower bound on {@code load} for any placement
     */
    record Deviation(double count, double load, double loadBound) {}

    /**
     * Statistics since the node started.
     *
     * @param seals number of completed write freezes
     * @param sealedNs total duration of the freezes
     * @param maxSealedNs duration of the longest freeze
     * @param rateLimit current migration rate limit, in bytes per second in each direction
     * @param halvings number of times the rate limit was halved
     */
    record Totals(long seals, long sealedNs, long maxSealedNs, double rateLimit, long halvings) {}

    /**
     * The size of a shard at its last scan.
     *
     * @param rows number of live points
     * @param bytes total size of their vectors and payloads
     * @param index log index at which the shard was scanned
     */
    record Contents(long rows, long bytes, long index) {}

    /** Returns the locally known migrations, newest first. */
    List<Migration> migrations();

    /** Returns a shard's measured or reported load and size. The metadata leader receives reports from all nodes. */
    ShardLoad load(int shard);

    /** Returns the {@link #load} of every shard, indexed by shard number. Cheaper than one call per shard. */
    List<ShardLoad> loads();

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
