package io.grape.cluster.placement;

/** When a cluster adds data groups. */
public enum GroupGrowth {
    /** Never: the groups of the bootstrap are kept, even if nodes leave. */
    FIXED,

    /** When the operator partitions the cluster. With the automatic layout of 0.4, this acts as {@link #AUTOMATIC}. */
    MANUAL,

    /** A cluster with one group keeps it until its nodes outnumber its replicas. Any other has one group per node. */
    AUTOMATIC,

    /** Every node has a group, even if all nodes hold all data. */
    PER_NODE
}
