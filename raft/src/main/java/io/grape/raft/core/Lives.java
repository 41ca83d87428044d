package io.grape.raft.core;

import io.grape.codecs.sbe.LifeVerdict;
import io.grape.platform.HotPath;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.identity.LifeTable;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.membership.MembershipHistory;

/**
 * Validates the sender's storage id and incarnation, and decides whether the local replica is eligible to vote.
 *
 * <p>A node id alone does not identify a member. A message must carry the storage id that the configuration binds to
 * the sender or, before there is a binding, the first storage id seen. Its incarnation must be the latest one on
 * record, or later. Messages from a new incarnation are accepted only after it is recorded durably; otherwise a local
 * crash could let an older copy of the sender contradict them.
 *
 * <p>Because the local configuration may be outdated, two kinds of message are accepted with a different storage id:
 *
 * <ul>
 *   <li>Messages from a leader, since the quorum that elected it validated its storage id.
 *   <li>Vote requests from a candidate with a newer log, which may contain a newer configuration. Only one storage id
 *       can receive the vote in each term.
 * </ul>
 *
 * <p>The local replica may vote once the log binds it to its storage id or it has bootstrapped (see
 * {@link Formation}). It may never vote if it is known to have lost acknowledged entries.
 *
 * <p>Two failures cannot be detected: a rollback whose later incarnations no surviving member has seen, and a loss of
 * acknowledged entries that leaves the start counter intact and is not found by the leader within the same term. See
 * docs/design/member-identity.md.
 *
 * <p>Confined to the group's pipeline thread.
 */
final class Lives {
    private final RaftState state;
    private final LifeTable table;
    private final boolean tracked;
    private final int self;

    /** Bit set of table slots whose incarnation may not be durable yet. Slots 63 and above share the last bit. */
    private long unsettled;

    private long prunedThrough;
    private long votedTerm = RaftLog.NULL_TERM;
    private long votedDiskId;

    Lives(RaftState state) {
        this.state = state;
        this.tracked = state.config.life().isTracked();
        this.self = state.config.nodeId();
        this.table = tracked ? state.log.lives() : new LifeTable();
        this.prunedThrough = state.commitIndex;
    }

    /** Returns whether to accept a message with this sender identity. */
    @HotPath
    boolean hears(int source, long diskId, long incarnation) {
        int slot = table.find(source);
        if (slot != LifeTable.NULL_SLOT
                && table.incarnation(slot) == incarnation
                && table.diskId(slot) == diskId
                && table.state(slot) == LifeTable.KNOWN
                && !isOtherThanBound(source, diskId)) {
            return unsettled == 0 || isSettled(slot);
        }
        return hearsAnew(source, diskId, incarnation);
    }

    /** Returns whether to accept a leader's message with this sender identity. */
    @HotPath
    boolean hearsLeader(int source, long diskId, long incarnation) {
        return hears(source, diskId, incarnation) || isReplacement(source, diskId, incarnation);
    }

    /** Returns whether to accept a vote request with this sender identity. */
    boolean hearsCandidate(int source, long diskId, long incarnation, boolean logIsNewer) {
        return hears(source, diskId, incarnation) || (logIsNewer && isReplacement(source, diskId, incarnation));
    }

    /**
     * Returns whether this storage id may receive the term's vote. If two data directories share a node id, only one
     * gets the vote, even across a local restart.
     */
    boolean mayVoteAgainFor(int votedFor, long term, long diskId) {
        boolean first = votedFor == RaftGroup.NO_NODE;
        return first || !tracked || (votedTerm == term && votedDiskId == diskId);
    }

    /** Records the storage id that received the vote in a term. */
    void votedFor(long term, long diskId) {
        votedTerm = term;
        votedDiskId = diskId;
    }

    private boolean isReplacement(int source, long diskId, long incarnation) {
        return judge(source, diskId, incarnation) == LifeVerdict.OTHER_DISK;
    }

    private boolean hearsAnew(int source, long diskId, long incarnation) {
        LifeVerdict verdict = judge(source, diskId, incarnation);
        if (verdict == LifeVerdict.OTHER_DISK) {
            state.counters.otherDisks++;
            return false;
        }
        if (verdict == LifeVerdict.LATER_LIFE || verdict == LifeVerdict.LOST_ACKNOWLEDGED) {
            state.counters.oldIncarnations++;
            return false;
        }
        if (!state.membership().isMember(source)) {
            return true;
        }
        remember(source, diskId, incarnation);
        return isSettled(table.find(source));
    }

    /**
     * Checks an identity against the records. An identity seen for the first time, or a later incarnation, is also
     * reported as KNOWN.
     */
    LifeVerdict judge(int source, long diskId, long incarnation) {
        if (isOtherThanBound(source, diskId)) {
            return LifeVerdict.OTHER_DISK;
        }
        int slot = table.find(source);
        if (slot == LifeTable.NULL_SLOT) {
            return LifeVerdict.KNOWN;
        }
        long known = table.diskId(slot);
        boolean bound = diskId != 0 && state.membership().diskId(source) == diskId;
        if (known != diskId) {
            // The recorded storage id may be replaced if it is absent (schema version 1), the configuration binds the
            // new one, or this replica has not joined yet.
            boolean replaces = known == 0 || bound || (tracked && !isJoined());
            return replaces || !state.rules.isOtherDisk(true) ? LifeVerdict.KNOWN : LifeVerdict.OTHER_DISK;
        }
        if (table.state(slot) == LifeTable.EXCLUDED) {
            return LifeVerdict.LOST_ACKNOWLEDGED;
        }
        long latest = table.incarnation(slot);
        boolean admitted = incarnation == latest || Incarnation.isLater(incarnation, latest);
        return state.rules.isOfEarlierLife(admitted) ? LifeVerdict.LATER_LIFE : LifeVerdict.KNOWN;
    }

