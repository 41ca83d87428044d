package io.grape.cluster.placement;

import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import io.grape.shards.ShardTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PlacementPlan;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans replica placement and the set of data groups on the metadata leader. A joining node receives replicas and its
 * own home group. A removed or drained node loses both. A node that stays unreachable is drained automatically if
 * other nodes can host its replicas.
 *
 * <p>The controller has no persistent state. Proposals are conditional on the state from which they were derived, so
 * a leader failure needs no cleanup and a stale leader is harmless.
 *
 * <p>Confined to the pipeline thread.
 */
public final class PlacementDuty implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementDuty.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Interval between checks of time-based conditions while the inputs are unchanged and no work is pending. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(2);

    private final RaftGroup metadata;
    private final HostedGroup hosted;
    private final ClusterState cluster;
    private final PlacementCommands commands;
    private final PlacementRules rules;
    private final NanoClock clock;
    private long nextNs;
    private Situation decidedOn = Situation.NONE;
    private long decidedNs;

    /** The inputs to planning, other than the time. */
    private record Situation(
            ReplicaView view, List<Integer> nodes, List<Integer> silent, long members, long tableEpoch) {
        static final Situation NONE =
                new Situation(new ReplicaView(List.of(), List.of()), List.of(), List.of(), -1, -1);
    }

    /**
     * @param metadata Raft state of the metadata group
     * @param hosted status and applied index of the metadata group
     * @param cluster applied state of the metadata group
     * @param local proposes to groups that this node leads
     * @param rules this node's placement policy
     * @param clock monotonic clock
     */
    public PlacementDuty(
            RaftGroup metadata,
            HostedGroup hosted,
            ClusterState cluster,
            Proposals local,
            PlacementRules rules,
            NanoClock clock) {
        this.metadata = metadata;
        this.hosted = hosted;
        this.cluster = cluster;
        this.commands = new PlacementCommands(local);
        this.rules = rules;
        this.clock = clock;
        this.nextNs = clock.nanoTime();
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextNs < 0) {
            return 0;
        }
        nextNs = nowNs + INTERVAL_NS;
        boolean mayDecide = metadata.role() == Role.LEADER
                && hosted.appliedIndex().getAsLong() >= hosted.status().readyIndex()
                && cluster.isFormed();
        return mayDecide ? decide(nowNs) : 0;
    }

    private int decide(long nowNs) {
        ReplicaView view = cluster.replicas();
        List<Integer> nodes = cluster.nodes();
        List<Integer> silent = rules.silent(metadata, nodes, nowNs);
        Situation now = new Situation(
                view,
                nodes,
                silent,
                metadata.configurationIndex(),
                cluster.table().epoch());
        if (now.equals(decidedOn) && nowNs - decidedNs < REST_NS) {
            return 0;
        }
        PlacementPlan plan = rules.plan(view, nodes, silent);
        // These inputs produced no assignments last time, so there is no need to plan again.
        List<PlacementPlan.Want> wants = now.equals(decidedOn) ? List.of() : plan.next();
        int work = propose(wants, view) + decide(plan, view, nodes, nowNs);
        decidedOn = work == 0 && wants.isEmpty() ? now : Situation.NONE;
        decidedNs = nowNs;
        return work;
    }

    private int propose(List<PlacementPlan.Want> wants, ReplicaView view) {
        int work = 0;
        for (PlacementPlan.Want want : wants) {
            GroupReplicas group = view.of(want.groupId());
            work += group != null && commands.plan(want, group.wanted()) ? 1 : 0;
        }
        return work;
    }

    private int decide(PlacementPlan plan, ReplicaView view, List<Integer> nodes, long nowNs) {
        int work = 0;
        if (rules.grows()) {
            work += endGroups(view, nodes) + giveUpGroups(view, nodes, nowNs) + makeGroup(plan, view);
        }
        work += forgetDrains(view, nodes);
        if (rules.replaceAfterNs() > 0) {
            work += watch(plan, view, nowNs);
        }
        return work;
    }

    /** Retires groups whose home node was removed or manually drained, and parks them once they own no shards. */
    private int endGroups(ReplicaView view, List<Integer> nodes) {
        ShardTable table = cluster.table();
        long serving = view.groups().stream()
                .filter(group -> group.phase() == GroupPhase.SERVING)
                .count();
        int work = 0;
        for (GroupReplicas group : view.groups()) {
            boolean isHomeless = !nodes.contains(group.home()) || isEmptied(view, group.home());
            PlacementAction action = next(group, isHomeless, serving, table);
            if (action != null) {
                serving -= action == PlacementAction.RETIRE_GROUP ? 1 : 0;
                work += commands.group(action, group.groupId()) ? 1 : 0;
            }
        }
        return work;
    }

    private static @Nullable PlacementAction next(
            GroupReplicas group, boolean isHomeless, long serving, ShardTable table) {
        return switch (group.phase()) {
            case SERVING -> isHomeless && serving > 1 ? PlacementAction.RETIRE_GROUP : null;
            case RETIRING -> {
                if (!isHomeless) {
                    yield PlacementAction.RESUME_GROUP;
                }
                yield owns(table, group.groupId()) ? null : PlacementAction.PARK_GROUP;
            }
            // Wait for the first report. Until then it is unknown whether the group was bootstrapped, so its id could
            // not be reused safely.
            case FORMING -> isHomeless && group.isReported() ? PlacementAction.PARK_GROUP : null;
            case PARKED, LOST -> null;
        };
    }

    /**
     * Abandons empty groups that lost their quorum to unreachable, departing nodes, so that they do not block the
     * removal of those nodes.
     */
    private int giveUpGroups(ReplicaView view, List<Integer> nodes, long nowNs) {
        int work = 0;
        for (GroupReplicas group : view.groups()) {
            boolean ownsNothing = group.phase() == GroupPhase.FORMING || group.phase() == GroupPhase.PARKED;
            List<Integer> voters = group.isReported() ? group.voters() : List.of(group.home());
            List<Integer> leaving = voters.stream()
                    .filter(node -> !nodes.contains(node) || isEmptied(view, node))
                    .toList();
            int left = voters.size() - rules.silent(metadata, leaving, nowNs).size();
            if (ownsNothing && 2 * left <= voters.size()) {
                LOG.warn(
                        "Abandoning empty group that has lost its quorum: group={} voters={}", group.groupId(), voters);
                work += commands.giveUp(group) ? 1 : 0;
            }
        }
        return work;
    }

    private static boolean owns(ShardTable table, int groupId) {
        for (int shard = 0; shard < table.shardCount(); shard++) {
            if (table.groupOf(shard) == groupId) {
                return true;
            }
        }
        return false;
    }

    /** An automatically drained node keeps its home group, because it may recover. */
    private static boolean isEmptied(ReplicaView view, int nodeId) {
        return view.drains().stream().anyMatch(drain -> drain.nodeId() == nodeId && !drain.isAutomatic());
    }

    /**
     * Creates one group at a time. The home node must be reachable and a metadata voter, which implies that it has
     * caught up.
     */
    private int makeGroup(PlacementPlan plan, ReplicaView view) {
        List<Integer> silent = plan.silent();
        // A forming group whose home node is unreachable does not block the creation of other groups.
        if (view.groups().stream()
                .anyMatch(group -> group.phase() == GroupPhase.FORMING && !silent.contains(group.home()))) {
            return 0;
        }
        for (int nodeId : plan.placeable()) {
            boolean hasGroup = view.groups().stream()
                    .anyMatch(group -> group.home() == nodeId
                            && (group.phase() == GroupPhase.FORMING
                                    || group.phase().isInTable()));
            int groupId = hasGroup ? HostedGroups.METADATA : rules.nextGroup(view);
            boolean isThere = !silent.contains(nodeId) && metadata.membership().isIncoming(nodeId);
            if (groupId != HostedGroups.METADATA && isThere) {
                return commands.create(groupId, nodeId, plan.forNewGroup(nodeId)) ? 1 : 0;
            }
        }
        return 0;
    }

    /** Deletes the drain records of removed nodes that no longer host any replica. */
    private int forgetDrains(ReplicaView view, List<Integer> nodes) {
        int work = 0;
        for (Drain drain : view.drains()) {
            if (!nodes.contains(drain.nodeId()) && !view.names(drain.nodeId())) {
                work += commands.cancelDrain(drain.nodeId()) ? 1 : 0;
            }
        }
        return work;
    }

    /** Drains unreachable nodes one at a time, and ends the drain of any that recovers. */
    private int watch(PlacementPlan plan, ReplicaView view, long nowNs) {
        int work = 0;
        boolean isReplacing = false;
        for (Drain drain : view.drains()) {
            if (drain.isAutomatic() && metadata.hasHeard(drain.nodeId(), rules.electionTimeoutNs(), nowNs)) {
                LOG.info("Node is reachable again, ending automatic drain: node={}", drain.nodeId());
                work += commands.endAutomaticDrain(drain.nodeId()) ? 1 : 0;
            } else {
                isReplacing |= drain.isAutomatic() && view.names(drain.nodeId());
            }
        }
        for (int nodeId : plan.placeable()) {
            boolean isDown = nodeId != metadata.config().nodeId()
                    && metadata.membership().isMember(nodeId)
                    && !metadata.hasHeard(nodeId, rules.replaceAfterNs(), nowNs);
            boolean mayGo = isDown && !isReplacing && view.names(nodeId) && rules.hasPlaces(plan, nodeId);
            if (mayGo) {
                LOG.warn(
                        "Starting automatic drain: node={} has been unreachable for {} s",
                        nodeId,
                        TimeUnit.NANOSECONDS.toSeconds(rules.replaceAfterNs()));
                return work + (commands.drain(new Drain(nodeId, ReplicaMove.NOBODY, true)) ? 1 : 0);
            }
        }
        return work;
    }

    @Override
    public String roleName() {
        return "placement";
    }
}
