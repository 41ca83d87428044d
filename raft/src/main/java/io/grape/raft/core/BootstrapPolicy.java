package io.grape.raft.core;

/**
 * Determines when a member with empty storage may vote before a leader has admitted it.
 *
 * <p>Confirmation by a majority of the initial members is unsafe. Suppose A and B store a committed entry and C has
 * never started. If B is wiped while A is down, B and C form a majority of empty nodes with no record of each other,
 * and would elect a leader that lacks the entry. A node can rule out that it voted or acknowledged entries on earlier
 * storage only when <em>every</em> initial member confirms that it has no other storage id on record for the node.
 */
public enum BootstrapPolicy {
    /** Requires confirmation from every initial member. This takes one round trip, when the cluster first starts. */
    ALL_MEMBERS,

    /**
     * Accepts confirmation from a majority of the initial members after one election timeout. The operator asserts
     * that the absent members never participated in the cluster; if they did, acknowledged writes can be lost.
     */
    UNSAFE_QUORUM,

    /** Requires no confirmation. The caller guarantees that this node has never used other storage. */
    TRUSTED
}
