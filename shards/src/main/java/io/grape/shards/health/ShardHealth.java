package io.grape.shards.health;

/** Status of a shard, ordered from best to worst. */
public enum ShardHealth {
    /** All replicas are present and up to date. */
    OK,
    /** The shard is under-replicated but has a quorum. */
    DEGRADED,
    /** The shard is migrating to another group and serves requests normally. */
    MIGRATING,
    /** Writes are blocked for a migration cutover. */
    SEALED,
    /** The shard has no quorum and serves only local reads. */
    UNAVAILABLE,
    /** Replicas have diverged, or a file is corrupt. */
    CORRUPT;

    /** Returns the worse of this status and {@code other}. */
    public ShardHealth worse(ShardHealth other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** Returns the cluster status that this shard status implies. */
    public ClusterHealth toClusterHealth() {
        return switch (this) {
            case OK, MIGRATING, SEALED -> ClusterHealth.GREEN;
            case DEGRADED -> ClusterHealth.YELLOW;
            case UNAVAILABLE, CORRUPT -> ClusterHealth.RED;
        };
    }
}
