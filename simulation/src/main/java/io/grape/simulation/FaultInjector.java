package io.grape.simulation;

import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.segment.SegmentDescriptor;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.node.SimNode;
import io.grape.simulation.world.LinkQuality;
import io.grape.simulation.world.VirtualNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Injects the faults of a {@code FaultScript} into a simulated cluster. */
final class FaultInjector {
    private static final long MS = 1_000_000;
    private static final long US = 1_000;
    private static final String JOURNAL_SUFFIX = ".journal";

    private final SimCluster cluster;
    private final VirtualNetwork network;

    FaultInjector(SimCluster cluster, VirtualNetwork network) {
        this.cluster = cluster;
        this.network = network;
    }

    /** Returns a segment file's sequence number. A free or incomplete file sorts before every segment. */
    private static long sequenceOf(ByteBuffer file) {
        SegmentDescriptor.Header header =
                file.capacity() < SegmentDescriptor.HEADER_LENGTH ? null : SegmentDescriptor.decode(file);
        return header == null ? SegmentDescriptor.FREE : header.sequence();
    }

    void inject(Fault fault) {
        switch (fault) {
            case Fault.Crash(int node, int powerLoss) -> cluster.crash(node, powerLoss == 1);
            case Fault.Restart(int node) -> cluster.start(node);
            case Fault.Pause(int node, int ms) -> cluster.node(node).pause(ms * MS);
            case Fault.ClockJump(int node, int ms) -> cluster.node(node).clock().jump(ms * MS);
            case Fault.ClockDrift(int node, int ppm) ->
                cluster.node(node).clock().drift(ppm);
            case Fault.WallClockOffset(int node, int offsetMs) ->
                cluster.wallClocks().setOffset(node, offsetMs);
            case Fault.MoveEndpoint(int node) -> {
                if (cluster.node(node).tryMoveEndpoint()) {
                    cluster.crash(node, false);
                    cluster.start(node);
                }
            }
            case Fault.DelayCatalog(int group, int delayed) ->
                network.catalogLoss().set(group, delayed == 1);
            case Fault.Partition(int mask) -> partition(mask);
            case Fault.CutLink(int from, int to) -> network.cut(from, to, true);
            case Fault.RestoreLinks() -> network.restoreLinks();
            case Fault.NetworkQuality(int lost, int duplicated, int reordered, int maxDelayUs) ->
                network.quality(new LinkQuality(lost, duplicated, reordered, 50 * US, maxDelayUs * US));
            case Fault.Reset(int first, int second) -> {
                network.reset(first, second);
                network.reset(second, first);
            }
            case Fault.FailSync(int node) -> cluster.node(node).disk().failNextSync();
            case Fault.SlowSync(int node, int ms) -> cluster.node(node).setExtraSyncLatency(ms * MS);
            case Fault.FullDisk(int node, int full) -> cluster.node(node).disk().setFull(full == 1);
            case Fault.FlipBit(int node) -> {
                if (!cluster.node(node).isUp()) {
                    cluster.node(node).disk().flipBit(JOURNAL_SUFFIX, FaultInjector::sequenceOf);
                }
            }
            case Fault.TransferLeadership(int node) -> {
                for (int groupId = 0; groupId < cluster.groups(); groupId++) {
                    SimNode leader = cluster.leader(groupId);
                    if (leader != null) {
                        leader.raft(groupId)
                                .transferLeadership(node, leader.clock().nanoTime());
                    }
                }
            }
            case Fault.WipeDisk _, Fault.CorruptStores _ -> cluster.damage().add(fault);
            case Fault.Migrate move -> cluster.migrations().inject(move);
            case Fault.AbortMigration abort -> cluster.migrations().inject(abort);
            case Fault.AtStep atStep -> cluster.migrations().inject(atStep);
            case Fault.ReplayCommands replay -> cluster.migrations().inject(replay);
            case Fault.Join join -> cluster.placement().inject(join);
            case Fault.ChangeLayout change -> cluster.placement().inject(change);
            case Fault.Leave leave -> cluster.placement().inject(leave);
            case Fault.MoveReplica move -> cluster.placement().inject(move);
            case Fault.AtReplicaStep atStep -> cluster.placement().inject(atStep);
            case Fault.ChangeMembership(int voters, int learners) -> {
                for (int groupId = 0; groupId < cluster.groups(); groupId++) {
                    changeMembership(groupId, voters, learners);
                }
            }
        }
    }

    private void partition(int mask) {
        for (int from = 0; from < cluster.nodes(); from++) {
            for (int to = 0; to < cluster.nodes(); to++) {
                boolean isPartitioned = ((mask >> from) & 1) != ((mask >> to) & 1);
                network.cut(from, to, isPartitioned);
            }
        }
    }

    /**
     * Requests a membership change; both arguments are node bit masks. A target voter that is not yet a member is
     * added as a learner first, and a repeated call promotes it once it has caught up.
     */
    void changeMembership(int groupId, int voters, int learners) {
        SimNode leader = cluster.leader(groupId);
        if (leader == null) {
            return;
        }
        RaftGroup raft = leader.raft(groupId);
        Membership current = raft.membership();
        List<Integer> targetVoters = nodesInMask(voters);
        Membership target;
        if (current.isJoint() || targetVoters.stream().allMatch(current::isMember)) {
            target = Membership.of(targetVoters, nodesInMask(learners));
        } else {
            List<Integer> currentVoters = new ArrayList<>();
            List<Integer> newLearners = new ArrayList<>();
            for (int node = 0; node < cluster.nodes(); node++) {
                if (current.isVoter(node)) {
                    currentVoters.add(node);
                } else if (((voters | learners) >> node & 1) == 1) {
                    newLearners.add(node);
                }
            }
            target = Membership.of(currentVoters, newLearners);
        }
        raft.changeMembership(target, leader.clock().nanoTime());
    }

    private List<Integer> nodesInMask(int mask) {
        List<Integer> nodes = new ArrayList<>();
        for (int node = 0; node < cluster.nodes(); node++) {
            if ((mask >> node & 1) == 1) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    /** Returns whether the node is running and has the leader role in the group, possibly in a stale term. */
    static boolean isLeader(SimNode node, int groupId) {
        return node.hosts(groupId) && node.raft(groupId).role() == Role.LEADER;
    }
}
