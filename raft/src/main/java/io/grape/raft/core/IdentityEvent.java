package io.grape.raft.core;

/**
 * Results of member identity checks that should be logged for the operator. A replica reports each event at most once
 * per node until it restarts.
 */
public enum IdentityEvent {
    /** No event. */
    NONE,
    /** The initial members have confirmed this replica's identity, so it may vote. */
    BOOTSTRAPPED,
    /** The bootstrap has waited more than an election timeout for an initial member to respond. */
    WAITING_FOR_MEMBER,
    /** A peer's storage id differs from the one recorded for its node id. */
    PEER_STORAGE_MISMATCH,
    /** A peer is running on an outdated copy of its data directory. */
    PEER_STALE_INCARNATION,
    /** A peer has lost entries that it acknowledged to this leader in an earlier incarnation. */
    PEER_LOST_ACKNOWLEDGED,
    /** Another member has a different storage id on record for this node. */
    LOCAL_STORAGE_MISMATCH,
    /** Another member has seen a later incarnation of this storage, or detected that it lost acknowledged entries. */
    LOCAL_EXCLUDED
}
