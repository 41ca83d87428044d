package io.grape.simulation;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.cluster.placement.PlacementCommands;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangeNodeEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PlacementPlan;
import io.grape.shards.replicas.ReplicaMove;
import io.grape.simulation.fault.Fault;
import io.grape.simulation.fault.Fault.AtReplicaStep;
import io.grape.simulation.fault.Fault.MoveReplica;
import io.grape.simulation.move.ReplicaEvent;
import io.grape.simulation.move.ReplicaLog;
import io.grape.simulation.move.ReplicaStage;
import io.grape.simulation.node.NodeSettings;
import io.grape.simulation.node.SimNode;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Simulated operator that adds and removes nodes and moves replicas, retrying each request until the metadata group
 * reflects it. Also injects faults when these operations reach given stages.
 */
final class PlacementActor {
    private static final long MS = 1_000_000;
    private static final long ASK_NS = 40 * MS;
    private static final long OPERATOR = 99;

    private final SimCluster cluster;
    private final ReplicaLog log;
    private final List<Wish> wishes = new ArrayList<>();
    private final List<AtReplicaStep> armed = new ArrayList<>();
    private final List<Runnable> due = new ArrayList<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
    private final int founders;
    private long askNs;
    private long sequence;
    private long struck;
    private long moved;

    /** A pending admin request. Each call issues its next command and returns true once the request is complete. */
    @FunctionalInterface
    private interface Wish {
        boolean bringOn(SimNode leader, ClusterState state);
    }

    PlacementActor(SimCluster cluster, List<Integer> founders) {
        this.cluster = cluster;
        this.founders = founders.size();
        this.log = new ReplicaLog(founders, this::onStage);
    }

    ReplicaLog log() {
        return log;
    }

    long struck() {
        return struck;
    }

    /** Returns the number of completed replica moves. */
    long moved() {
        return moved;
    }

    void act(Fault fault) {
        switch (fault) {
            case Fault.Join(int node) -> {
                cluster.admit(node);
                wishes.add((leader, state) -> join(leader, state, node));
            }
            case Fault.Leave(int node) -> {
                if (cluster.isThere(node)) {
                    wishes.add((leader, state) -> leave(leader, state, node));
                }
            }
            case MoveReplica move -> wishes.add(new Relocation(move));
            case AtReplicaStep atStep -> armed.add(atStep);
            default -> throw new IllegalArgumentException("not a placement fault: " + fault);
        }
    }

    boolean isArmed(Fault fault) {
        return armed.contains(fault);
    }

    void disarm() {
        armed.clear();
        due.clear();
    }

    /** Returns whether a requested replica move has not yet been accepted by the metadata group. */
    boolean isRelocating() {
        return wishes.stream().anyMatch(Relocation.class::isInstance);
    }

