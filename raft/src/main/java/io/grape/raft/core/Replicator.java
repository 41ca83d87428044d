package io.grape.raft.core;

import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.progress.ProgressState;
import io.grape.raft.core.progress.SlowStart;

/**
 * Sends the leader's appends, heartbeats, read confirmations and retransmissions, once per batch.
 *
 * <p>See the Raft paper, section 5.3, and the thesis, sections 10.2.1 (writing to disk in parallel) and 10.2.2
 * (batching and pipelining).
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
final class Replicator {
    private final RaftState state;
    private final RaftPublisher publisher;
    private final SnapshotSender snapshotSender;
    private final Hibernation hibernation;
    private boolean coalesceHeartbeats;

    Replicator(RaftState state, RaftPublisher publisher, SnapshotSender snapshotSender, Hibernation hibernation) {
        this.hibernation = hibernation;
        this.state = state;
        this.publisher = publisher;
        this.snapshotSender = snapshotSender;
    }

    @HotPath
    void replicate(long nowNs, RaftOutput out) {
        if (state.isHibernating) {
            return;
        }
        coalesceHeartbeats = out.coalescesHeartbeats();
        boolean hasStartedRound = state.reads.maybeStartRound();
        for (int i = 0; i < state.peers.count(); i++) {
            Progress peer = state.peers.peer(i);
            if (!peer.slowStart().isFinished() && state.membership().isVoter(peer.nodeId())) {
                peer.slowStart().finish();
            }
            // A learner's response confirms no read.
            boolean newReadRound = hasStartedRound && state.membership().isVoter(peer.nodeId());
            if (peer.state() == ProgressState.REPLICATE) {
                replicatePipelined(peer, newReadRound, nowNs, out);
            } else if (peer.state() == ProgressState.PROBE) {
                probe(peer, newReadRound, nowNs, out);
            } else {
                snapshotSender.maybeSendChunk(
                        peer, newReadRound || isOverdue(peer, nowNs) || isHeartbeatDue(peer, nowNs), nowNs, out);
            }
            if (nowNs >= coalescedHeartbeatDueNs(peer)) {
                sendCoalescedHeartbeat(peer, nowNs, out);
            }
        }
    }

    /** Sends appends without waiting for responses, up to the in-flight limit. */
    @HotPath
    private void replicatePipelined(Progress peer, boolean newReadRound, long nowNs, RaftOutput out) {
        if (state.log.termAt(peer.next() - 1) == RaftLog.NULL_TERM) {
            snapshotSender.start(peer, nowNs, out);
            return;
        }
        if (nowNs >= probeFallbackNs(peer)) {
            state.counters.retransmits++;
            peer.becomeProbe(peer.match() + 1);
            probe(peer, newReadRound, nowNs, out);
            return;
        }
        boolean sent = sendWindow(peer, nowNs, out);
        if (!sent && nowNs >= retransmitDueNs(peer)) {
            state.counters.retransmits++;
            peer.sentRetransmitProbe(nowNs);
            sendEmpty(peer, nowNs, out);
        } else if (!sent && (newReadRound || isHeartbeatDue(peer, nowNs) || isCommitDue(peer, nowNs))) {
            sendHeartbeat(peer, nowNs, out);
        }
    }

    /**
     * Sends as many entries as the in-flight window and a learner's {@link SlowStart} allow. Returns whether any were
     * sent.
     */
    @HotPath
    private boolean sendWindow(Progress peer, long nowNs, RaftOutput out) {
        SlowStart slowStart = peer.slowStart();
        if (!slowStart.isFinished()) {
            // Count only unsent entries, which are guaranteed to be in the log.
            long writtenBytes =
                    slowStart.isActive() ? payloadBytesFrom(Math.max(slowStart.lastSeenIndex() + 1, peer.next())) : 0;
            long readRounds = state.reads.currentRound() + state.counters.readIndexRequests;
            slowStart.update(state.log.lastIndex(), writtenBytes, readRounds, nowNs);
        }
        boolean sent = false;
        while (peer.next() <= state.log.lastIndex() && slowStart.canSend() && sendEntries(peer, nowNs, out)) {
            sent = true;
        }
        if (peer.next() > state.log.lastIndex()) {
            slowStart.finish();
        }
        return sent;
    }

    @HotPath
    private long payloadBytesFrom(long firstIndex) {
        long bytes = 0;
        for (long index = firstIndex; index <= state.log.lastIndex(); index++) {
            bytes += state.log.payloadLengthAt(index);
        }
        return bytes;
    }

    /** Sends one append at a time. The first probe usually succeeds, so it carries entries; retries are empty. */
    @HotPath
    private void probe(Progress peer, boolean newReadRound, long nowNs, RaftOutput out) {
        if (state.log.termAt(peer.next() - 1) == RaftLog.NULL_TERM) {
            snapshotSender.start(peer, nowNs, out);
            return;
        }
        if (!peer.probeOutstanding()) {
            if (peer.next() > state.log.lastIndex() || !sendEntries(peer, nowNs, out)) {
                sendEmpty(peer, nowNs, out);
            }
            return;
        }
        boolean overdue = isOverdue(peer, nowNs);
        if (newReadRound || overdue || isHeartbeatDue(peer, nowNs)) {
            if (overdue) {
                state.counters.retransmits++;
            }
            sendEmpty(peer, nowNs, out);
        }
    }

    /**
     * Sends one append with as many entries as fit. Returns false if the window, the output or the peer's stream is
     * full, or if an entry is corrupt.
     */
    @HotPath
    private boolean sendEntries(Progress peer, long nowNs, RaftOutput out) {
        RaftLog log = state.log;
        RaftLimits limits = state.config.limits();
        long firstIndex = peer.next();
        long lastIndex = Math.min(log.lastIndex(), firstIndex + limits.maxEntriesPerAppend() - 1);
        int bytes = log.payloadLengthAt(firstIndex);
        int count = 1;
        while (firstIndex + count <= lastIndex && peer.slowStart().canAddEntry(count, bytes)) {
            int length = log.payloadLengthAt(firstIndex + count);
            if (bytes + length > limits.maxBytesPerAppend()) {
                break;
            }
            bytes += length;
            count++;
        }
        if (!out.hasCapacity()
                || (peer.state() == ProgressState.REPLICATE && !peer.inflight().hasCapacityFor(bytes))
                || !out.flowControl()
                        .tryAcquire(peer.nodeId(), bytes, peer.inflight().count() == 0)
                || !areIntact(firstIndex, count)) {
            return false;
        }
        long requestId = peer.sentEntries(firstIndex + count - 1, bytes, nowNs);
        publisher.append(out.sendNow(), peer.nodeId(), firstIndex - 1, count, bytes, requestId);
        peer.commitSent(state.commitIndex);
        return true;
    }

    /** The peer would store a corrupt entry with a valid checksum, so it must wait for the snapshot that replaces the entry. */
    @HotPath
    private boolean areIntact(long firstIndex, int count) {
        for (long index = firstIndex; index < firstIndex + count; index++) {
            if (!state.log.verify(index)) {
                if (index > state.commitIndex) {
                    throw corruptUncommittedEntry(index);
                }
                return false;
            }
        }
        return true;
    }

    private FaultException corruptUncommittedEntry(long index) {
        return FaultException.corrupt(
                "uncommitted entry " + index + " of group " + state.config.groupId()
                        + " is corrupt in the leader's journal. Check the disk and restart the node",
                null);
    }

    /** Sends a heartbeat, coalesced if possible, to a peer whose log is known to match. */
    @HotPath
    private void sendHeartbeat(Progress peer, long nowNs, RaftOutput out) {
        if (coalesceHeartbeats && peer.mayCoalesce()) {
            sendCoalescedHeartbeat(peer, nowNs, out);
        } else {
            sendEmpty(peer, nowNs, out);
        }
    }

    /**
     * Adds a heartbeat to the node's frame. The commit index is capped at the last entry sent, and the peer checks that
     * entry's term before committing. A peer whose log is still in doubt gets no commit index, and confirms no read.
     */
    @HotPath
    private void sendCoalescedHeartbeat(Progress peer, long nowNs, RaftOutput out) {
        boolean isInStep = peer.state() == ProgressState.REPLICATE && peer.mayCoalesce();
        long index = isInStep ? Math.min(peer.next() - 1, state.commitIndex) : 0;
        long indexTerm = isInStep ? state.log.termAt(index) : 0;
        long requestId = peer.sentHeartbeat(nowNs, isInStep);
        state.trace.heartbeatSent(false, peer.nodeId(), state.term, index, indexTerm);
        out.heartbeats()
                .add(
                        peer.nodeId(),
                        state.config.groupId(),
                        state.term,
                        index,
                        indexTerm,
                        requestId,
                        isInStep ? state.reads.currentRound() : 0,
                        hibernation.heartbeatStateFor(peer, requestId, nowNs));
        if (isInStep) {
            peer.commitSent(state.commitIndex);
        }
    }

    @HotPath
    private void sendEmpty(Progress peer, long nowNs, RaftOutput out) {
        long prevLogIndex = peer.next() - 1;
        publisher.append(out.sendNow(), peer.nodeId(), prevLogIndex, 0, 0, peer.sentEmpty(nowNs));
        peer.commitSent(state.commitIndex);
    }

    /** Returns the next time at which {@link #replicate} must run even without new input. */
    @HotPath
    long nextDueNs() {
        if (state.isHibernating) {
            return Long.MAX_VALUE;
        }
        long dueNs = Long.MAX_VALUE;
        for (int i = 0; i < state.peers.count(); i++) {
            dueNs = Math.min(dueNs, nextDueNs(state.peers.peer(i)));
        }
        return dueNs;
    }

    @HotPath
    private long nextDueNs(Progress peer) {
        long dueNs = Math.min(heartbeatDueNs(peer), coalescedHeartbeatDueNs(peer));
        if (peer.state() != ProgressState.REPLICATE) {
            // An outstanding probe is retried after a timeout. If none is outstanding, the output was full, so retry on
            // the next tick.
            return peer.probeOutstanding()
                    ? Math.min(dueNs, peer.lastSentNs() + probeTimeoutNs(peer) + 1)
                    : Long.MIN_VALUE;
        }
        dueNs = Math.min(dueNs, Math.min(retransmitDueNs(peer), probeFallbackNs(peer)));
        if (hasUnsentCommit(peer)) {
            dueNs = Math.min(dueNs, commitDueNs(peer));
        }
        // Unsent entries are blocked by the window, the output or slow start. Retry on the next tick.
        return peer.next() <= state.log.lastIndex() ? Long.MIN_VALUE : dueNs;
    }

    /**
     * Returns when to send another append, possibly empty, to a peer with an overdue response. Entries are not
     * resent, because the usual cause is a busy disk and resending would add to its load. If an append was lost, the
     * peer rejects the next one and reports where to resume.
     */
    @HotPath
    private long retransmitDueNs(Progress peer) {
        return peer.inflight().count() == 0 ? Long.MAX_VALUE : peer.lastAppendNs() + retransmitTimeoutNs(peer) + 1;
    }

    /** Returns when an unresponsive peer falls back to the probe state. */
    @HotPath
    private long probeFallbackNs(Progress peer) {
        return peer.inflight().count() == 0
                ? Long.MAX_VALUE
                : Math.max(peer.lastContactNs(), peer.inflight().oldestSentNs())
                        + state.config.timing().electionTimeoutNs() / 2
                        + 1;
    }

    private boolean isOverdue(Progress peer, long nowNs) {
        return nowNs - peer.lastSentNs() > probeTimeoutNs(peer);
    }

    /** Returns the probe timeout, which doubles with each retry. */
    private long probeTimeoutNs(Progress peer) {
        return retransmitTimeoutNs(peer) << Math.min(peer.probeRetries(), 10);
    }

    private boolean isHeartbeatDue(Progress peer, long nowNs) {
        return nowNs >= heartbeatDueNs(peer);
    }

    /** Returns when an idle peer is due another message. */
    @HotPath
    private long heartbeatDueNs(Progress peer) {
        return peer.lastSentNs() + state.config.timing().heartbeatIntervalNs();
    }

    /**
     * Returns when the next coalesced heartbeat is due. Appends do not postpone it, because they can wait behind other data,
     * and their responses for the peer's disk. It is aligned to a multiple of the interval, so that all groups share a frame.
     */
    @HotPath
    private long coalescedHeartbeatDueNs(Progress peer) {
        long intervalNs = state.config.timing().heartbeatIntervalNs();
        // A response would keep the log for a snapshot transfer that makes no progress.
        return coalesceHeartbeats && peer.state() != ProgressState.SNAPSHOT
                ? (Math.floorDiv(peer.lastHeartbeatNs(), intervalNs) + 1) * intervalNs
                : Long.MAX_VALUE;
    }

    /**
     * Returns whether to send the commit index ahead of the next heartbeat. Under load it is piggybacked on the next
     * append instead, which saves a round trip per commit, unless reads on the peer are waiting for it.
     */
    @HotPath
    private boolean isCommitDue(Progress peer, long nowNs) {
        return peer.isCommitRequested() || (hasUnsentCommit(peer) && nowNs >= commitDueNs(peer));
    }

    private boolean hasUnsentCommit(Progress peer) {
        return peer.commitSent() < state.commitIndex;
    }

    private long commitDueNs(Progress peer) {
        return peer.lastSentNs() + state.config.timing().commitDelayNs();
    }

    private long retransmitTimeoutNs(Progress peer) {
        RaftTiming timing = state.config.timing();
        long measuredNs = peer.roundTripNs() * timing.retransmitRoundTrips();
        return Math.min(Math.max(measuredNs, timing.minRetransmitTimeoutNs()), timing.electionTimeoutNs() / 2);
    }
}
