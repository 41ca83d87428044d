package io.grape.raft.pipeline;

import com.lmax.disruptor.Sequence;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.journal.GroupLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pipeline's state for one group: the Raft state machine, its log, and the status published to other threads.
 *
 * <p>Public methods may be called from any thread; the rest is confined to the pipeline thread.
 */
public final class GroupSlot implements ReadGate {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSlot.class);

    final RaftGroup group;
    final GroupLog log;
    int preferredLeader = RaftGroup.NO_NODE;
    long leaderSinceNs;
    long nextYieldNs;
    boolean wasLeader;
    boolean isHibernatingLeader;

    private final GroupStatus status = new GroupStatus();
    private final Sequence published = new Sequence(0);
    private final Sequence applied;

    GroupSlot(RaftGroup group, GroupLog log, Sequence applied) {
        this.group = group;
        this.log = log;
        this.applied = applied;
        published.set(Math.min(group.commitIndex(), log.writtenIndex()));
        status.updateParticipation(group.isParticipating());
        status.updateProgress(log.lastIndex(), group.durableIndex(), group.commitIndex());
        publishLeadership();
    }

    @Override
    @HotPath
    public int groupId() {
        return log.groupId();
    }

    /** Returns the group's log. See {@link GroupLog} for its threading rules. */
    public GroupLog log() {
        return log;
    }

    /** Returns the group's thread-safe status. */
    public GroupStatus status() {
        return status;
    }

    /** Returns the index up to which entries may be applied; written by the consensus agent. */
    public Sequence published() {
        return published;
    }

    /** Returns whether any published entries have not been applied yet. Thread-safe. */
    @HotPath
    public boolean hasUnapplied() {
        return published.get() > applied.get();
    }

    /** Returns the index up to which entries are applied; written by the apply agent. */
    public Sequence applied() {
        return applied;
    }

    @Override
    @HotPath
    public long appliedIndex() {
        return applied.get();
    }

    @Override
    @HotPath
    public int leaderNodeId() {
        return group.leaderNodeId();
    }

    /**
     * Publishes the group's progress to the apply agent and other threads.
     *
     * @return whether new entries can be applied
     */
    @HotPath
    boolean publish() {
        status.updateVoter(group.isVoter());
        status.updateParticipation(group.isParticipating());
        if (status.term() != group.term()
                || status.leaderNodeId() != group.leaderNodeId()
                || status.isLeader() != (group.role() == Role.LEADER)) {
            publishLeadership();
        }
        status.updateProgress(log.lastIndex(), group.durableIndex(), group.commitIndex());
        status.updateWritten(log.writtenIndex());
        // Must precede the apply, and so the acknowledgement, of the entries that it covers.
        status.updateSoleVoterReadIndex(group.soleVoterReadIndex());
        if (status.commitConflicts() != group.counters().commitConflicts()) {
            publishConflicts();
        }
        long applicableIndex = Math.min(group.commitIndex(), log.writtenIndex());
        if (applicableIndex <= published.get()) {
            return false;
        }
        published.set(applicableIndex);
        return true;
    }

    /** Publishes the conflict count. Logs only the first conflict, because the leader keeps retrying. */
    private void publishConflicts() {
        if (status.commitConflicts() == 0) {
            LOG.error(
                    "Rejecting appends that conflict with committed entries: node={} group={} leader={};"
                            + " see grape_raft_commit_conflicts in docs/how-to/troubleshooting.md",
                    group.config().nodeId(),
                    groupId(),
                    group.leaderNodeId());
        }
        status.updateConflicts(group.counters().commitConflicts());
    }

    private void publishLeadership() {
        boolean isLeader = group.role() == Role.LEADER;
        // A leader's first entry is a no-op. Once it is applied, so is everything committed in earlier terms.
        long readyIndex = isLeader ? group.termStartIndex() : Long.MAX_VALUE;
        status.updateLeadership(group.leaderNodeId(), group.term(), isLeader, readyIndex);
    }
}