    /** Retries the pending requests if the retry interval has elapsed. */
    void turn(long nowNs) {
        if (wishes.isEmpty() || nowNs < askNs) {
            return;
        }
        askNs = nowNs + ASK_NS;
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader != null && stateOf(leader).isFormed()) {
            ClusterState state = stateOf(leader);
            wishes.removeIf(wish -> wish.bringOn(leader, state));
        }
    }

    private static ClusterState stateOf(SimNode node) {
        return (ClusterState) node.state(HostedGroups.METADATA).commands();
    }

    private boolean join(SimNode leader, ClusterState state, int node) {
        if (state.registry().isRemoved(node)) {
            // The node was removed after the join was requested.
            return true;
        }
        if (!state.nodes().contains(node)) {
            changeNode(leader, node, NodeSettings.endpoint(node));
        }
        return leader.raft(HostedGroups.METADATA).membership().isIncoming(node);
    }

    private boolean leave(SimNode leader, ClusterState state, int node) {
        boolean hasYetToJoin = node >= founders && !state.registry().nodes().containsKey(node);
        if (hasYetToJoin) {
            return false;
        }
        boolean isNamed = state.nodes().contains(node);
        if (isNamed && !state.replicas().isDraining(node)) {
            commands(leader).drain(new Drain(node, ReplicaMove.NOBODY, false));
        } else if (isNamed && !state.replicas().names(node)) {
            changeNode(leader, node, "");
        }
        boolean isGone =
                !isNamed && !leader.raft(HostedGroups.METADATA).membership().isMember(node);
        if (isGone) {
            cluster.dismiss(node);
        }
        return isGone;
    }

    private static PlacementCommands commands(SimNode leader) {
        return new PlacementCommands((groupId, command, length) -> {
            propose(leader, command, length);
            return true;
        });
    }

    private static void propose(SimNode leader, DirectBuffer command, int length) {
        byte[] frame = new byte[length];
        command.getBytes(0, frame);
        leader.propose(HostedGroups.METADATA, frame);
    }

    private void changeNode(SimNode leader, int node, String endpoint) {
        sequence++;
        ChangeNodeEncoder change = new ChangeNodeEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(-1)
                .correlationId(sequence)
                .clientId(OPERATOR)
                .sequence(sequence)
                .acknowledgedThrough(sequence - 1)
                // Without this index, the request is rejected once any client's deduplication state has expired.
                .knownIndex(leader.appliedIndex(HostedGroups.METADATA))
                .nodeId(node)
                .isForced(BooleanType.FALSE)
                .endpoint(endpoint);
        propose(leader, buffer, MessageHeaderEncoder.ENCODED_LENGTH + change.encodedLength());
    }

    /** A manual replica move. Source and target nodes are chosen once the group's membership has settled. */
    private final class Relocation implements Wish {
        private final MoveReplica asked;
        private @Nullable List<Integer> target;

        private Relocation(MoveReplica asked) {
            this.asked = asked;
        }

        @Override
        public boolean bringOn(SimNode leader, ClusterState state) {
            GroupReplicas group = state.replicas().of(asked.group());
            List<Integer> wanted = target;
            if (group == null || (wanted != null && group.wanted().equals(wanted))) {
                return true;
            }
            if (!group.isSettled()) {
                return false;
            }
            if (wanted == null) {
                wanted = targetOf(group, state);
                target = wanted;
            }
            // A target node may have started draining or been removed in the meantime.
            boolean mayStand = !wanted.isEmpty()
                    && wanted.stream()
                            .allMatch(node -> state.nodes().contains(node)
                                    && !state.replicas().isDraining(node));
            if (mayStand) {
                commands(leader)
                        .want(new PlacementPlan.Want(group.groupId(), group.configurationIndex(), wanted), true);
            }
            return !mayStand;
        }

        private List<Integer> targetOf(GroupReplicas group, ClusterState state) {
            SimNode groupLeader = cluster.leader(group.groupId());
            int leads = groupLeader == null ? ReplicaLog.NOBODY : groupLeader.nodeId();
            int from = switch (asked.from()) {
                case MoveReplica.LEADER -> leads;
                case MoveReplica.FOLLOWER ->
                    first(group.wanted().stream().filter(node -> node != leads).toList());
                default -> asked.from();
            };
            int to = asked.to() != MoveReplica.ANYBODY
                    ? asked.to()
                    : first(state.nodes().stream()
                            .filter(node -> !group.wanted().contains(node)
                                    && !state.replicas().isDraining(node))
                            .toList());
            List<Integer> nodes = new ArrayList<>(group.wanted());
            boolean isPossible = to != ReplicaLog.NOBODY && !nodes.contains(to) && nodes.remove(Integer.valueOf(from));
            if (!isPossible) {
                return List.of();
            }
            nodes.add(to);
            return nodes.stream().sorted().toList();
        }

        private static int first(List<Integer> nodes) {
            return nodes.isEmpty() ? ReplicaLog.NOBODY : nodes.getFirst();
        }
    }

    /** Called during a node's duty cycle, so matching faults are queued until the cycle ends. */
    private void onStage(ReplicaEvent event) {
        cluster.tell(() -> "replica step " + event);
        moved += event.stage() == ReplicaStage.REPORT && event.isApplied() ? 1 : 0;
        for (Iterator<AtReplicaStep> each = armed.iterator(); each.hasNext(); ) {
            AtReplicaStep fault = each.next();
            boolean isMoment = !event.stage().isEntry() || (fault.applied() == 1) == event.isApplied();
            if (fault.step() == event.stage().number() && isMoment) {
                each.remove();
                due.add(() -> strike(fault, event));
            }
        }
    }

    /** Detects the stages that have no log entry, if an armed fault is waiting for one. */
    void look(SimNode node) {
        boolean isWanted =
                armed.stream().anyMatch(fault -> !ReplicaStage.of(fault.step()).isEntry());
        if (!isWanted || !node.isUp()) {
            return;
        }
        for (ReplicaLog.Move move : log.moves()) {
            if (FaultActor.leads(node, move.groupId())) {
                RaftGroup raft = node.raft(move.groupId());
                boolean learns = !raft.membership().isVoter(move.to())
                        && raft.membership().isMember(move.to());
                if (learns && raft.mayVote(move.to())) {
                    log.sawNoEntry(node.nodeId(), move, ReplicaStage.CATCH_UP);
                }
                if (node.nodeId() == move.from() && raft.isTransferring()) {
                    log.sawNoEntry(node.nodeId(), move, ReplicaStage.TRANSFER);
                }
            }
        }
    }

    /** Injects the faults that were queued during the last duty cycle. */
    void strikeWhatIsDue() {
        if (!due.isEmpty()) {
            List<Runnable> now = List.copyOf(due);
            due.clear();
            now.forEach(Runnable::run);
        }
    }

    private void strike(AtReplicaStep fault, ReplicaEvent event) {
        struck++;
        for (int node : victims(fault, event)) {
            cluster.strike(node, fault.power() == 1, fault.downMs() * MS);
        }
    }

    private List<Integer> victims(AtReplicaStep fault, ReplicaEvent event) {
        return switch (fault.victim()) {
            case AtReplicaStep.GROUP_LEADER -> leader(event.groupId());
            case AtReplicaStep.WHO_LEAVES -> existing(event.from());
            case AtReplicaStep.WHO_COMES -> existing(event.to());
            case AtReplicaStep.METADATA_LEADER -> leader(HostedGroups.METADATA);
            case AtReplicaStep.WHO_SAW_IT -> List.of(event.nodeId());
            case AtReplicaStep.EVERYONE -> cluster.allNodes();
            default -> throw new IllegalArgumentException("unknown victim in " + fault);
        };
    }

    private static List<Integer> existing(int node) {
        return node == ReplicaLog.NOBODY ? List.of() : List.of(node);
    }

    private List<Integer> leader(int groupId) {
        SimNode leader = cluster.leader(groupId);
        return leader == null ? List.of() : List.of(leader.nodeId());
    }

    /** Returns whether all requests are complete and every group has reached its target placement. */
    boolean isAtRest() {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null || !wishes.isEmpty()) {
            return false;
        }
        ReplicaView view = stateOf(leader).replicas();
        return view.groups().stream()
                .allMatch(group -> group.isSettled()
                        && group.phase() != GroupPhase.FORMING
                        && group.phase() != GroupPhase.RETIRING);
    }

    /** Describes the pending requests, unsettled groups and active migrations for a failure message. */
    String unrest() {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return "metadata group has no leader";
        }
        List<GroupReplicas> groups = stateOf(leader).replicas().groups();
        List<GroupReplicas> elsewhere = groups.stream()
                .filter(group -> !group.isSettled()
                        || group.phase() == GroupPhase.FORMING
                        || group.phase() == GroupPhase.RETIRING)
                .toList();
        return wishes.size() + " admin requests pending, " + elsewhere.size() + " of " + groups.size() + " groups unsettled, including " + elsewhere.stream().limit(3).toList() + "; active migrations: " + stateOf(leader).liveMigrations().stream().limit(3).toList();
    }

    /**
     * Returns whether the metadata leader lists the node as a voter of the group. For the metadata group, learners
     * count too.
     */
    boolean knows(int groupId, int nodeId) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return false;
        }
        if (groupId == HostedGroups.METADATA) {
            return leader.raft(groupId).membership().isMember(nodeId);
        }
        GroupReplicas group = stateOf(leader).replicas().of(groupId);
        return group != null && group.voters().contains(nodeId);
    }

    /** Returns whether the group has been bootstrapped and has reported its members to the metadata leader. */
    boolean knows(int groupId) {
        SimNode leader = cluster.leader(HostedGroups.METADATA);
        if (leader == null) {
            return false;
        }
        GroupReplicas group = stateOf(leader).replicas().of(groupId);
        return groupId == HostedGroups.METADATA || (group != null && group.isReported());
    }
}
