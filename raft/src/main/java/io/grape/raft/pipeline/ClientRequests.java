package io.grape.raft.pipeline;

import io.grape.codecs.sbe.EntryType;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftOutput;
import io.grape.raft.core.ReadResults;
import io.grape.raft.core.Role;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Handles client proposals and reads for all groups of a pipeline, and holds reads until they can be served.
 *
 * <p>Confined to the pipeline thread. Does not allocate in steady state.
 */
final class ClientRequests {
    /** The heartbeat intervals for which a follower holds a linearizable read that the leader could serve instead. */
    private static final int FOLLOWER_READ_HEARTBEATS = 2;

    private final GroupTable groups;
    private final RequestSink sink;
    private final Counters<PipelineCounter> counters;
    private final PendingReads reads;
    private final long readTimeoutNs;
    private final RaftOutput output;
    private final NanoClock clock;

    /** @param output collects the output of the Raft groups */
    ClientRequests(
            GroupTable groups,
            PipelinePorts ports,
            PipelineConfig config,
            Counters<PipelineCounter> counters,
            RaftOutput output) {
        this.groups = groups;
        this.sink = ports.requests();
        this.clock = ports.clock();
        this.counters = counters;
        this.output = output;
        this.readTimeoutNs = config.readTimeoutNs();
        this.reads = new PendingReads(config.maxPendingReads());
    }

    /** Rejects a request for a group that this pipeline does not host, so that the client refreshes its routes. */
    @HotPath
    void rejectUnknownGroup(InboundSlot event) {
        counters.increment(PipelineCounter.UNKNOWN_GROUPS);
        sink.onRejected(event.sessionId, event.correlationId, RequestSink.NOT_LEADER, RaftGroup.NO_NODE);
    }

    @HotPath
    void rejectStorageFull(InboundSlot event) {
        counters.increment(PipelineCounter.REJECTED_PROPOSALS);
        sink.onRejected(event.sessionId, event.correlationId, RequestSink.STORAGE_FULL, groups.nodeId());
    }

    @HotPath
    void rejectOverload(InboundSlot event) {
        counters.increment(PipelineCounter.REJECTED_PROPOSALS);
        sink.onRejected(event.sessionId, event.correlationId, RequestSink.BACK_PRESSURE, groups.nodeId());
    }

    /** Returns the index of the new entry, or a negative number after rejecting the request. */
    @HotPath
    long propose(RaftGroup group, InboundSlot event, DirectBuffer body, int offset, long nowNs) {
        long index = group.propose(EntryType.COMMAND.value(), body, offset, event.length, nowNs, output);
        if (index < 0) {
            counters.increment(PipelineCounter.REJECTED_PROPOSALS);
            sink.onRejected(event.sessionId, event.correlationId, reasonOf(index), group.leaderNodeId());
        } else {
            // A fence would wait for the preceding copy of the entry.
            counters.incrementRelease(PipelineCounter.PROPOSALS);
        }
        return index;
    }

    @HotPath
    private static int reasonOf(long rejection) {
        if (rejection == RaftGroup.NOT_LEADER) {
            return RequestSink.NOT_LEADER;
        }
        if (rejection == RaftGroup.NOT_READY) {
            return RequestSink.LEADER_CHANGING;
        }
        return rejection == RaftGroup.TOO_LARGE ? RequestSink.TOO_LARGE : RequestSink.BACK_PRESSURE;
    }

    @HotPath
    void read(GroupSlot group, InboundSlot event, DirectBuffer body, int offset, long nowNs) {
        if (event.consistency == ReadConsistency.LINEARIZABLE) {
            linearizableRead(group, event, body, offset, nowNs);
            return;
        }
        readAt(group, event, body, offset, event.consistency == ReadConsistency.LOCAL ? 0 : event.minIndex, nowNs);
    }

    /** Serves a read as soon as the required index has been applied. */
    @HotPath
    private void readAt(
            GroupSlot group, InboundSlot event, DirectBuffer body, int offset, long requiredIndex, long nowNs) {
        if (requiredIndex <= group.appliedIndex() && sink.onReadReady(group.groupId(), body, offset, event.length)) {
            return;
        }
        if (reads.add(event, group, body, offset, requiredIndex, nowNs + readTimeoutNs) < 0) {
            rejectRead(group, event, RequestSink.BACK_PRESSURE);
        }
    }

    @HotPath
    private void linearizableRead(GroupSlot group, InboundSlot event, DirectBuffer body, int offset, long nowNs) {
        if (group.group.role() != Role.LEADER) {
            followerRead(group, event, body, offset, nowNs);
            return;
        }
        long index = leaseReadIndex(group.group, nowNs);
        if (index >= 0) {
            readAt(group, event, body, offset, index, nowNs);
            return;
        }
        long token = reads.add(event, group, body, offset, -1, nowNs + readTimeoutNs);
        if (token < 0) {
            rejectRead(group, event, RequestSink.BACK_PRESSURE);
        } else if (!group.group.readIndex(token, nowNs, output)) {
            reads.fail(token, sink, RequestSink.BACK_PRESSURE);
        }
    }

    @HotPath
    private void followerRead(GroupSlot group, InboundSlot event, DirectBuffer body, int offset, long nowNs) {
        long timeoutNs =
                FOLLOWER_READ_HEARTBEATS * group.group.config().timing().heartbeatIntervalNs();
        long token = reads.add(event, group, body, offset, -1, nowNs + Math.min(timeoutNs, readTimeoutNs));
        if (token < 0) {
            rejectRead(group, event, RequestSink.NOT_LEADER);
        } else if (!group.group.followerReadIndex(token, nowNs)) {
            counters.increment(PipelineCounter.REJECTED_READS);
            reads.fail(token, sink, RequestSink.NOT_LEADER);
        }
    }

    /**
     * Returns the commit index if the leader lease is still valid after reading it, otherwise a negative number. The
     * clock is read again because the process may have paused since the duty cycle started. A later pause is
     * harmless: the state that serves the read includes every write acknowledged before the read arrived. See
     * Ongaro's thesis, section 6.4.1.
     */
    @HotPath
    private long leaseReadIndex(RaftGroup group, long nowNs) {
        long index = group.leaseReadIndex(nowNs);
        return index >= 0 && group.holdsLease(clock.nanoTime()) ? index : RaftGroup.NO_LEASE;
    }

    @HotPath
    private void rejectRead(GroupSlot group, InboundSlot event, int reason) {
        counters.increment(PipelineCounter.REJECTED_READS);
        sink.onRejected(event.sessionId, event.correlationId, reason, group.leaderNodeId());
    }

    /** Applies the ReadIndex confirmations and failures reported by the Raft groups. */
    @HotPath
    void onResults(ReadResults results) {
        for (int i = 0; i < results.confirmedCount(); i++) {
            reads.confirm(results.confirmedToken(i), results.confirmedIndex(i));
        }
        for (int i = 0; i < results.failedCount(); i++) {
            reads.fail(results.failedToken(i), sink, RequestSink.NOT_LEADER);
        }
    }

    /** Releases the reads that can now be served and returns the amount of work done. */
    @HotPath
    int poll(long nowNs) {
        return reads.poll(nowNs, sink);
    }
}
