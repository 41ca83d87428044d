package io.grape.raft.core;

/** The cause of a role transition. */
public enum RoleReason {
    /** The replica started. */
    START,
    /** The randomized election timeout elapsed without contact from a leader. */
    ELECTION_TIMEOUT,
    /** A quorum granted the pre-vote. */
    PRE_VOTE_WON,
    /** A quorum granted the vote. */
    ELECTION_WON,
    /** A quorum rejected the vote, or the replica yielded to another pre-candidate. */
    ELECTION_LOST,
    /** A message carried a newer term. */
    NEWER_TERM,
    /** A message arrived from the leader of the current or a newer term. */
    LEADER_DISCOVERED,
    /** The leader had no response from a quorum for an election timeout. */
    QUORUM_LOST,
    /** The leader transferred leadership to this replica. */
    TRANSFER,
    /** The leader is no longer a voter in the committed configuration. */
    REMOVED,
    /** The local storage was found to be rolled back or to have lost acknowledged entries. */
    EXCLUDED,
    /** The leader's process was reported to have stopped. */
    LEADER_STOPPED
}
