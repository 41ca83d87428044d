package io.grape.raft.pipeline;

import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftOutput;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.Role;
import io.grape.raft.core.liveness.FrameSink;
import io.grape.raft.core.liveness.HeartbeatAdapter;
import io.grape.raft.core.liveness.HeartbeatBatch;
import io.grape.raft.core.liveness.HeartbeatPublisher;
import io.grape.raft.core.liveness.NodeLiveness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coalesces the heartbeats of all groups into one frame per peer, and likewise the replies. While this node leads
 * hibernating groups, it sends one keepalive per {@linkplain RaftTiming#livenessIntervalNs liveness interval}.
 *
 * <p>A node that sends keepalives omits empty replies. It also sends its keepalive up to half an interval early when
 * a peer's frame has already woken it, so that idle nodes synchronize and wake once per interval.
 *
 * <p>Confined to the pipeline thread. Allocates only when a peer is first seen.
 */
final class HeartbeatCoalescer {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatCoalescer.class);

    private final GroupTable groups;
    private final HeartbeatPublisher publisher;
    private final Counters<PipelineCounter> counters;
    private final FrameSink sink;
    private final NodeLiveness liveness;
    private final LeaderFailureDetector failureDetector;
    private final HeartbeatBatch emptyBatch = new HeartbeatBatch();
    private final HeartbeatAdapter adapter = new HeartbeatAdapter();
    private int hibernatingLeaderCount;
    private boolean heartbeatReceived;

    HeartbeatCoalescer(GroupTable groups, PeerSender sender, Counters<PipelineCounter> counters) {
        RaftTiming timing = groups.config().timing();
        this.groups = groups;
        RaftConfig config = groups.config();
        this.publisher = new HeartbeatPublisher(groups.nodeId(), config.incarnation(), config.storageId());
        this.counters = counters;
        this.liveness = new NodeLiveness(timing.electionTimeoutNs(), timing.livenessIntervalNs());
        this.failureDetector = new LeaderFailureDetector(timing, sender);
        this.sink = (nodeId, frame, offset, length) -> {
            if (!sender.send(nodeId, frame, offset, length)) {
                counters.increment(PipelineCounter.SEND_FAILURES);
            }
        };
    }

    /**
     * Handles a received frame. If the sender has a new incarnation, wakes the groups that depend on it and marks
     * them dirty.
     */
    @HotPath
    void onFrame(HeartbeatAdapter frame, SlotSet dirty, long nowNs) {
        if (!frame.isResponse()) {
            heartbeatReceived = true;
            failureDetector.onLeaderMessage(frame.sourceNodeId(), nowNs);
        }
        if (liveness.onFrameReceived(frame, nowNs)) {
            wakeDependentGroups(frame.sourceNodeId(), dirty, nowNs);
        }
    }

    /** Records a single-group message from that group's leader. */
    @HotPath
    void onLeaderMessage(int nodeId, long nowNs) {
        failureDetector.onLeaderMessage(nodeId, nowNs);
    }

    /** Returns the decoder for incoming frames. */
    HeartbeatAdapter adapter() {
        return adapter;
    }

    /**
     * Probes overdue leaders, notifies groups whose leader has stopped, and wakes groups that depend on an
     * unreachable node.
     */
    @HotPath
    void tick(SlotSet dirty, long nowNs, RaftOutput output) {
        for (int i = 0; i < failureDetector.count(); i++) {
            LeaderFailureDetector.Result result = failureDetector.check(i, nowNs);
            if (result == LeaderFailureDetector.Result.PROBE) {
                counters.add(
                        PipelineCounter.FRAMES,
                        publisher.sendResponses(emptyBatch, failureDetector.nodeId(i), true, sink));
            } else if (result == LeaderFailureDetector.Result.STOPPED) {
                onLeaderStopped(failureDetector.nodeId(i), dirty, nowNs, output);
            }
        }
        for (int i = 0; i < liveness.count(); i++) {
            if (liveness.pollLost(i, nowNs)) {
                wakeDependentGroups(liveness.nodeId(i), dirty, nowNs);
            }
        }
    }

    private void onLeaderStopped(int nodeId, SlotSet dirty, long nowNs, RaftOutput output) {
        int affectedGroups = 0;
        for (int slot = 0; slot < groups.count(); slot++) {
            if (groups.at(slot).group.onNodeStopped(nodeId, nowNs, output)) {
                dirty.add(slot);
                affectedGroups++;
            }
        }
        if (affectedGroups > 0) {
            counters.increment(PipelineCounter.FAST_FAILOVERS);
            LOG.info(
                    "Leader's port is closed, starting elections: node={} member={} groups={}",
                    groups.nodeId(),
                    nodeId,
                    affectedGroups);
        }
    }

    private void wakeDependentGroups(int nodeId, SlotSet dirty, long nowNs) {
        for (int slot = 0; slot < groups.count(); slot++) {
            if (groups.at(slot).group.onNodeLost(nodeId, nowNs)) {
                dirty.add(slot);
            }
        }
    }

    void onGroupsChanged() {
        hibernatingLeaderCount = 0;
        for (int slot = 0; slot < groups.count(); slot++) {
            hibernatingLeaderCount += groups.at(slot).isHibernatingLeader ? 1 : 0;
        }
    }

    /** Updates the count of hibernating leaders after a group has changed. */
    @HotPath
    void updateHibernation(int slot) {
        RaftGroup group = groups.at(slot).group;
        boolean hibernating = group.isHibernating() && group.role() == Role.LEADER;
        if (hibernating != groups.at(slot).isHibernatingLeader) {
            groups.at(slot).isHibernatingLeader = hibernating;
            hibernatingLeaderCount += hibernating ? 1 : -1;
        }
    }

    /**
     * Sends this duty cycle's heartbeats and replies, plus any keepalives that are due. Returns the number of frames
     * sent.
     */
    @HotPath
    int emit(RaftOutput output, long nowNs) {
        HeartbeatBatch heartbeats = output.heartbeats();
        HeartbeatBatch replies = output.heartbeatResponses();
        for (int i = 0; i < heartbeats.count(); i++) {
            liveness.getOrAddSlot(heartbeats.nodeId(i));
        }
        int frames = 0;
        for (int i = 0; i < liveness.count(); i++) {
            int nodeId = liveness.nodeId(i);
            boolean due = hibernatingLeaderCount > 0
                    && (heartbeatReceived ? liveness.isFrameDueSoon(i, nowNs) : liveness.isFrameDue(i, nowNs));
            if (due || heartbeats.count() > 0) {
                int sent = publisher.sendHeartbeats(heartbeats, nodeId, due, sink);
                if (sent > 0) {
                    liveness.onFrameSent(i, nowNs);
                }
                frames += sent;
            }
            boolean replyPending = liveness.pollResponsePending(i) && hibernatingLeaderCount == 0;
            if (replyPending || replies.count() > 0) {
                frames += publisher.sendResponses(replies, nodeId, replyPending, sink);
            }
        }
        heartbeatReceived = false;
        if (frames > 0) {
            counters.add(PipelineCounter.FRAMES, frames);
        }
        return frames;
    }
}
