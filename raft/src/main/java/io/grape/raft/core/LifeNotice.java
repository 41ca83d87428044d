package io.grape.raft.core;

/**
 * Results of member identity checks that should be logged for the operator. A replica reports each event at most once
 * per node until it restarts.
 */
public enum LifeNotice {
    /** No event. */
    NONE,
    /** The initial members have confirmed this replica's identity, so it may vote. */
    FORMED,
    /** The bootstrap has waited more than an election timeout for an initial member to respond. */
    WAITS_FOR_MEMBER,
    /** A peer's storage id differs from the one recorded for its node id. */
    PEER_HAS_OTHER_DISK,
    /** A peer is running on an outdated copy of its data directory. */
    PEER_HAS_OLD_COPY,
    /** A peer has lost entries that it acknowledged to this leader in an earlier incarnation. */
    PEER_LOST_ACKNOWLEDGED,
    /** Another member has a different storage id on record for this node. */
    SELF_HAS_OTHER_DISK,
    /** Another member has seen a later incarnation of this storage, or detected that it lost acknowledged entries. */
    SELF_IS_EXCLUDED
}
