package io.grape.cluster.placement;

import io.grape.cluster.Proposals;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.codecs.sbe.PlacementCommandEncoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.PlacementPlan;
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

    private final Proposals proposals;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(256);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final PlacementCommandEncoder command = new PlacementCommandEncoder();

    /** @param proposals proposes to the metadata group */
    public PlacementCommands(Proposals proposals) {
        this.proposals = proposals;
    }

    /** Sets the target nodes of a group's replicas. */
    public boolean want(PlacementPlan.Want want, boolean pinned) {
        begin(PlacementAction.WANT, pinned, want.groupId(), NO_NODE, NO_NODE, want.expectedIndex());
        nodes(want.nodes(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** Sets a planned target, which takes effect only if the group's target still equals {@code wantedBefore}. */
    public boolean plan(PlacementPlan.Want want, List<Integer> wantedBefore) {
        begin(PlacementAction.WANT, false, want.groupId(), NO_NODE, NO_NODE, want.expectedIndex());
        PlacementCommandEncoder.NodesEncoder each =
                command.nodesCount(want.nodes().size() + wantedBefore.size());
        want.nodes().forEach(node -> each.next().nodeId(node).role(ReplicaRole.WANTED));
        wantedBefore.forEach(node -> each.next().nodeId(node).role(ReplicaRole.VOTER));
        return offer();
    }

    /** Reports the current membership of a group. */
    public boolean report(int groupId, long configurationIndex, List<Integer> voters, List<Integer> learners) {
        begin(PlacementAction.REPORT, false, groupId, NO_NODE, NO_NODE, configurationIndex);
        nodes(voters, learners, ReplicaRole.VOTER);
        return offer();
    }

    /** Starts draining a node. */
    public boolean drain(Drain drain) {
        begin(PlacementAction.DRAIN, drain.isAutomatic(), HostedGroups.METADATA, drain.nodeId(), drain.to(), 0);
        nodes(List.of(), List.of(), ReplicaRole.WANTED);
        return offer();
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
        begin(PlacementAction.CANCEL_DRAIN, onlyAutomatic, HostedGroups.METADATA, nodeId, NO_NODE, 0);
        nodes(List.of(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** Creates a group with the given home node. */
    public boolean create(int groupId, int home, List<Integer> wanted) {
        begin(PlacementAction.CREATE_GROUP, false, groupId, home, NO_NODE, 0);
        nodes(wanted, List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** Proposes {@code RETIRE_GROUP}, {@code RESUME_GROUP} or {@code PARK_GROUP}. */
    public boolean group(PlacementAction action, int groupId) {
        begin(action, false, groupId, NO_NODE, NO_NODE, 0);
        nodes(List.of(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** Abandons a group that owns no shards, provided that its membership has not changed. */
    public boolean giveUp(GroupReplicas group) {
        begin(PlacementAction.GIVE_UP_GROUP, false, group.groupId(), NO_NODE, NO_NODE, group.configurationIndex());
        nodes(List.of(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    private void begin(PlacementAction action, boolean flag, int groupId, int nodeId, int toNodeId, long index) {
        command.wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .isPinned(flag ? BooleanType.TRUE : BooleanType.FALSE)
                .groupId(groupId)
                .nodeId(nodeId)
                .toNodeId(toNodeId)
                .configurationIndex(index);
    }

    private void nodes(List<Integer> first, List<Integer> learners, ReplicaRole role) {
        PlacementCommandEncoder.NodesEncoder each = command.nodesCount(first.size() + learners.size());
        for (int node : first) {
            each.next().nodeId(node).role(role);
        }
        for (int node : learners) {
            each.next().nodeId(node).role(ReplicaRole.LEARNER);
        }
    }

    private boolean offer() {
        int length = MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength();
        return proposals.offer(HostedGroups.METADATA, buffer, length);
    }
}
