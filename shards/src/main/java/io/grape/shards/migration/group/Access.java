package io.grape.shards.migration.group;

/** What a group may do with a shard. Asked when an operation arrives, and again when it is applied. */
public enum Access {
    /** Read and write. */
    OWNED,
    /** Read only: the shard is being handed over, and its rows are the same wherever they are; to write again soon is right. */
    SEALED,
    /** Another group owns it; a newer table says which. */
    NOT_OWNED
}
