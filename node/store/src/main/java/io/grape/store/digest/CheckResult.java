package io.grape.store.digest;

/** The outcome of a replica's latest consistency check. Implementations are thread-safe. */
public interface CheckResult {
    /** Returns the group id. */
    int groupId();

    /** Returns the result of the last completed scan. */
    ShardContents contents();

    /** Returns whether any shard of the last completed scan differs from the leader's. */
    boolean differsFromLeader();
}
