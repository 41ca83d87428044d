package io.grape.raft.core.progress;

/** Selects the {@link Progress} field over which a quorum value is computed. */
public enum ProgressField {
    /** The match index. */
    MATCH,
    /** The time of the last response. */
    CONTACT,
    /** The send time of the latest acknowledged request, if the peer supports the lease. */
    LEASE,
    /** The latest acknowledged ReadIndex round. */
    READ
}
