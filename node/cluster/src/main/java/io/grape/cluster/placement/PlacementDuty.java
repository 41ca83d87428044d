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
 * Decides, on the node that leads group 0, where replicas should stand and which groups there should be: a node that joins gets
 * replicas and a group, one that leaves or is emptied loses both, and one that is not heard for long is emptied if the others have room.
 *
 * <p>It keeps nothing but when it last looked; what it proposes names what it looked at, and is void if that is not so any more. So a
 * leader that dies leaves nothing behind, and two of them do no harm. Thread: the pipeline's.
 */
public final class PlacementDuty implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementDuty.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Between two looks at what goes by the time, while nothing changes and there is nothing to do. */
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

    /** What plans are made from, besides the time. */
    private record Situation(
            ReplicaView view, List<Integer> nodes, List<Integer> silent, long members, long tableEpoch) {
        static final Situation NONE =
                new Situation(new ReplicaView(List.of(), List.of()), List.of(), List.of(), -1, -1);
    }

    /**
     * @param metadata group 0
     * @param hosted   the same, as requests see it
     * @param cluster  its state
     * @param local    takes commands of groups that this node leads
     * @param rules    of this node
     * @param clock    monotonic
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
        // The same situation has the same wants: none.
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

    /** Groups whose home is gone, or is emptied by a person, hand their shards on; those that own nothing leave the table. */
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
            // Its founder may have founded it or not: it says so first, or the number could not be used again.
            case FORMING -> isHomeless && group.isReported() ? PlacementAction.PARK_GROUP : null;
            case PARKED, LOST -> null;
        };
    }

    /** A group that owns nothing must not keep a node that is leaving and does not answer any more. */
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
                        "group={} owns nothing and is given up: of nodes {} too few are left", group.groupId(), voters);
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

    /** A node that is only not heard keeps its group: it may come back. */
    private static boolean isEmptied(ReplicaView view, int nodeId) {
        return view.drains().stream().anyMatch(drain -> drain.nodeId() == nodeId && !drain.isAutomatic());
    }

    /** One group at a time, for a node that is heard, and that votes in group 0 and so has caught up with it. */
    private int makeGroup(PlacementPlan plan, ReplicaView view) {
        List<Integer> silent = plan.silent();
        // A group whose founder died waits for it, and nobody else does.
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

    /** A node that was removed is emptied once it holds nothing; nothing more is to be known of it. */
    private int forgetDrains(ReplicaView view, List<Integer> nodes) {
        int work = 0;
        for (Drain drain : view.drains()) {
            if (!nodes.contains(drain.nodeId()) && !view.names(drain.nodeId())) {
                work += commands.cancelDrain(drain.nodeId()) ? 1 : 0;
            }
        }
        return work;
    }

    /** A node that is not heard is emptied, one at a time; one that is heard again is not. */
    private int watch(PlacementPlan plan, ReplicaView view, long nowNs) {
        int work = 0;
        boolean isReplacing = false;
        for (Drain drain : view.drains()) {
            if (drain.isAutomatic() && metadata.hasHeard(drain.nodeId(), rules.electionTimeoutNs(), nowNs)) {
                LOG.info("node={} is heard again and keeps what it still holds", drain.nodeId());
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
                        "node={} was not heard for {} s: its replicas go to other nodes",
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
