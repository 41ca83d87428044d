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
        encodeFields(
                PlacementAction.ASSIGN, pinned, assignment.groupId(), NO_NODE, NO_NODE, assignment.expectedIndex());
        return offerWithTargets(assignment.nodes());
    }

    /** Sets a planned target, which takes effect only if the group's target still equals {@code expectedTarget}. */
    public boolean assignIfUnchanged(ReplicaPlanner.Assignment assignment, List<Integer> expectedTarget) {
        encodeFields(PlacementAction.ASSIGN, false, assignment.groupId(), NO_NODE, NO_NODE, assignment.expectedIndex());
        PlacementCommandEncoder.NodesEncoder nodesEncoder =
                command.nodesCount(assignment.nodes().size() + expectedTarget.size());
        assignment.nodes().forEach(node -> nodesEncoder.next().nodeId(node).role(ReplicaRole.WANTED));
        expectedTarget.forEach(node -> nodesEncoder.next().nodeId(node).role(ReplicaRole.VOTER));
        return offer();
    }

    /** Sets the nodes that should hold a copy of a group without a vote. */
    public boolean assignNonVoters(ReplicaPlanner.Assignment assignment) {
        encodeFields(
                PlacementAction.ASSIGN_NON_VOTERS,
                false,
                assignment.groupId(),
                NO_NODE,
                NO_NODE,
                assignment.expectedIndex());
        return offerWithTargets(assignment.nodes());
    }

    /** Records how the cluster divides its data. */
    public boolean setLayout(Layout layout) {
        PlacementAction action = switch (layout) {
            case AUTOMATIC -> PlacementAction.USE_AUTOMATIC_LAYOUT;
            case FULL_COPIES -> PlacementAction.USE_FULL_COPIES;
            case PARTITIONED -> PlacementAction.USE_PARTITIONS;
        };
        encodeFields(action, false, HostedGroups.METADATA, NO_NODE, NO_NODE, 0);
        return offerWithoutNodes();
    }

    /** Reports the current membership of a group. The non-voters are among the learners. */
    public boolean report(
            int groupId,
            long configurationIndex,
            List<Integer> voters,
            List<Integer> learners,
            List<Integer> nonVoters) {
        encodeFields(PlacementAction.REPORT, false, groupId, NO_NODE, NO_NODE, configurationIndex);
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
        encodeFields(
                PlacementAction.DRAIN,
                drain.isAutomatic(),
                HostedGroups.METADATA,
                drain.nodeId(),
                drain.targetNodeId(),
                0);
        return offerWithoutNodes();
    }

    /** Cancels a drain, making the node eligible for replicas again. */
    public boolean cancelDrain(int nodeId) {
        return endDrain(nodeId, false);
    }

    /** Ends the automatic drain of a node that is reachable again. A drain requested by an operator is unaffected. */
    public boolean endAutomaticDrain(int nodeId) {
        return endDrain(nodeId, true);
    }

    private boolean endDrain(int nodeId, boolean onlyAutomatic) {
        encodeFields(PlacementAction.CANCEL_DRAIN, onlyAutomatic, HostedGroups.METADATA, nodeId, NO_NODE, 0);
        return offerWithoutNodes();
    }

    /** Creates a group with the given home node. */
    public boolean createGroup(int groupId, int home, List<Integer> targetNodes) {
        encodeFields(PlacementAction.CREATE_GROUP, false, groupId, home, NO_NODE, 0);
        return offerWithTargets(targetNodes);
    }

    /** Makes a node the home of an existing group. */
    public boolean adoptGroup(int groupId, int home) {
        encodeFields(PlacementAction.ADOPT_GROUP, false, groupId, home, NO_NODE, 0);
        return offerWithoutNodes();
    }

    /** Proposes {@code RETIRE_GROUP}, {@code RESUME_GROUP} or {@code PARK_GROUP}. */
    public boolean changePhase(PlacementAction action, int groupId) {
        encodeFields(action, false, groupId, NO_NODE, NO_NODE, 0);
        return offerWithoutNodes();
    }

    /** Abandons a group that owns no shards, provided that its membership has not changed. */
    public boolean abandonGroup(GroupReplicas group) {
        encodeFields(
                PlacementAction.ABANDON_GROUP, false, group.groupId(), NO_NODE, NO_NODE, group.configurationIndex());
        return offerWithoutNodes();
    }

    private void encodeFields(PlacementAction action, boolean flag, int groupId, int nodeId, int toNodeId, long index) {
        command.wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .isPinned(flag ? BooleanType.TRUE : BooleanType.FALSE)
                .groupId(groupId)
                .nodeId(nodeId)
                .toNodeId(toNodeId)
                .configurationIndex(index);
    }

    private boolean offerWithoutNodes() {
        return offerWithTargets(List.of());
    }

    private boolean offerWithTargets(List<Integer> nodeIds) {
        PlacementCommandEncoder.NodesEncoder nodesEncoder = command.nodesCount(nodeIds.size());
        nodeIds.forEach(node -> nodesEncoder.next().nodeId(node).role(ReplicaRole.WANTED));
        return offer();
    }

    private boolean offer() {
        int length = MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength();
        return proposer.offer(HostedGroups.METADATA, buffer, length);
    }
}
