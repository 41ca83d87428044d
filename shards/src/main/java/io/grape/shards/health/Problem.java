package io.grape.shards.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * An observation that keeps the {@link Health} from being green, or soon may. Immutable.
 *
 * @param kind what was observed
 * @param nodeId the affected node, which need not be the observer, or {@link #ALL}
 * @param groupId the affected group, or {@link #ALL}
 * @param collectionId the affected collection, or {@link #ALL}
 * @param isLeader whether the affected node leads the group
 * @param message the reason shown to operators; equal messages are shown once
 */
public record Problem(Kind kind, int nodeId, int groupId, int collectionId, boolean isLeader, String message) {
    /** In place of an id, means that the problem is not limited to one node, group or collection. */
    public static final int ALL = -1;

    /** In place of a collection id, means that the problem affects the status of no collection. */
    public static final int NO_COLLECTION = -2;

    /** A consequence of a problem, beyond making its group yellow. */
    public enum Effect {
        /** The replica does not count towards a quorum. */
        NO_ACKNOWLEDGEMENTS,
        /** The group accepts no writes while this replica leads it. */
        CANNOT_LEAD,
        /** Requests fail or may get wrong answers, whichever replica leads. */
        FAILS_GROUP,
        /** The node should receive no requests. */
        NOT_READY,
        /** Nothing is wrong yet, so the group stays green; see {@link Health#advice}. */
        ADVICE
    }

    /** The kinds of problem. Their names are part of the wire protocol, and in lower case are metric labels. */
    @SuppressWarnings("ImmutableEnumChecker") // the set is unmodifiable
    public enum Kind {
        /** No majority of a group follows a leader. */
        NO_QUORUM(Effect.FAILS_GROUP),
        /** A node or replica does not respond. */
        UNREACHABLE(Effect.NO_ACKNOWLEDGEMENTS),
        /** Two running nodes cannot reach each other, in one or both directions. */
        BROKEN_LINK,
        /** A node receives a peer's heartbeats, but not its data. */
        SMALL_MTU,
        /** A node's disk or process is much slower than those of its peers, or was until recently. */
        SLOW_NODE,
        /** A node's wall clock differs from those of its peers, or has jumped. */
        CLOCK_OFFSET,
        /** A replica does not follow the group's leader. */
        NO_LEADER(Effect.NO_ACKNOWLEDGEMENTS, Effect.NOT_READY),
        /** A replica's storage is new, rolled back or under repair. */
        NO_VOTE(Effect.NO_ACKNOWLEDGEMENTS, Effect.NOT_READY),
        /** A group has fewer replicas than its placement assigns. */
        UNDER_REPLICATED,
        /** A follower does not acknowledge its leader's entries or heartbeats. */
        REPLICATION_STALLED(Effect.NO_ACKNOWLEDGEMENTS),
        /** A replica receives or applies entries too slowly. */
        LAGGING,
        /** A pipeline thread does not complete its duty cycle. */
        PIPELINE_STALLED(Effect.NO_ACKNOWLEDGEMENTS, Effect.CANNOT_LEAD, Effect.NOT_READY),
        /** A journal sync does not return. */
        SYNC_STALLED(Effect.NO_ACKNOWLEDGEMENTS, Effect.CANNOT_LEAD, Effect.NOT_READY),
        /** An apply thread does not complete its duty cycle. */
        APPLY_STALLED(Effect.CANNOT_LEAD, Effect.NOT_READY),
        /** The thread that validates updates does not complete its duty cycle. */
        ADMISSION_STALLED(Effect.CANNOT_LEAD),
        /** Writes fail with {@code STORAGE_FULL}. */
        STORAGE_FULL(Effect.CANNOT_LEAD),
        /** Writes fail with {@code MEMORY_LIMIT}. */
        MEMORY_LIMIT(Effect.CANNOT_LEAD),
        /** A replica has found corruption and has stopped. */
        QUARANTINED(Effect.CANNOT_LEAD, Effect.NOT_READY),
        /** Replicas differ, and no majority agrees. */
        DIVERGED(Effect.FAILS_GROUP),
        /** The only copy of some points is damaged. */
        DAMAGED_POINTS(Effect.FAILS_GROUP),
        /** Members of another cluster send messages to a node. */
        OTHER_CLUSTER,
        /** Two nodes have had different API keys for over a minute. */
        KEYS_DIFFER,
        /** A node cannot reload its key file, so a removed key may still work there. */
        KEYS_STALE,
        /** A node has rejected its new TLS files, and uses the previous ones. */
        CERTIFICATE_STALE,
        /** Two nodes run different major JDKs, whose Unicode tables can split text into different tokens. */
        JDKS_DIFFER,
        /** A replica has skipped a committed write that it could not decode or apply. */
        ENTRY_SKIPPED,
        /** The cluster keeps full copies, and is outgrowing them. */
        PARTITIONING_ADVISED(Effect.ADVICE),
        /** A later release reported a kind that this one does not know. */
        UNKNOWN;

        private final Set<Effect> effects;

        Kind(Effect... effects) {
            this.effects = Set.of(effects);
        }

        /** Returns whether problems of this kind have the effect. */
        public boolean has(Effect effect) {
            return effects.contains(effect);
        }
    }

    /** Creates a problem that affects all collections. */
    public static Problem of(Kind kind, int nodeId, int groupId, boolean isLeader, String message) {
        return new Problem(kind, nodeId, groupId, ALL, isLeader, message);
    }

    /** Creates a problem whose message names the replica and continues with the predicate. */
    public static Problem ofReplica(Kind kind, int nodeId, int groupId, boolean isLeader, String predicate) {
        return of(
                kind,
                nodeId,
                groupId,
                isLeader,
                "the replica of group " + groupId + " on node " + nodeId + " " + predicate);
    }

    /**
     * Returns the problems that a replica's status shows.
     *
     * @param leaderNodeId the leader that the replica follows, or -1
     * @param corruption why the replica is quarantined, or an empty string
     */
    public static List<Problem> ofStatus(
            int nodeId, int groupId, int leaderNodeId, boolean isParticipating, String corruption) {
        List<Problem> problems = new ArrayList<>();
        boolean isLeader = nodeId == leaderNodeId;
        if (!corruption.isEmpty()) {
            problems.add(ofReplica(Kind.QUARANTINED, nodeId, groupId, isLeader, "is quarantined: " + corruption));
        }
        if (!isParticipating) {
            problems.add(ofReplica(
                    Kind.NO_VOTE,
                    nodeId,
                    groupId,
                    isLeader,
                    "has no vote, because its storage is new, rolled back or under repair"));
        }
        if (leaderNodeId < 0) {
            problems.add(ofReplica(Kind.NO_LEADER, nodeId, groupId, false, "has no leader"));
        }
        return problems;
    }

    /** Returns a copy that is limited to one collection. */
    public Problem in(int collection) {
        return new Problem(kind, nodeId, groupId, collection, isLeader, message);
    }
}
