package io.grape.cluster.placement;

import io.grape.cluster.Proposer;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.codecs.sbe.PlacementCommandEncoder;
import io.grape.codecs.sbe.RegisterNodeEncoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.shards.table.NodeSpec;
import io.grape.store.group.HostedGroups;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes placement commands and proposes them to the metadata group. A command whose preconditions no longer hold is
 * ignored when applied. Every method returns false if the proposal is back-pressured.
 *
 * <p>Confined to the pipeline thread.
 */
public final class PlacementCommands {
    private static final int NO_NODE = -1;

    private final Proposer proposer;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(256);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final PlacementCommandEncoder command = new PlacementCommandEncoder();

    /** @param proposer proposes to the metadata group */
    public PlacementCommands(Proposer proposer) {
        this.proposer = proposer;
    }

    /** Sets the target nodes of a group's replicas. */
    public boolean assign(ReplicaPlanner.Assignment assignment, boolean pinned) {
        begin(PlacementAction.ASSIGN, assignment.groupId())
                .configurationIndex(assignment.expectedIndex())
                .isPinned(pinned ? BooleanType.TRUE : BooleanType.FALSE);
        return offerWithTargets(assignment.nodes());
    }

    /** Sets a planned target, which takes effect only if the group's target still equals {@code expectedTarget}. */
    public boolean assignIfUnchanged(ReplicaPlanner.Assignment assignment, List<Integer> expectedTarget) {
        begin(PlacementAction.ASSIGN, assignment.groupId()).configurationIndex(assignment.expectedIndex());
        PlacementCommandEncoder.NodesEncoder nodesEncoder =
                command.nodesCount(assignment.nodes().size() + expectedTarget.size());
        assignment.nodes().forEach(node -> nodesEncoder.next().nodeId(node).role(ReplicaRole.WANTED));
        expectedTarget.forEach(node -> nodesEncoder.next().nodeId(node).role(ReplicaRole.VOTER));
        return offer();
    }

    /** Sets the nodes that should hold a copy of a group without a vote. */
    public boolean assignNonVoters(ReplicaPlanner.Assignment assignment) {
        begin(PlacementAction.ASSIGN_NON_VOTERS, assignment.groupId()).configurationIndex(assignment.expectedIndex());
        return offerWithTargets(assignment.nodes());
    }

    /** Records how the cluster divides its data. */
    public boolean setLayout(Layout layout) {
        PlacementAction action = switch (layout) {
            case AUTOMATIC -> PlacementAction.USE_AUTOMATIC_LAYOUT;
            case FULL_COPIES -> PlacementAction.USE_FULL_COPIES;
            case PARTITIONED -> PlacementAction.USE_PARTITIONS;
            case FIXED -> PlacementAction.USE_FIXED_GROUPS;
        };
        begin(action, HostedGroups.METADATA);
        return offerWithTargets(List.of());
    }

    /** Reports the current membership of a group. The non-voters are among the learners. */
    public boolean report(
            int groupId,
            long configurationIndex,
            List<Integer> voters,
            List<Integer> learners,
            List<Integer> nonVoters) {
        begin(PlacementAction.REPORT, groupId).configurationIndex(configurationIndex);
        PlacementCommandEncoder.NodesEncoder nodesEncoder = command.nodesCount(voters.size() + learners.size());
        voters.forEach(node -> nodesEncoder.next().nodeId(node).role(ReplicaRole.VOTER));
        for (int node : learners) {
            nodesEncoder
                    .next()
                    .nodeId(node)
                    .role(nonVoters.contains(node) ? ReplicaRole.NON_VOTER : ReplicaRole.LEARNER);
        }
        return offer();
    }

    /** Adds a node unless its id or endpoint is taken. An empty endpoint updates the record of a member. */
    public boolean register(NodeSpec node, int featureVersion, String endpoint) {
        RegisterNodeEncoder encoder = new RegisterNodeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .weight(node.weight())
                .nodeId(node.nodeId())
                .featureVersion(featureVersion)
                .endpoint(endpoint)
                .zone(node.zone());
        return proposer.offer(HostedGroups.METADATA, buffer, encoder.limit());
    }

    /** Starts draining a node. */
    public boolean drain(Drain drain) {
        begin(PlacementAction.DRAIN, HostedGroups.METADATA)
                .isPinned(drain.isAutomatic() ? BooleanType.TRUE : BooleanType.FALSE)
                .nodeId(drain.nodeId())
                .toNodeId(drain.targetNodeId());
        return offerWithTargets(List.of());
    }

    /** Cancels a drain, making the node eligible for replicas again. */
    public boolean cancelDrain(int nodeId) {
        begin(PlacementAction.CANCEL_DRAIN, HostedGroups.METADATA).nodeId(nodeId);
        return offerWithTargets(List.of());
    }

    /** Ends the automatic drain of a node that is reachable again. A drain requested by an operator is unaffected. */
    public boolean endAutomaticDrain(int nodeId) {
        begin(PlacementAction.CANCEL_DRAIN, HostedGroups.METADATA)
                .nodeId(nodeId)
                .isPinned(BooleanType.TRUE);
        return offerWithTargets(List.of());
    }

    /** Creates a group with the given home node. */
    public boolean createGroup(int groupId, int home, List<Integer> targetNodes) {
        begin(PlacementAction.CREATE_GROUP, groupId).nodeId(home);
        return offerWithTargets(targetNodes);
    }

    /** Makes a node the home of an existing group. */
    public boolean adoptGroup(int groupId, int home) {
        begin(PlacementAction.ADOPT_GROUP, groupId).nodeId(home);
        return offerWithTargets(List.of());
    }

    /** Proposes {@code RETIRE_GROUP}, {@code RESUME_GROUP} or {@code PARK_GROUP}. */
    public boolean changePhase(PlacementAction action, int groupId) {
        begin(action, groupId);
        return offerWithTargets(List.of());
    }

    /** Abandons a group that owns no shards, provided that its membership has not changed. */
    public boolean abandonGroup(GroupReplicas group) {
        begin(PlacementAction.ABANDON_GROUP, group.groupId()).configurationIndex(group.configurationIndex());
        return offerWithTargets(List.of());
    }

    /** Starts a command whose other fields are unset. */
    private PlacementCommandEncoder begin(PlacementAction action, int groupId) {
        return command.wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .isPinned(BooleanType.FALSE)
                .groupId(groupId)
                .nodeId(NO_NODE)
                .toNodeId(NO_NODE)
                .configurationIndex(0);
    }

    private boolean offerWithTargets(List<Integer> nodeIds) {
        PlacementCommandEncoder.NodesEncoder nodesEncoder = command.nodesCount(nodeIds.size());
        nodeIds.forEach(node -> nodesEncoder.next().nodeId(node).role(ReplicaRole.WANTED));
        return offer();
    }

    private boolean offer() {
        return proposer.offer(HostedGroups.METADATA, buffer, command.limit());
    }
}
