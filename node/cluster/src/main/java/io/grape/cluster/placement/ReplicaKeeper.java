package io.grape.cluster.placement;

import io.grape.cluster.Proposals;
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
import io.grape.shards.replicas.LeaderChoice;
import io.grape.shards.replicas.ReplicaGoal;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.shards.replicas.ReplicaMover;
import io.grape.shards.replicas.ReplicaStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the membership of the data groups that this node leads towards their target placement, one replica at a
 * time, and reports each new membership to the metadata group. Also bootstraps new groups whose home is this node,
 * and sets the preferred leader of each group.
 *
 * <p>The reconciler has no persistent state. {@link ReplicaGoal} and {@link ReplicaMover} derive the next step from
 * the current membership, and Raft rejects a change based on a stale configuration index, so a new leader can always
 * resume. A node with stale metadata may pursue an outdated target. That is safe, because every step is a regular
 * Raft membership change, and the group converges on the latest target after the next report.
 *
 * <p>Confined to the pipeline thread.
 */
public final class ReplicaKeeper implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaKeeper.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Poll interval while every group matches its target and the placement is unchanged. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(2);
    /** The idle interval is multiplied by the group count divided by this value, rounded up. */
    private static final int GROUPS_A_REST = 256;

    /** Delay before an unapplied report is sent again. */
    private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RaftGroup[] groups;
    private final long[] reportedIndex;
    private final long[] reportedNs;
    private final ClusterState cluster;
    private final BooleanSupplier mayFound;
    private final PlacementCommands commands;
    private final LeaderPlacement leaders;
    private final IntConsumer touched;
    private final NanoClock clock;
    private ReplicaView preferredBy;
    private boolean areAllSettled;
    private long nextNs;
    private long restedNs;

    /**
     * @param groups the local data groups
     * @param cluster locally applied state of the metadata group
     * @param mayFound whether that state refers to this node's current storage; see {@link DiskOfNode}
     * @param metadata proposes to the metadata group, forwarding to its leader if necessary
     * @param leaders receives the preferred leader of each group
     * @param touched receives the id of each modified group, so that the pipeline schedules it
     * @param clock monotonic clock
     */
    public ReplicaKeeper(
            List<RaftGroup> groups,
            ClusterState cluster,
            BooleanSupplier mayFound,
            Proposals metadata,
            LeaderPlacement leaders,
            IntConsumer touched,
            NanoClock clock) {
        this.groups = groups.toArray(RaftGroup[]::new);
        this.reportedIndex = new long[groups.size()];
        this.reportedNs = new long[groups.size()];
        this.cluster = cluster;
        this.mayFound = mayFound;
        this.commands = new PlacementCommands(metadata);
        this.leaders = leaders;
        this.touched = touched;
        this.clock = clock;
        this.nextNs = clock.nanoTime();
        this.preferredBy = cluster.replicas();
        prefer(preferredBy);
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextNs < 0) {
            return 0;
        }
        nextNs = nowNs + INTERVAL_NS;
        ReplicaView view = cluster.replicas();
        long restNs = REST_NS * Math.ceilDiv(groups.length, GROUPS_A_REST);
        boolean rests = areAllSettled && nowNs - restedNs < restNs && view.equals(preferredBy);
        return rests ? 0 : look(view, nowNs);
    }

    private int look(ReplicaView view, long nowNs) {
        int work = 0;
        if (!view.equals(preferredBy)) {
            prefer(view);
            preferredBy = view;
            work++;
        }
        areAllSettled = true;
        restedNs = nowNs;
        for (int i = 0; i < groups.length; i++) {
            GroupReplicas told = view.of(groups[i].config().groupId());
            if (told != null && told.phase() != GroupPhase.LOST && keep(i, told, nowNs)) {
                touched.accept(told.groupId());
                work++;
            }
        }
        return work;
    }

    private void prefer(ReplicaView view) {
        Map<Integer, Integer> chosen = LeaderChoice.of(view.groups(), view.drains());
        for (RaftGroup group : groups) {
            leaders.prefer(
                    group.config().groupId(), chosen.getOrDefault(group.config().groupId(), RaftGroup.NO_NODE));
        }
    }

    private boolean keep(int i, GroupReplicas told, long nowNs) {
        RaftGroup group = groups[i];
        if (isSettled(group, told)) {
            return false;
        }
        areAllSettled = false;
        boolean isMine = told.phase() == GroupPhase.FORMING
                && !told.isReported()
                && told.home() == group.config().nodeId();
        if (isMine && mayFound.getAsBoolean() && group.found(nowNs)) {
            LOG.info("Bootstrapped group on this node: group={}", told.groupId());
            return true;
        }
        boolean maySpeak = group.role() == Role.LEADER
                && group.commitIndex() >= group.termStartIndex()
                && !group.isMembershipChanging();
        if (!maySpeak) {
            return false;
        }
        if (group.configurationIndex() > told.configurationIndex()) {
            report(i, nowNs);
        }
        // Add no members until the metadata group has recorded the initial one, or the group could be bootstrapped
        // twice.
        return told.isReported() && !group.isTransferring() && step(group, told, nowNs);
    }

    /** Returns whether the membership matches the target and has been reported, which is the common case. */
    private static boolean isSettled(RaftGroup group, GroupReplicas told) {
        return group.configurationIndex() == told.configurationIndex()
                && told.isSettled()
                && told.asked().isEmpty();
    }

    private void report(int i, long nowNs) {
        RaftGroup group = groups[i];
        long index = group.configurationIndex();
        if (reportedIndex[i] == index && nowNs - reportedNs[i] < AGAIN_NS) {
            return;
        }
        Membership members = group.membership();
        if (commands.report(group.config().groupId(), index, voters(members), learners(members))) {
            reportedIndex[i] = index;
            reportedNs[i] = nowNs;
        }
    }

    private static boolean step(RaftGroup group, GroupReplicas told, long nowNs) {
        GroupMembers members = members(group, nowNs);
        ReplicaMove move = ReplicaGoal.next(told.groupId(), told.wanted(), members);
        if (move == null) {
            return confirm(group, told, nowNs);
        }
        return switch (ReplicaMover.next(move, members, false)) {
            case ReplicaStep.Change change -> change(group, move, change, nowNs);
            case ReplicaStep.Transfer transfer -> {
                // If the chosen successor is unavailable, let Raft pick the most up-to-date voter.
                int to = group.mayTakeOver(transfer.to(), nowNs) ? transfer.to() : RaftGroup.NO_NODE;
                yield group.configurationIndex() == transfer.expectedConfigurationIndex()
                        && group.transferLeadership(to, nowNs);
            }
            case ReplicaStep.Wait wait -> false;
            case ReplicaStep.Release release -> false;
            case ReplicaStep.Done done -> false;
        };
    }

    /**
     * The metadata group cannot tell whether a superseded assignment was acted on, so it reserves those nodes until
     * it receives a newer configuration index. If no change was started, committing the same membership again
     * releases them.
     */
    private static boolean confirm(RaftGroup group, GroupReplicas told, long nowNs) {
        boolean isUnsure = !told.asked().isEmpty() && group.configurationIndex() == told.configurationIndex();
        return isUnsure && group.changeMembership(group.membership(), told.configurationIndex(), nowNs) > 0;
    }

    private static boolean change(RaftGroup group, ReplicaMove move, ReplicaStep.Change change, long nowNs) {
        Membership target = Membership.of(change.voters(), change.learners());
        boolean begun = group.changeMembership(target, change.expectedConfigurationIndex(), nowNs) > 0;
        if (begun) {
            LOG.info("Membership change started: group={} from={} to={} membership={}", move.groupId(), move.from(), move.to(), target);
        }
        return begun;
    }

    private static GroupMembers members(RaftGroup group, long nowNs) {
        Membership members = group.membership();
        List<Integer> learners = learners(members);
        List<Integer> voters = voters(members);
        // Surplus voters are removed in list order. Put unreachable ones first, because the others may be needed for a
        // quorum.
        voters.sort(Comparator.comparing(node -> isHeard(group, node, nowNs)));
        return new GroupMembers(
                group.configurationIndex(),
                group.isMembershipChanging(),
                voters,
                learners,
                group.config().nodeId(),
                learners.stream().filter(group::mayVote).toList(),
                List.of());
    }

    private static boolean isHeard(RaftGroup group, int nodeId, long nowNs) {
        return nodeId == group.config().nodeId()
                || group.hasHeard(nodeId, group.config().timing().electionTimeoutNs(), nowNs);
    }

    private static List<Integer> voters(Membership members) {
        List<Integer> voters = new ArrayList<>();
        for (int i = 0; i < members.incomingCount(); i++) {
            voters.add(members.incoming(i));
        }
        return voters;
    }

    private static List<Integer> learners(Membership members) {
        List<Integer> learners = new ArrayList<>();
        for (int i = 0; i < members.learnerCount(); i++) {
            learners.add(members.learner(i));
        }
        return learners;
    }

    @Override
    public String roleName() {
        return "replicas";
    }
}
