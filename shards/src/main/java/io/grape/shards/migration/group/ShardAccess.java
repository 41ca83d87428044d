package io.grape.shards.migration.group;

/** The operations a group may perform on a shard. Checked when an operation arrives and again when it is applied. */
public enum ShardAccess {
    /** Reads and writes are allowed. */
    OWNED,
    /** Read-only during a migration cutover. Rejected writes should be retried shortly. */
    SEALED,
    /** Another group owns the shard. The caller should refresh its shard table. */
    NOT_OWNED
}