    /** Returns whether the configuration binds the member to a different storage id. */
    @HotPath
    private boolean isOtherThanBound(int source, long diskId) {
        long bound = state.membership().diskId(source);
        return bound != 0 && state.rules.isOtherDisk(bound != diskId);
    }

    /** Records a member's identity, and stages it in the log if identity tracking is enabled. */
    void remember(int source, long diskId, long incarnation) {
        int slot = table.find(source);
        if (slot != LifeTable.NULL_SLOT
                && table.diskId(slot) == diskId
                && table.incarnation(slot) == incarnation
                && table.state(slot) == LifeTable.KNOWN) {
            return;
        }
        put(source, diskId, incarnation, LifeTable.KNOWN);
        unsettled |= tracked ? bit(table.find(source)) : 0;
    }

    private void put(int nodeId, long diskId, long incarnation, int newState) {
        if (tracked) {
            state.log.life(nodeId, diskId, incarnation, newState);
        } else {
            table.put(nodeId, diskId, incarnation, newState);
        }
    }

    private boolean isSettled(int slot) {
        if (unsettled != 0 && state.log.livesAreDurable()) {
            unsettled = 0;
        }
        boolean settled = (unsettled & bit(slot)) == 0;
        return state.rules.mayHear(settled);
    }

    private static long bit(int slot) {
        return 1L << Math.min(slot, Long.SIZE - 1);
    }

    /** Returns whether this replica may vote and campaign. */
    boolean mayTakePart() {
        return state.rules.mayTakePart(isJoined()) && state.rules.mayTakePartUnderRepair(state.log.isUnderRepair());
    }

    /** Returns whether the local storage has been accepted as the member with this node id. */
    boolean isJoined() {
        if (!tracked) {
            return true;
        }
        if (isExcluded()) {
            return false;
        }
        int own = table.find(self);
        long bound = state.membership().diskId(self);
        return bound != 0
                ? bound == state.config.diskId()
                : own != LifeTable.NULL_SLOT || state.config.life().formation() == Formation.VOUCHED;
    }

    /** Returns whether the storage is trusted by the bootstrap policy but not yet recorded as bootstrapped. */
    boolean isVouchedFor() {
        return tracked
                && state.config.life().formation() == Formation.VOUCHED
                && table.find(self) == LifeTable.NULL_SLOT;
    }

    /** Records in the log that the local storage may vote. */
    void form() {
        put(self, state.config.diskId(), state.config.incarnation(), LifeTable.FORMED);
    }

    /** Records in the log that the local storage may never vote again. */
    void excludeSelf() {
        put(self, state.config.diskId(), state.config.incarnation(), LifeTable.EXCLUDED);
    }

    /**
     * Records in the log that a peer lost acknowledged entries. Its messages are ignored until it rejoins with new
     * storage.
     */
    void exclude(int nodeId) {
        int slot = table.find(nodeId);
        if (slot != LifeTable.NULL_SLOT) {
            put(nodeId, table.diskId(slot), table.incarnation(slot), LifeTable.EXCLUDED);
        }
    }

    /** Returns whether the local storage is known to have been rolled back or to have lost acknowledged entries. */
    boolean isExcluded() {
        int own = table.find(self);
        return own != LifeTable.NULL_SLOT && table.state(own) == LifeTable.EXCLUDED;
    }

    /** Returns the node's recorded storage id, or 0 if there is none. */
    long diskOf(int nodeId) {
        int slot = table.find(nodeId);
        return slot == LifeTable.NULL_SLOT ? 0 : table.diskId(slot);
    }

    /** Returns the node's recorded incarnation, or 0 if there is none. */
    long incarnationOf(int nodeId) {
        int slot = table.find(nodeId);
        return slot == LifeTable.NULL_SLOT ? 0 : table.incarnation(slot);
    }

    boolean isTracked() {
        return tracked;
    }

    /** Returns the storage id that a configuration may bind to the node, or 0 if none is recorded durably. */
    long diskToBind(int nodeId) {
        if (nodeId == self) {
            return state.config.diskId();
        }
        int slot = table.find(nodeId);
        boolean heard = slot != LifeTable.NULL_SLOT && table.state(slot) == LifeTable.KNOWN;
        return heard && state.log.livesAreDurable() ? table.diskId(slot) : 0;
    }

    /** Deletes the records of members whose removal is committed, so that they can rejoin with new storage. */
    void forgetRemoved() {
        MembershipHistory history = state.history;
        if (!tracked || history.currentIndex() <= prunedThrough || state.commitIndex <= prunedThrough) {
            return;
        }
        long from = prunedThrough;
        prunedThrough = Math.min(state.commitIndex, history.currentIndex());
        history.forEachBetween(from, prunedThrough, this::forgetAbsent);
    }

    private void forgetAbsent(Membership membership) {
        for (int slot = table.count() - 1; slot >= 0; slot--) {
            int nodeId = table.nodeId(slot);
            if (nodeId != self && !membership.isMember(nodeId)) {
                put(nodeId, 0, 0, LifeTable.FORGOTTEN);
                unsettled = table.count() == 0 ? 0 : -1L;
            }
        }
    }
}
