package io.grape.raft.core;

import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.quorum.Quorum;

/**
 * Known bugs of Raft implementations, each reproduced by overriding one rule. The number selects the
 * {@code pitfallNN} tests that should detect the bug; 0 selects the {@code regression} tests.
 */
enum InjectedBug {
    VOTE_GRANTED_BEFORE_DURABLE(1, new RaftRules() {
        @Override
        MessageList voteReplies(RaftOutput out) {
            return out.sendNow();
        }
    }),
    VOTES_REQUESTED_BEFORE_OWN_VOTE_DURABLE(2, new RaftRules() {
        @Override
        MessageList voteRequests(RaftOutput out) {
            return out.sendNow();
        }
    }),
    OWN_VOTE_COUNTED_BEFORE_DURABLE(2, new RaftRules() {
        @Override
        boolean countsOwnVoteBeforeSync() {
            return true;
        }
    }),
    APPEND_ACKED_BEFORE_DURABLE(3, new RaftRules() {
        @Override
        MessageList appendReplies(RaftOutput out) {
            return out.sendNow();
        }
    }),
    LEADER_COUNTS_UNSYNCED_ENTRIES(4, new RaftRules() {
        @Override
        long ownMatch(long durableIndex, long lastIndex) {
            return lastIndex;
        }
    }),
    OLDER_TERM_COMMITTED_BY_COUNTING(5, new RaftRules() {
        @Override
        boolean mayCommitByCounting(long entryTerm, long currentTerm) {
            return true;
        }
    }),
    NO_NO_OP_AT_TERM_START(6, new RaftRules() {
        @Override
        boolean startsTermWithNoOp() {
            return false;
        }
    }),
    READ_BEFORE_FIRST_COMMIT_OF_TERM(7, new RaftRules() {
        @Override
        boolean mayRead(long commitIndex, long termStartIndex) {
            return true;
        }
    }),
    LEASE_EXPIRES_LATE(8, new RaftRules() {
        @Override
        boolean isLeaseValid(long nowNs, long quorumSentNs, long leaseNs) {
            return nowNs - quorumSentNs < 2 * leaseNs;
        }
    }),
    LEASE_SURVIVES_TRANSFER(9, new RaftRules() {
        @Override
        boolean leaseSurvivesTransfer() {
            return true;
        }
    }),
    TIMER_RESET_BY_REJECTED_VOTE(10, new RaftRules() {
        @Override
        boolean resetsElectionTimer(boolean granted) {
            return true;
        }
    }),
    REJOINING_SERVER_DISRUPTS(11, new RaftRules() {
        @Override
        boolean isSticky(boolean leaderAlive, boolean leadershipTransfer) {
            return false;
        }
    }),
    PRE_VOTE_RAISES_TERM(12, new RaftRules() {
        @Override
        boolean preVoteRaisesTerm() {
            return true;
        }
    }),
    MEMBERSHIP_CHANGE_BEFORE_COMMIT_OF_TERM(13, new RaftRules() {
        @Override
        boolean mayChangeMembership(boolean changePending, boolean committedInTerm) {
            return !changePending;
        }
    }),
    VOTERS_CHANGE_WITHOUT_JOINT_CONFIGURATION(13, new RaftRules() {
        @Override
        Membership nextConfiguration(Membership current, Membership target) {
            return target;
        }
    }),
    MEMBERSHIP_CHANGES_OVERLAP(14, new RaftRules() {
        @Override
        boolean mayChangeMembership(boolean changePending, boolean committedInTerm) {
            return committedInTerm;
        }
    }),
    JOINT_CONFIGURATION_NEVER_LEFT(14, new RaftRules() {
        @Override
        boolean leavesJointConfiguration() {
            return false;
        }
    }),
    CONFIGURATION_NOT_APPLIED_ON_APPEND(15, new RaftRules() {
        @Override
        boolean appliesConfigurationOnAppend() {
            return false;
        }
    }),
    LEARNER_CAMPAIGNS(16, new RaftRules() {
        @Override
        boolean mayCampaign(boolean isVoter) {
            return true;
        }
    }),
    REMOVED_LEADER_KEEPS_LEADING(17, new RaftRules() {
        @Override
        boolean mustStepDown(boolean isVoter) {
            return false;
        }
    }),
    APPEND_ALWAYS_TRUNCATES(18, new RaftRules() {
        @Override
        boolean conflicts(long localTerm, long entryTerm) {
            return true;
        }
    }),
    MATCH_INDEX_IS_LAST_INDEX(19, new RaftRules() {
        @Override
        long matchIndex(long prevLogIndex, int entryCount, long lastIndex) {
            return lastIndex;
        }
    }),
    STALE_CONFLICT_MOVES_NEXT_BACK(20, new RaftRules() {
        @Override
        boolean acceptsConflict(boolean isCurrentRequest) {
            return true;
        }
    }),
    ACKS_OF_ANOTHER_TERM_COUNT(21, new RaftRules() {
        @Override
        boolean acceptsResponse(long replyTerm, long currentTerm) {
            return true;
        }
    }),
    COMMIT_EXCEEDS_LAST_NEW_ENTRY(22, new RaftRules() {
        @Override
        long followerCommit(long commitIndex, long leaderCommit, long lastNewIndex, long lastIndex) {
            return Math.max(commitIndex, Math.min(leaderCommit, lastIndex));
        }
    }),
    COMMIT_EXCEEDS_LAST_INDEX(22, new RaftRules() {
        @Override
        long followerCommit(long commitIndex, long leaderCommit, long lastNewIndex, long lastIndex) {
            return Math.max(commitIndex, leaderCommit);
        }
    }),
    ACK_OF_REPLACED_ENTRIES_COUNTS(23, new RaftRules() {
        @Override
        boolean acceptsDurableAck(long localTerm, long ackTerm) {
            return true;
        }
    }),
    SNAPSHOT_WITHOUT_LOG_RESET(24, new RaftRules() {
        @Override
        boolean resetsLogWithSnapshot() {
            return false;
        }
    }),
    OLDER_SNAPSHOT_OVERWRITES(25, new RaftRules() {
        @Override
        boolean mayInstall(long snapshotIndex, long commitIndex) {
            return true;
        }
    }),
    LOG_COMPACTED_DURING_SNAPSHOT_TRANSFER(26, new RaftRules() {
        @Override
        boolean mayCompact(long index, long streamedSnapshotIndex) {
            return true;
        }
    }),
    STALE_INCARNATION_ACCEPTED(31, new RaftRules() {
        @Override
        boolean isStaleIncarnation(boolean isCurrentOrLater) {
            return false;
        }
    }),
    STORAGE_MISMATCH_ACCEPTED(31, new RaftRules() {
        @Override
        boolean isStorageMismatch(boolean differs) {
            return false;
        }
    }),
    INCARNATION_ACCEPTED_BEFORE_DURABLE(31, new RaftRules() {
        @Override
        boolean acceptsIncarnation(boolean recordedDurably) {
            return true;
        }
    }),
    EMPTY_STORAGE_VOTES(31, new RaftRules() {
        @Override
        boolean mayParticipate(boolean joined) {
            return true;
        }
    }),
    BOOTSTRAP_WITH_MAJORITY(31, new RaftRules() {
        @Override
        boolean mayBootstrap(int confirmed, int peerCount) {
            return confirmed + 1 >= Quorum.majority(peerCount + 1);
        }
    }),
    ROLLED_BACK_STORAGE_ACCEPTED(31, new RaftRules() {
        @Override
        boolean hasLostAcknowledged(boolean conflictBelowAcknowledged) {
            return false;
        }
    }),
    REPLICA_UNDER_REPAIR_VOTES(28, new RaftRules() {
        @Override
        boolean mayParticipateUnderRepair(boolean underRepair) {
            return true;
        }
    }),
    REPAIR_ENDS_TOO_EARLY(28, new RaftRules() {
        @Override
        boolean isRepaired(long commitIndex, long repairThrough) {
            return true;
        }
    }),
    /** The leader assumes that appends were delivered, although their transport session was lost. */
    NEW_SESSION_IS_TRUSTED(33, new RaftRules() {
        @Override
        boolean acceptsConflict(boolean isCurrentRequest) {
            return false;
        }
    }),
    WRONG_GROUP_ID_ACCEPTED(34, new RaftRules() {
        @Override
        boolean isLocalGroup(int groupId, int localGroupId) {
            return true;
        }
    }),
    UNCOMMITTED_LOG_UNBOUNDED(36, new RaftRules() {
        @Override
        boolean exceedsUncommitted(long uncommittedBytes, long cost, long maxUncommittedBytes) {
            return false;
        }
    }),
    HIBERNATING_FOLLOWER_IGNORES_LOST_NODE(38, new RaftRules() {
        @Override
        boolean wakesOnNodeLoss() {
            return false;
        }
    }),
    STALE_HEARTBEAT_RESPONSE_RENEWS_LEASE(39, new RaftRules() {
        @Override
        boolean acceptsHeartbeatResponse(long replyTerm, long currentTerm) {
            return true;
        }
    }),
    FAST_ELECTION_IGNORES_LEASE(40, new RaftRules() {
        @Override
        boolean allowsFastElection(boolean leasesEnabled) {
            return true;
        }
    }),
    LEASE_ASSUMES_UNIFORM_TIMEOUTS(41, new RaftRules() {
        @Override
        boolean supportsLease(long promiseNs, long electionTimeoutNs) {
            return true;
        }
    }),
    /** Regression: an earlier implementation cleared its vote within a term. */
    TWO_VOTES_IN_A_TERM(0, new RaftRules() {
        @Override
        boolean mayVote(int votedFor, int candidate) {
            return true;
        }
    }),
    /** Regression: an earlier implementation granted every vote request. */
    VOTE_FOR_A_SHORTER_LOG(0, new RaftRules() {
        @Override
        boolean isUpToDate(long candidateLastTerm, long candidateLastIndex, long lastTerm, long lastIndex) {
            return true;
        }
    });

    final int pitfall;
    final RaftRules rules;

    InjectedBug(int pitfall, RaftRules rules) {
        this.pitfall = pitfall;
        this.rules = rules;
    }
}
