package io.grape.shards.health;

/** Status of a shard, ordered from best to worst. */
public enum ShardHealth {
    /** All replicas are present and up to date. */
    OK,
    /** The shard's group is yellow. */
    DEGRADED,
    /** The shard is migrating to another group and serves requests normally. */
    MIGRATING,
    /** Writes are blocked for a migration cutover. */
    SEALED,
    /** The shard's group is red. */
    UNAVAILABLE,
    /** The shard's group is red and has corrupt data. */
    CORRUPT;

    /** Returns the worse of this status and {@code other}. */
    public ShardHealth worse(ShardHealth other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
