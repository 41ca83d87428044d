package io.grape.raft.pipeline;

import io.grape.codecs.sbe.HeartbeatState;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.liveness.HeartbeatBatch;
import io.grape.raft.core.liveness.HeartbeatPublisher;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes the followers of a pipeline that has consumed no input for an election timeout, so that they elect other leaders.
 * Hibernating followers monitor only their leader's node, whose other pipelines keep sending heartbeats. The peers'
 * heartbeats ensure that every pipeline has input.
 *
 * <p>A false alarm costs at most an election. Confined to the ingress thread. Allocates only during a stall.
 */
public final class StallDetector implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);

    /** Counting checks instead of time keeps a pause of the whole process from looking like a stall. */
    private static final int CHECKS_PER_TIMEOUT = 4;

    private final InboundRing ring;
    private final GroupTable groups;
    private final IntFunction<List<Integer>> members;
    private final PeerSender peers;
    private final NanoClock clock;
    private long lastCheckNs;
    private long lastConsumed;
    private long stalledChecks;

    /**
     * Creates a detector for the pipeline that consumes the ring and runs the groups.
     *
     * @param members returns the nodes of a group
     */
    public StallDetector(
            InboundRing ring,
            GroupTable groups,
            IntFunction<List<Integer>> members,
            PeerSender peers,
            NanoClock clock) {
        this.ring = ring;
        this.groups = groups;
        this.members = members;
        this.peers = peers;
        this.clock = clock;
        this.lastCheckNs = clock.nanoTime();
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - lastCheckNs < groups.config().timing().electionTimeoutNs() / CHECKS_PER_TIMEOUT) {
            return 0;
        }
        lastCheckNs = nowNs;
        long consumed = ring.consumedSequence();
        stalledChecks = consumed == lastConsumed && ring.hasEvents() ? stalledChecks + 1 : 0;
        lastConsumed = consumed;
        return stalledChecks > 0 && stalledChecks % CHECKS_PER_TIMEOUT == 0 ? wakeFollowers() : 0;
    }

    private int wakeFollowers() {
        RaftConfig config = groups.config();
        var batch = new HeartbeatBatch();
        Set<Integer> followers = new TreeSet<>();
        for (GroupSlot group : groups.snapshot()) {
            for (int nodeId : members.apply(group.groupId())) {
                if (nodeId != config.nodeId() && group.status().isLeader()) {
                    followers.add(nodeId);
                    batch.add(nodeId, group.groupId(), group.status().term(), 0, 0, 0, 0, HeartbeatState.WOKEN.value());
                }
            }
        }
        if (stalledChecks == CHECKS_PER_TIMEOUT && !followers.isEmpty()) {
            LOG.warn("Pipeline stalled, waking its followers. Check the disk and CPU: node={}", config.nodeId());
        }
        var publisher = new HeartbeatPublisher(config.nodeId(), config.incarnation(), config.storageId());
        followers.forEach(nodeId -> publisher.sendResponses(batch, nodeId, false, peers::send));
        return followers.size();
    }

    @Override
    public String roleName() {
        return "stall-detector";
    }
}
