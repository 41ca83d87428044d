package io.grape.raft.core.membership;

import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;

/**
 * An immutable Raft configuration: the voters and learners of a group.
 *
 * <p>Normally {@code incoming} is the only voter set. During joint consensus (Raft paper, section 6),
 * {@code outgoing} contains the old voters. A voter that is being demoted is both a learner and an outgoing voter
 * until the change completes.
 *
 * <p>The leader <em>binds</em> each member to its storage id after first contact. From then on, a wiped or replaced
 * node with the same node id is not accepted as that member. Bindings are ignored by {@code equals}.
 */
public final class Membership {
    private static final int[] NO_NODES = {};

    private final int[] incoming;
    private final int[] outgoing;
    private final int[] learners;
    private final int[] members;
    private final long[] storageIds;
    private final boolean bound;

    /** @param storageIds maps a node id to its storage id, or to 0 if the member is unbound */
    private Membership(int[] incoming, int[] outgoing, int[] learners, IntToLongFunction storageIds) {
        this.incoming = sorted(incoming);
        this.outgoing = sorted(outgoing);
        this.learners = sorted(learners);
        int[] all = Arrays.copyOf(incoming, incoming.length + outgoing.length + learners.length);
        System.arraycopy(outgoing, 0, all, incoming.length, outgoing.length);
        System.arraycopy(learners, 0, all, incoming.length + outgoing.length, learners.length);
        this.members = Arrays.stream(all).sorted().distinct().toArray();
        this.storageIds = Arrays.stream(members).mapToLong(storageIds).toArray();
        this.bound = Arrays.stream(this.storageIds).noneMatch(storageId -> storageId == 0);
    }

    /** Returns a membership with the given storage id bindings. */
    static Membership of(int[] incoming, int[] outgoing, int[] learners, IntToLongFunction storageIds) {
        return new Membership(incoming, outgoing, learners, storageIds);
    }

    /** Returns a membership with the given voters and no learners. */
    public static Membership ofVoters(List<Integer> voters) {
        return of(voters, List.of());
    }

    /**
     * Returns a non-joint membership.
     *
     * @throws IllegalArgumentException if a node id is duplicated or negative
     */
    public static Membership of(List<Integer> voters, List<Integer> learners) {
        Membership membership = new Membership(toArray(voters), NO_NODES, toArray(learners), nodeId -> 0);
        if (membership.members.length != voters.size() + learners.size()) {
            throw new IllegalArgumentException("duplicate node id: voters=" + voters + " learners=" + learners);
        }
        if (membership.members.length > 0 && membership.members[0] < 0) {
            throw new IllegalArgumentException("node ids must not be negative: " + membership);
        }
        return membership;
    }

    /**
     * Returns the next configuration on the way to the target: the target itself if the voters are unchanged,
     * otherwise the joint configuration. Remaining members keep their storage ids.
     */
    public Membership transitionTo(Membership target) {
        int[] outgoingVoters = Arrays.equals(incoming, target.incoming) ? NO_NODES : incoming;
        return new Membership(target.incoming, outgoingVoters, target.learners, this::storageId);
    }

    /** Returns a copy in which the given member is bound to the storage id. */
    public Membership withStorageId(int nodeId, long storageId) {
        return new Membership(incoming, outgoing, learners, id -> id == nodeId ? storageId : storageId(id));
    }

    /** Returns the configuration that follows this joint configuration, without the outgoing voters. */
    public Membership leaveJoint() {
        return new Membership(incoming, NO_NODES, learners, this::storageId);
    }

    /** Returns a new, mutable list of the incoming voters. */
    public List<Integer> incomingVoters() {
        return toList(incoming);
    }

    /** Returns a new, mutable list of the outgoing voters. */
    public List<Integer> outgoingVoters() {
        return toList(outgoing);
    }

    /** Returns a new, mutable list of the learners. */
    public List<Integer> learners() {
        return toList(learners);
    }

    /** Returns the number of incoming voters. */
    public int incomingCount() {
        return incoming.length;
    }

    /** Returns the node id of incoming voter {@code i}. */
    public int incoming(int i) {
        return incoming[i];
    }

    /** Returns the number of outgoing voters; 0 unless the configuration is joint. */
    public int outgoingCount() {
        return outgoing.length;
    }

    /** Returns the node id of outgoing voter {@code i}. */
    public int outgoing(int i) {
        return outgoing[i];
    }

    /** Returns the number of learners. */
    public int learnerCount() {
        return learners.length;
    }

    /** Returns the node id of learner {@code i}. */
    public int learner(int i) {
        return learners[i];
    }

    /** Returns the number of distinct voters and learners. */
    public int memberCount() {
        return members.length;
    }

    /** Returns the node id of member {@code i}, in ascending order. */
    public int member(int i) {
        return members[i];
    }

    /** Returns whether the node votes in either set. */
    public boolean isVoter(int nodeId) {
        return contains(incoming, nodeId) || contains(outgoing, nodeId);
    }

    /** Returns whether the node is an incoming voter. */
    public boolean isIncoming(int nodeId) {
        return contains(incoming, nodeId);
    }

    /** Returns whether the node is an incoming voter and, if the configuration is joint, also an outgoing voter. */
    public boolean votesInEverySet(int nodeId) {
        return contains(incoming, nodeId) && (!isJoint() || contains(outgoing, nodeId));
    }

    /** Returns whether the node is a voter or a learner. */
    public boolean isMember(int nodeId) {
        return contains(members, nodeId);
    }

    /** Returns the member's storage id, or 0 if the node is unbound or not a member. */
    @HotPath
    public long storageId(int nodeId) {
        for (int i = 0; i < members.length; i++) {
            if (members[i] == nodeId) {
                return storageIds[i];
            }
        }
        return 0;
    }

    /** Returns whether every member is bound to a storage id. */
    @HotPath
    public boolean isBound() {
        return bound;
    }

    /** Returns whether this is a joint configuration, which requires two majorities. */
    public boolean isJoint() {
        return outgoing.length > 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Membership that
                && Arrays.equals(incoming, that.incoming)
                && Arrays.equals(outgoing, that.outgoing)
                && Arrays.equals(learners, that.learners);
    }

    @Override
    public int hashCode() {
        return (Arrays.hashCode(incoming) * 31 + Arrays.hashCode(outgoing)) * 31 + Arrays.hashCode(learners);
    }

    @Override
    public String toString() {
        return "voters=" + Arrays.toString(incoming) + " outgoing=" + Arrays.toString(outgoing) + " learners="
                + Arrays.toString(learners);
    }

    private static int[] toArray(List<Integer> nodes) {
        return nodes.stream().mapToInt(Integer::intValue).toArray();
    }

    private static List<Integer> toList(int[] nodes) {
        return Arrays.stream(nodes).boxed().collect(Collectors.toCollection(ArrayList::new));
    }

    private static int[] sorted(int[] nodes) {
        int[] copy = nodes.clone();
        Arrays.sort(copy);
        return copy;
    }

    private static boolean contains(int[] nodes, int nodeId) {
        for (int node : nodes) {
            if (node == nodeId) {
                return true;
            }
        }
        return false;
    }
}
