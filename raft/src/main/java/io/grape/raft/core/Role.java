package io.grape.raft.core;

/** A replica's role in the current term (Raft paper, figure 4; for pre-vote, thesis section 9.6). */
public enum Role {
    /** Responds to leaders and candidates. Learners are always followers. */
    FOLLOWER,
    /** Requests pre-votes without incrementing its term. */
    PRE_CANDIDATE,
    /** Requests votes. */
    CANDIDATE,
    /** Accepts proposals and replicates the log. */
    LEADER
}
