package io.grape.shards.legacy;

/** The earlier format of {@link io.grape.shards.replicas.ReplicaTable}. */
public final class OldReplicaTables {
    /** A table of this version ends after the drains. Its layout is automatic, and it has no non-voters. */
    public static final int VERSION_WITHOUT_LAYOUT = 2;

    private OldReplicaTables() {}
}
