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
 * Sends the heartbeats of all groups as one frame a peer and the answers to a peer's frame as one frame; and, while groups
 * rest, says once an {@linkplain RaftTiming#livenessIntervalNs interval} that this node lives.
 *
 * <p>A node that says so itself gives no empty answers, and says it up to half an interval early when a peer has woken it anyway: nodes that rest
 * fall into step, and wake once for all their frames.
 *
 * <p>Thread: the pipeline. Allocates nothing but when a peer is seen for the first time.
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

    /** The clocks are those of the first group: peers that rest rely on them, so all groups of a pipeline share them. */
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

    /** Takes a frame; the groups that wake because its sender began another life are marked. */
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

    /** The leader of a group has sent a message of that group alone. */
    @HotPath
    void onLeaderHeard(int nodeId, long nowNs) {
        leaders.heard(nodeId, nowNs);
    }

    /** Returns the reader of what comes in. */
    BeatAdapter adapter() {
        return adapter;
    }

    /** Wakes the groups that rely on a node which is not heard any more, and tells those whose leader has stopped. */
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
            LOG.info("node={} member={} has closed its port; electing for groups={}", groups.nodeId(), nodeId, led);
        }
    }

    private void wakeFor(int nodeId, SlotSet dirty, long nowNs) {
        for (int slot = 0; slot < groups.count(); slot++) {
            if (groups.at(slot).group.onNodeGone(nodeId, nowNs)) {
                dirty.add(slot);
            }
        }
    }

    /** Learns how a group stands that something happened to. */
    @HotPath
    void settle(int slot) {
        RaftGroup group = groups.at(slot).group;
        boolean rests = group.isHibernating() && group.role() == Role.LEADER;
        if (rests != restsAsLeader[slot]) {
            restsAsLeader[slot] = rests;
            restingLed += rests ? 1 : -1;
        }
    }

    /** Sends what the groups put out in this turn, and what peers wait for; returns the frames. */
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
