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

/** Encodes the commands about replicas and hands them to group 0. Each is void where it does not apply. Thread: the pipeline's. */
public final class PlacementCommands {
    private static final int NO_NODE = -1;

    private final Proposals proposals;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(256);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final PlacementCommandEncoder command = new PlacementCommandEncoder();

    /**
     * @param proposals takes commands for group 0
     */
    public PlacementCommands(Proposals proposals) {
        this.proposals = proposals;
    }

    /** Says where the replicas of a group should stand. False when there is no room now, as with all of them. */
    public boolean want(PlacementPlan.Want want, boolean pinned) {
        begin(PlacementAction.WANT, pinned, want.groupId(), NO_NODE, NO_NODE, want.expectedIndex());
        nodes(want.nodes(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** As a plan has it, which says nothing any more if the group should stand elsewhere by now than when the plan was made. */
    public boolean plan(PlacementPlan.Want want, List<Integer> wantedBefore) {
        begin(PlacementAction.WANT, false, want.groupId(), NO_NODE, NO_NODE, want.expectedIndex());
        PlacementCommandEncoder.NodesEncoder each =
                command.nodesCount(want.nodes().size() + wantedBefore.size());
        want.nodes().forEach(node -> each.next().nodeId(node).role(ReplicaRole.WANTED));
        wantedBefore.forEach(node -> each.next().nodeId(node).role(ReplicaRole.VOTER));
        return offer();
    }

    /** Says who the members of a group are. */
    public boolean report(int groupId, long configurationIndex, List<Integer> voters, List<Integer> learners) {
        begin(PlacementAction.REPORT, false, groupId, NO_NODE, NO_NODE, configurationIndex);
        nodes(voters, learners, ReplicaRole.VOTER);
        return offer();
    }

    /** Begins to empty a node. */
    public boolean drain(Drain drain) {
        begin(PlacementAction.DRAIN, drain.isAutomatic(), HostedGroups.METADATA, drain.nodeId(), drain.to(), 0);
        nodes(List.of(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** Lets a node hold replicas again. */
    public boolean cancelDrain(int nodeId) {
        return endDrain(nodeId, false);
    }

    /** Lets a node that is heard again hold replicas again, unless a person wants it empty. */
    public boolean endAutomaticDrain(int nodeId) {
        return endDrain(nodeId, true);
    }

    private boolean endDrain(int nodeId, boolean onlyAutomatic) {
        begin(PlacementAction.CANCEL_DRAIN, onlyAutomatic, HostedGroups.METADATA, nodeId, NO_NODE, 0);
        nodes(List.of(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** Makes a group for a node. */
    public boolean create(int groupId, int home, List<Integer> wanted) {
        begin(PlacementAction.CREATE_GROUP, false, groupId, home, NO_NODE, 0);
        nodes(wanted, List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** RETIRE_GROUP, RESUME_GROUP and PARK_GROUP. */
    public boolean group(PlacementAction action, int groupId) {
        begin(action, false, groupId, NO_NODE, NO_NODE, 0);
        nodes(List.of(), List.of(), ReplicaRole.WANTED);
        return offer();
    }

    /** Gives up a group that owns nothing, if its members are still those that were looked at. */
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
