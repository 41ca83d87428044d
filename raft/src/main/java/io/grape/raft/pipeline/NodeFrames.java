package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftOutput;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.Role;
import io.grape.raft.core.liveness.BeatAdapter;
import io.grape.raft.core.liveness.BeatList;
import io.grape.raft.core.liveness.BeatPublisher;
import io.grape.raft.core.liveness.FrameSink;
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
final class NodeFrames {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFrames.class);

    private final GroupTable groups;
    private final BeatPublisher publisher;
    private final PipelineCounters counters;
    private final FrameSink sink;
    private final NodeLiveness liveness;
    private final LeaderWatch leaders;
    private final BeatList noBeats = new BeatList();
    private final BeatAdapter adapter = new BeatAdapter();
    private final boolean[] restsAsLeader;
    private int restingLed;
    private boolean isPrompted;

    /**
     * Uses the timing of the first group. All groups of a pipeline must share it, because hibernating peers depend on
     * it.
     */
    NodeFrames(GroupTable groups, PeerSender sender, PipelineCounters counters) {
        RaftTiming timing = groups.at(0).group.config().timing();
        this.groups = groups;
        RaftConfig first = groups.at(0).group.config();
        this.publisher = new BeatPublisher(groups.nodeId(), first.incarnation(), first.diskId());
        this.counters = counters;
        this.liveness = new NodeLiveness(timing.electionTimeoutNs(), timing.livenessIntervalNs());
        this.leaders = new LeaderWatch(timing, sender);
        this.restsAsLeader = new boolean[groups.count()];
        this.sink = (nodeId, frame, offset, length) -> {
            if (!sender.send(nodeId, frame, offset, length)) {
                counters.countUnsent();
            }
        };
    }

    /**
     * Handles a received frame. If the sender has a new incarnation, wakes the groups that depend on it and marks
     * them dirty.
     */
    @HotPath
    void onFrame(BeatAdapter frame, SlotSet dirty, long nowNs) {
        if (!frame.isAnswer()) {
            isPrompted = true;
            leaders.heard(frame.sourceNodeId(), nowNs);
        }
        if (liveness.heard(frame, nowNs)) {
            wakeFor(frame.sourceNodeId(), dirty, nowNs);
        }
    }

    /** Records a single-group message from that group's leader. */
    @HotPath
    void onLeaderHeard(int nodeId, long nowNs) {
        leaders.heard(nodeId, nowNs);
    }

    /** Returns the decoder for incoming frames. */
    BeatAdapter adapter() {
        return adapter;
    }

    /**
     * Probes overdue leaders, notifies groups whose leader has stopped, and wakes groups that depend on an
     * unreachable node.
     */
    @HotPath
    void tick(SlotSet dirty, long nowNs, RaftOutput output) {
        for (int i = 0; i < leaders.count(); i++) {
            LeaderWatch.Finding finding = leaders.look(i, nowNs);
            if (finding == LeaderWatch.Finding.KNOCK) {
                counters.countFrames(publisher.answers(noBeats, leaders.nodeId(i), true, sink));
            } else if (finding == LeaderWatch.Finding.STOPPED) {
                giveUp(leaders.nodeId(i), dirty, nowNs, output);
            }
        }
        for (int i = 0; i < liveness.count(); i++) {
            if (liveness.takeLost(i, nowNs)) {
                wakeFor(liveness.nodeId(i), dirty, nowNs);
            }
        }
    }

    private void giveUp(int nodeId, SlotSet dirty, long nowNs, RaftOutput output) {
        int led = 0;
        for (int slot = 0; slot < groups.count(); slot++) {
            if (groups.at(slot).group.onNodeStopped(nodeId, nowNs, output)) {
                dirty.add(slot);
                led++;
            }
        }
        if (led > 0) {
            counters.countStoppedLeader();
            LOG.info("Leader's port is closed, starting elections: node={} member={} groups={}", groups.nodeId(), nodeId, led);
        }
    }

    private void wakeFor(int nodeId, SlotSet dirty, long nowNs) {
        for (int slot = 0; slot < groups.count(); slot++) {
            if (groups.at(slot).group.onNodeGone(nodeId, nowNs)) {
                dirty.add(slot);
            }
        }
    }

    /** Updates the count of hibernating leaders after a group has changed. */
    @HotPath
    void settle(int slot) {
        RaftGroup group = groups.at(slot).group;
        boolean rests = group.isHibernating() && group.role() == Role.LEADER;
        if (rests != restsAsLeader[slot]) {
            restsAsLeader[slot] = rests;
            restingLed += rests ? 1 : -1;
        }
    }

    /**
     * Sends this duty cycle's heartbeats and replies, plus any keepalives that are due. Returns the number of frames
     * sent.
     */
    @HotPath
    int emit(RaftOutput output, long nowNs) {
        BeatList heartbeats = output.heartbeats();
        BeatList answers = output.answers();
        for (int i = 0; i < heartbeats.count(); i++) {
            liveness.learn(heartbeats.nodeId(i));
        }
        int frames = 0;
        for (int i = 0; i < liveness.count(); i++) {
            int nodeId = liveness.nodeId(i);
            boolean due =
                    restingLed > 0 && (isPrompted ? liveness.isFrameDueSoon(i, nowNs) : liveness.isFrameDue(i, nowNs));
            if (due || heartbeats.count() > 0) {
                int sent = publisher.heartbeats(heartbeats, nodeId, due, sink);
                if (sent > 0) {
                    liveness.frameSent(i, nowNs);
                }
                frames += sent;
            }
            boolean owed = liveness.takeAnswerOwed(i) && restingLed == 0;
            if (owed || answers.count() > 0) {
                frames += publisher.answers(answers, nodeId, owed, sink);
            }
        }
        isPrompted = false;
        if (frames > 0) {
            counters.countFrames(frames);
        }
        return frames;
    }
}
