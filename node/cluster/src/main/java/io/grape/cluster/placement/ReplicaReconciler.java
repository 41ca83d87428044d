package io.grape.cluster.placement;

import io.grape.cluster.MemberRepair;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.pipeline.LeaderPlacement;
import io.grape.shards.replicas.GroupMembers;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PreferredLeaders;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.shards.replicas.ReplicaMoveSelector;
import io.grape.shards.replicas.ReplicaMover;
import io.grape.shards.replicas.ReplicaStep;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.PerReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the membership of the data groups that this node leads towards their target placement, one replica at a
 * time, and reports each new membership to the metadata group. Also bootstraps new groups whose home is this node,
 * sets the preferred leader of each group, and starts {@linkplain MemberRepair repairs}.
 *
 * <p>The reconciler has no persistent state. {@link ReplicaMoveSelector} and {@link ReplicaMover} derive the next
 * step from the current membership, and Raft rejects a change based on a stale configuration index, so a new leader
 * can always resume. A node with stale metadata may pursue an outdated target. That is safe, because every step is a
 * regular Raft membership change, and the group converges on the latest target after the next report.
 *
 * <p>Confined to the pipeline thread.
 */
public final class ReplicaReconciler implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReconciler.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Poll interval while every group matches its target and the placement is unchanged. */
    private static final long IDLE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    /** The idle interval is multiplied by the group count divided by this value, rounded up. */
    private static final int GROUPS_PER_INTERVAL = 256;

    private static final int REPAIR_CHECKS_PER_POLL = 8;

    /** Delay before an unapplied report is sent again. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final PerReplica<RaftGroup, Replica> replicas;
    private final HostedGroups hosted;
    private final ClusterState cluster;
    private final BooleanSupplier canBootstrap;
    private final PlacementCommands commands;
    private final LeaderPlacement leaders;
    private final IntConsumer onGroupChanged;
    private final NanoClock clock;
    private ReplicaView lastView;
    private boolean areAllSettled;
    private long nextPollNs;
    private long lastReconcileNs;
    private int nextRepairCheck;
    private List<Replica> lastReplicas = List.of();

    /** A local replica and its last report. */
    private final class Replica {
        private final RaftGroup group;
        private final MemberRepair repair;
        private long reportedIndex;
        private long reportedNs;

        Replica(RaftGroup group) {
            this.group = group;
            this.repair = new MemberRepair(
                    group, node -> hosted.isQuarantined(group.config().groupId(), node));
        }
    }

    /**
     * @param groups the pipeline's groups; the metadata group is ignored
     * @param hosted tells which replicas are quarantined
     * @param cluster locally applied state of the metadata group
     * @param canBootstrap whether that state refers to this node's current storage; see {@link StorageIdentityCheck}
     * @param metadata proposes to the metadata group, forwarding to its leader if necessary
     * @param leaders receives the preferred leader of each group
     * @param onGroupChanged receives the id of each modified group, so that the pipeline schedules it
     * @param clock monotonic clock
     */
    public ReplicaReconciler(
            Supplier<List<RaftGroup>> groups,
            HostedGroups hosted,
            ClusterState cluster,
            BooleanSupplier canBootstrap,
            Proposer metadata,
            LeaderPlacement leaders,
            IntConsumer onGroupChanged,
            NanoClock clock) {
        this.hosted = hosted;
        this.replicas = new PerReplica<>(groups, Replica::new);
        this.cluster = cluster;
        this.canBootstrap = canBootstrap;
        this.commands = new PlacementCommands(metadata);
        this.leaders = leaders;
        this.onGroupChanged = onGroupChanged;
        this.clock = clock;
        this.nextPollNs = clock.nanoTime();
        this.lastView = cluster.replicas();
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextPollNs < 0) {
            return 0;
        }
        nextPollNs = nowNs + INTERVAL_NS;
        ReplicaView view = cluster.replicas();
        long idleIntervalNs = IDLE_INTERVAL_NS * Math.ceilDiv(lastReplicas.size(), GROUPS_PER_INTERVAL);
        boolean isIdle = areAllSettled
                && nowNs - lastReconcileNs < idleIntervalNs
                && isUnchanged(view)
                && !isRepairNeeded(nowNs);
        return isIdle ? 0 : reconcileAll(view, nowNs);
    }

    @HotPath
    private boolean isUnchanged(ReplicaView view) {
        return view.equals(lastView) && replicas.get().equals(lastReplicas);
    }

    /** Checks a few groups in turn, so that a repair need not wait for the idle interval. */
    @HotPath
    private boolean isRepairNeeded(long nowNs) {
        for (int i = 0; i < Math.min(lastReplicas.size(), REPAIR_CHECKS_PER_POLL); i++) {
            nextRepairCheck = (nextRepairCheck + 1) % lastReplicas.size();
            if (lastReplicas.get(nextRepairCheck).repair.isNeeded(nowNs)) {
                return true;
            }
        }
        return false;
    }

    private int reconcileAll(ReplicaView view, long nowNs) {
        int work = 0;
        if (!isUnchanged(view)) {
            lastReplicas = replicas.get();
            updatePreferredLeaders(view);
            lastView = view;
            work++;
        }
        areAllSettled = true;
        lastReconcileNs = nowNs;
        for (int i = 0; i < lastReplicas.size(); i++) {
            Replica replica = lastReplicas.get(i);
            GroupReplicas placement = view.group(replica.group.config().groupId());
            if (placement != null && placement.phase() != GroupPhase.LOST && reconcile(replica, placement, nowNs)) {
                onGroupChanged.accept(placement.groupId());
                work++;
            }
        }
        return work;
    }

    private void updatePreferredLeaders(ReplicaView view) {
        Map<Integer, Integer> preferred = PreferredLeaders.of(view.groups(), view.drains());
        for (Replica replica : lastReplicas) {
            int groupId = replica.group.config().groupId();
            leaders.prefer(groupId, preferred.getOrDefault(groupId, RaftGroup.NO_NODE));
        }
    }

    private boolean reconcile(Replica replica, GroupReplicas placement, long nowNs) {
        RaftGroup group = replica.group;
        if (isSettled(group, placement) && !replica.repair.isNeeded(nowNs)) {
            return false;
        }
        areAllSettled = false;
        boolean shouldBootstrap = placement.phase() == GroupPhase.FORMING
                && !placement.isReported()
                && placement.homeNodeId() == group.config().nodeId();
        // The check becomes true on another thread, possibly after the placement was read, so read that again.
        if (shouldBootstrap
                && canBootstrap.getAsBoolean()
                && placement.equals(cluster.replicas().group(placement.groupId()))
                && group.bootstrap(nowNs)) {
            LOG.info("Bootstrapped group on this node: group={}", placement.groupId());
            return true;
        }
        boolean isStableLeader = group.role() == Role.LEADER
                && group.commitIndex() >= group.termStartIndex()
                && !group.isMembershipChanging();
        if (!isStableLeader) {
            return false;
        }
        report(replica, placement, nowNs);
        // Add no members until the metadata group has recorded the initial one, or the group could be bootstrapped
        // twice.
        return placement.isReported()
                && !group.isTransferring()
                && (replica.repair.tryRemove(placement.desiredVoters(), nowNs) || step(group, placement, nowNs));
    }

    /** Returns whether the membership matches the target and has been reported, which is the common case. */
    private static boolean isSettled(RaftGroup group, GroupReplicas placement) {
        return group.configurationIndex() == placement.configurationIndex()
                && placement.isConverged()
                && placement.formerTargets().isEmpty();
    }

    /** A non-voter's catching up changes no membership, so it is reported under the same configuration index. */
    private void report(Replica replica, GroupReplicas placement, long nowNs) {
        RaftGroup group = replica.group;
        long index = group.configurationIndex();
        Membership members = group.membership();
        List<Integer> nonVoters = members.learners().stream()
                .filter(node -> placement.desiredNonVoters().contains(node) && hasCaughtUp(group, placement, node))
                .toList();
        boolean isNews =
                index > placement.configurationIndex() || !placement.nonVoters().containsAll(nonVoters);
        boolean isRetryTooEarly = replica.reportedIndex == index && nowNs - replica.reportedNs < RETRY_INTERVAL_NS;
        if (isNews
                && !isRetryTooEarly
                && commands.report(
                        placement.groupId(), index, members.incomingVoters(), members.learners(), nonVoters)) {
            replica.reportedIndex = index;
            replica.reportedNs = nowNs;
        }
    }

    /** A non-voter stays listed through a brief lag, but not once a repair has emptied it. */
    private static boolean hasCaughtUp(RaftGroup group, GroupReplicas placement, int nodeId) {
        return group.isPromotable(nodeId)
                || (placement.nonVoters().contains(nodeId)
                        && group.matchIndex(nodeId) >= placement.configurationIndex());
    }

    private boolean step(RaftGroup group, GroupReplicas placement, long nowNs) {
        GroupMembers members = members(group, nowNs);
        ReplicaMove move = ReplicaMoveSelector.next(
                placement.groupId(), placement.desiredVoters(), placement.desiredNonVoters(), members);
        if (move == null) {
            return addNonVoter(group, placement, members, nowNs) || confirmMembership(group, placement, nowNs);
        }
        if (hosted.isQuarantined(placement.groupId(), move.to())) {
            // The node deletes its corrupt replica once it sees the report of its removal.
            return false;
        }
        return switch (ReplicaMover.next(move, members)) {
            case ReplicaStep.ChangeMembership change -> proposeChange(group, move, change, nowNs);
            case ReplicaStep.TransferLeadership transfer -> {
                // If the chosen successor is unavailable, let Raft pick the most up-to-date voter.
                int to = group.isReadyForTransfer(transfer.to(), nowNs) ? transfer.to() : RaftGroup.NO_NODE;
                yield group.configurationIndex() == transfer.expectedConfigurationIndex()
                        && group.transferLeadership(to, nowNs);
            }
            case ReplicaStep.Wait wait -> false;
            case ReplicaStep.Done done -> false;
        };
    }

    private boolean addNonVoter(RaftGroup group, GroupReplicas placement, GroupMembers members, long nowNs) {
        for (int node : placement.desiredNonVoters()) {
            if (!members.learners().contains(node) && !hosted.isQuarantined(placement.groupId(), node)) {
                var move = new ReplicaMove(placement.groupId(), ReplicaMove.NO_NODE, node);
                return ReplicaMover.next(move, members) instanceof ReplicaStep.ChangeMembership addLearner
                        && proposeChange(group, move, addLearner, nowNs);
            }
        }
        return false;
    }

    /**
     * The metadata group cannot tell whether a superseded assignment was acted on, so it reserves those nodes until
     * it receives a newer configuration index. If no change was started, committing the same membership again
     * releases them.
     */
    private static boolean confirmMembership(RaftGroup group, GroupReplicas placement, long nowNs) {
        boolean needsConfirmation = !placement.formerTargets().isEmpty()
                && group.configurationIndex() == placement.configurationIndex()
                && placement.nonVoters().containsAll(placement.desiredNonVoters());
        return needsConfirmation
                && group.changeMembership(group.membership(), placement.configurationIndex(), nowNs) > 0;
    }

    private static boolean proposeChange(
            RaftGroup group, ReplicaMove move, ReplicaStep.ChangeMembership change, long nowNs) {
        Membership target = Membership.of(change.voters(), change.learners());
        boolean started = group.changeMembership(target, change.expectedConfigurationIndex(), nowNs) > 0;
        if (started) {
            LOG.info(
                    "Membership change started: group={} from={} to={} membership={}",
                    move.groupId(),
                    move.from(),
                    move.to(),
                    target);
        }
        return started;
    }

    private static GroupMembers members(RaftGroup group, long nowNs) {
        Membership members = group.membership();
        List<Integer> learners = members.learners();
        List<Integer> voters = members.incomingVoters();
        // Surplus voters are removed in list order. Put unreachable ones first, because the others may be needed for a
        // quorum.
        voters.sort(Comparator.comparing(node -> isReachable(group, node, nowNs)));
        return new GroupMembers(
                group.configurationIndex(),
                group.isMembershipChanging(),
                voters,
                learners,
                group.config().nodeId(),
                learners.stream().filter(group::isPromotable).toList());
    }

    private static boolean isReachable(RaftGroup group, int nodeId, long nowNs) {
        return nodeId == group.config().nodeId()
                || group.isRecentlyActive(nodeId, group.config().timing().electionTimeoutNs(), nowNs);
    }

    @Override
    public String roleName() {
        return "replicas";
    }
}
