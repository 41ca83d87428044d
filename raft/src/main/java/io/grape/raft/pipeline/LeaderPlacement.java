package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;

/**
 * Balances leaders across nodes by transferring each group's leadership to its preferred node, once that node is
 * reachable and has the complete log.
 *
 * <p>Groups are checked once per second, and a new leader waits two seconds before transferring, so a restarted node
 * regains its groups gradually and not while catching up. Preferences are advisory and do not affect safety.
 *
 * <p>A restarted node reports itself as lagging until it has warmed up, but for at most five minutes. Otherwise,
 * under sustained load, it might never regain its share of leaderships.
 *
 * <p>Connectivity overrides the preference. A leader at one end of a broken link keeps its quorum, but the node at the other
 * end can neither follow it nor forward requests to it. It therefore yields to a voter with fewer broken links.
 *
 * <p>Confined to the pipeline thread. Does not allocate.
 */
public final class LeaderPlacement {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIN_LEADER_TENURE_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long MAX_WARMUP_NS = TimeUnit.MINUTES.toNanos(5);

    /** Election timeouts between attempts to yield, because a transfer that fails blocks writes for one. */
    private static final int YIELD_RETRY_TIMEOUTS = 5;

    private final GroupTable groups;
    private final long startNs;
    private long nextCheckNs;
    private IntUnaryOperator linkPenalties = _ -> 0;
    private volatile BooleanSupplier warmCheck = () -> true;

    LeaderPlacement(GroupTable groups, long nowNs) {
        this.groups = groups;
        this.startNs = nowNs;
        this.nextCheckNs = nowNs + INTERVAL_NS;
    }

    /**
     * Sets a group's preferred leader.
     *
     * @param nodeId a voter of the group, or -1 for no preference
     */
    public void prefer(int groupId, int nodeId) {
        int slot = groups.slotOf(groupId);
        if (slot == GroupTable.NO_SLOT) {
            throw new IllegalArgumentException("group " + groupId + " is not in this pipeline");
        }
        groups.at(slot).preferredLeader = nodeId;
    }

    /**
     * Sets the check for whether this node has warmed up, which the pipeline thread polls during the warm-up period.
     * Must be called before the first duty cycle.
     */
    public void setWarmCheck(BooleanSupplier isWarm) {
        warmCheck = isWarm;
    }

    /** Sets the function from a node id to a penalty for its broken links, or 0. The next duty cycle acts on it. */
    public void setLinkPenalties(IntUnaryOperator penaltyByNode) {
        linkPenalties = penaltyByNode;
        nextCheckNs -= INTERVAL_NS;
    }

    /** Returns whether this node is ready to receive leadership transfers. */
    @HotPath
    boolean isWarm(long nowNs) {
        return nowNs - startNs > MAX_WARMUP_NS || warmCheck.getAsBoolean();
    }

    /** Starts the transfers that are due and marks the affected groups dirty. Pipeline thread only. */
    @HotPath
    void poll(SlotSet dirty, long nowNs) {
        if (nowNs - nextCheckNs < 0) {
            return;
        }
        nextCheckNs = nowNs + INTERVAL_NS;
        for (int slot = 0; slot < groups.count(); slot++) {
            GroupSlot state = groups.at(slot);
            RaftGroup group = state.group;
            boolean isLeader = group.role() == Role.LEADER;
            if (isLeader && !state.wasLeader) {
                state.leaderSinceNs = nowNs;
                state.nextYieldNs = nowNs;
            }
            state.wasLeader = isLeader;
            if (isLeader
                    && !group.isTransferring()
                    && (yieldToBetterConnected(state, nowNs) || transferToPreferred(state, nowNs))) {
                dirty.add(slot);
            }
        }
    }

    @HotPath
    private boolean transferToPreferred(GroupSlot state, long nowNs) {
        int target = state.preferredLeader;
        return target != RaftGroup.NO_NODE
                && target != groups.nodeId()
                && nowNs - state.leaderSinceNs >= MIN_LEADER_TENURE_NS
                && linkPenalties.applyAsInt(target) <= linkPenalties.applyAsInt(groups.nodeId())
                && state.group.isReadyForTransfer(target, nowNs)
                && state.group.transferLeadership(target, nowNs);
    }

    @HotPath
    private boolean yieldToBetterConnected(GroupSlot state, long nowNs) {
        int target = nowNs - state.nextYieldNs < 0 ? RaftGroup.NO_NODE : betterConnectedVoter(state.group, nowNs);
        if (target == RaftGroup.NO_NODE) {
            return false;
        }
        state.nextYieldNs =
                nowNs + YIELD_RETRY_TIMEOUTS * groups.config().timing().electionTimeoutNs();
        return state.group.transferLeadership(target, nowNs);
    }

    /** Prefers a voter that is ready, but settles for the longest log, because under load none may be. */
    @HotPath
    private int betterConnectedVoter(RaftGroup group, long nowNs) {
        int ownPenalty = linkPenalties.applyAsInt(groups.nodeId());
        int best = RaftGroup.NO_NODE;
        for (int i = 0; ownPenalty > 0 && i < group.membership().incomingCount(); i++) {
            int voter = group.membership().incoming(i);
            boolean isCandidate = linkPenalties.applyAsInt(voter) < ownPenalty
                    && group.isRecentlyActive(voter, groups.config().timing().electionTimeoutNs(), nowNs);
            if (isCandidate && group.isReadyForTransfer(voter, nowNs)) {
                return voter;
            }
            if (isCandidate && group.matchIndex(voter) > group.matchIndex(best)) {
                best = voter;
            }
        }
        return best;
    }
}
