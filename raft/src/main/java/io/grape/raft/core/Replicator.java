package io.grape.raft.core;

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
    private final SnapshotSender snapshots;
    private final Hibernation hibernation;
    private boolean inFrames;

    Replicator(RaftState state, RaftPublisher publisher, SnapshotSender snapshots, Hibernation hibernation) {
        this.hibernation = hibernation;
        this.state = state;
        this.publisher = publisher;
        this.snapshots = snapshots;
    }

    @HotPath
    void replicate(long nowNs, RaftOutput out) {
        if (state.waitsForOwnVote() || state.isResting) {
            return;
        }
        inFrames = out.takesHeartbeats();
        boolean readRound = state.reads.beginRound();
        for (int i = 0; i < state.peers.count(); i++) {
            Progress peer = state.peers.peer(i);
            if (!peer.slowStart().isOver() && state.membership().isVoter(peer.nodeId())) {
                peer.slowStart().end();
            }
            if (peer.state() == ProgressState.REPLICATE) {
                pipeline(peer, readRound, nowNs, out);
            } else if (peer.state() == ProgressState.PROBE) {
                probe(peer, readRound, nowNs, out);
            } else {
                snapshots.stream(peer, readRound || isOverdue(peer, nowNs) || isHeartbeatDue(peer, nowNs), nowNs, out);
            }
        }
    }

    /** Sends appends without waiting for responses, up to the in-flight limit. */
    @HotPath
    private void pipeline(Progress peer, boolean readRound, long nowNs, RaftOutput out) {
        if (state.log.termAt(peer.next() - 1) == RaftLog.NULL_TERM) {
            snapshots.begin(peer, nowNs, out);
            return;
        }
        if (nowNs >= silentNs(peer)) {
            state.counters.retransmits++;
            peer.probe(peer.match() + 1);
            probe(peer, readRound, nowNs, out);
            return;
        }
        boolean sent = sendWindow(peer, nowNs, out);
        if (!sent && nowNs >= askDueNs(peer)) {
            state.counters.retransmits++;
            peer.asked(nowNs);
            sendEmpty(peer, nowNs, out);
        } else if (!sent && (readRound || isHeartbeatDue(peer, nowNs) || isCommitDue(peer, nowNs))) {
            beat(peer, nowNs, out);
        }
    }

    /**
     * Sends as many entries as the in-flight window and a learner's {@link SlowStart} allow. Returns whether any were
     * sent.
     */
    @HotPath
    private boolean sendWindow(Progress peer, long nowNs, RaftOutput out) {
        SlowStart pace = peer.slowStart();
        if (!pace.isOver()) {
            // Count only unsent entries, which are guaranteed to be in the log.
            long written = pace.isUnderWay() ? payloadBytesFrom(Math.max(pace.seenIndex() + 1, peer.next())) : 0;
            pace.look(state.log.lastIndex(), written, state.reads.currentRound(), nowNs);
        }
        boolean sent = false;
        while (peer.next() <= state.log.lastIndex() && pace.admits() && sendEntries(peer, nowNs, out)) {
            sent = true;
        }
        if (peer.next() > state.log.lastIndex()) {
            pace.end();
        }
        return sent;
    }

    @HotPath
    private long payloadBytesFrom(long first) {
        long bytes = 0;
        for (long index = first; index <= state.log.lastIndex(); index++) {
            bytes += state.log.payloadLengthAt(index);
        }
        return bytes;
    }

    /** Sends one append at a time. The first probe usually succeeds, so it carries entries; retries are empty. */
    @HotPath
    private void probe(Progress peer, boolean readRound, long nowNs, RaftOutput out) {
        if (state.log.termAt(peer.next() - 1) == RaftLog.NULL_TERM) {
            snapshots.begin(peer, nowNs, out);
            return;
        }
        if (!peer.probeOutstanding()) {
            if (peer.next() > state.log.lastIndex() || !sendEntries(peer, nowNs, out)) {
                sendEmpty(peer, nowNs, out);
            }
            return;
        }
        boolean overdue = isOverdue(peer, nowNs);
        if (readRound || overdue || isHeartbeatDue(peer, nowNs)) {
            if (overdue) {
                state.counters.retransmits++;
            }
            sendEmpty(peer, nowNs, out);
        }
    }

    /**
     * Sends one append with as many entries as fit. Returns false if the window, the output or the peer's stream is
     * full.
     */
    @HotPath
    private boolean sendEntries(Progress peer, long nowNs, RaftOutput out) {
        RaftLog log = state.log;
        RaftLimits limits = state.config.limits();
        long first = peer.next();
        long last = Math.min(log.lastIndex(), first + limits.maxEntriesPerAppend() - 1);
        int bytes = log.payloadLengthAt(first);
        int count = 1;
        while (first + count <= last && peer.slowStart().admitsMore(count, bytes)) {
            int length = log.payloadLengthAt(first + count);
            if (bytes + length > limits.maxBytesPerAppend()) {
                break;
            }
            bytes += length;
            count++;
        }
        if (!out.hasRoomFor(bytes)
                || (peer.state() == ProgressState.REPLICATE && !peer.inflight().hasRoomFor(bytes))
                || !out.backlogs().admit(peer.nodeId(), bytes, peer.inflight().count() == 0)) {
            return false;
        }
        long requestId = peer.sentEntries(first + count - 1, bytes, nowNs);
        publisher.append(out.sendNow(), peer.nodeId(), first - 1, count, bytes, requestId);
        peer.commitSent(state.commitIndex);
        return true;
    }

    /**
     * Sends a heartbeat, coalesced if possible, to a peer whose log is known to match. The commit index is capped at
     * the last entry sent, and the peer checks that entry's term before committing.
     */
    @HotPath
    private void beat(Progress peer, long nowNs, RaftOutput out) {
        if (!inFrames || !peer.takesFrames()) {
            sendEmpty(peer, nowNs, out);
            return;
        }
        long index = Math.min(peer.next() - 1, state.commitIndex);
        long requestId = peer.sentEmpty(nowNs);
        state.trace.beatSent(false, peer.nodeId(), state.term, index, state.log.termAt(index));
        out.heartbeats()
                .add(
                        peer.nodeId(),
                        state.config.groupId(),
                        state.term,
                        index,
                        state.log.termAt(index),
                        requestId,
                        state.reads.currentRound(),
                        hibernation.stateFor(peer, requestId, nowNs));
        peer.commitSent(state.commitIndex);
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
        if (state.waitsForOwnVote() || state.isResting) {
            return Long.MAX_VALUE;
        }
        long due = Long.MAX_VALUE;
        for (int i = 0; i < state.peers.count(); i++) {
            due = Math.min(due, nextDueNs(state.peers.peer(i)));
        }
        return due;
    }

    @HotPath
    private long nextDueNs(Progress peer) {
        long due = heartbeatDueNs(peer);
        if (peer.state() != ProgressState.REPLICATE) {
            // An outstanding probe is retried after a timeout. If none is outstanding, the output was full, so retry on
            // the next tick.
            return peer.probeOutstanding()
                    ? Math.min(due, peer.lastSentNs() + probeTimeoutNs(peer) + 1)
                    : Long.MIN_VALUE;
        }
        due = Math.min(due, Math.min(askDueNs(peer), silentNs(peer)));
        if (owesCommit(peer)) {
            due = Math.min(due, commitDueNs(peer));
        }
        // Unsent entries are blocked by the window, the output or slow start. Retry on the next tick.
        return peer.next() <= state.log.lastIndex() ? Long.MIN_VALUE : due;
    }

    /**
     * Returns when to send another append, possibly empty, to a peer with an overdue response. Entries are not
     * resent, because the usual cause is a busy disk and resending would add to its load. If an append was lost, the
     * peer rejects the next one and reports where to resume.
     */
    @HotPath
    private long askDueNs(Progress peer) {
        return peer.inflight().count() == 0 ? Long.MAX_VALUE : peer.lastAppendNs() + retransmitTimeoutNs(peer) + 1;
    }

    /** Returns when an unresponsive peer falls back to the probe state. */
    @HotPath
    private long silentNs(Progress peer) {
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
        return retransmitTimeoutNs(peer) << Math.min(peer.probesUnanswered(), 10);
    }

    private boolean isHeartbeatDue(Progress peer, long nowNs) {
        return nowNs >= heartbeatDueNs(peer);
    }

    /**
     * Returns when the next heartbeat is due, at most one interval after the last message. Coalesced heartbeats are
     * aligned to multiples of the interval, so that all groups share a frame.
     */
    @HotPath
    private long heartbeatDueNs(Progress peer) {
        long intervalNs = state.config.timing().heartbeatIntervalNs();
        if (inFrames && peer.takesFrames()) {
            return (Math.floorDiv(peer.lastSentNs(), intervalNs) + 1) * intervalNs;
        }
        return peer.lastSentNs() + intervalNs;
    }

    /**
     * Returns whether to send the commit index ahead of the next heartbeat. Under load it is piggybacked on the next
     * append instead, which saves a round trip per commit.
     */
    @HotPath
    private boolean isCommitDue(Progress peer, long nowNs) {
        return owesCommit(peer) && nowNs >= commitDueNs(peer);
    }

    private boolean owesCommit(Progress peer) {
        return peer.commitSent() < state.commitIndex;
    }

    private long commitDueNs(Progress peer) {
        return peer.lastSentNs() + state.config.timing().commitDelayNs();
    }

    private long retransmitTimeoutNs(Progress peer) {
        RaftTiming timing = state.config.timing();
        long measured = peer.roundTripNs() * timing.retransmitRoundTrips();
        return Math.min(Math.max(measured, timing.minRetransmitTimeoutNs()), timing.electionTimeoutNs() / 2);
    }
}
