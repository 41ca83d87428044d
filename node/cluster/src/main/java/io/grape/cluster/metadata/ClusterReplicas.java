package io.grape.cluster.metadata;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The metadata group's replica placement state. Keeps the shard table consistent with it: every serving group is
 * listed with the voters and non-voters that its leader last reported.
 *
 * <p>Modified only by the apply agent. {@link #view} and {@link #hash} may be called from any thread.
 */
final class ClusterReplicas {
    private final ReplicaTable replicaTable;
    private volatile ReplicaView view;
    private volatile long hash;

    ClusterReplicas(ShardTable initialTable) {
        this.replicaTable = new ReplicaTable(initialTable);
        publish();
    }

    ReplicaView view() {
        return view;
    }

    long hash() {
        return hash;
    }

    byte[] encode() {
        return replicaTable.encode();
    }

    void decode(ByteBuffer in) {
        replicaTable.decode(in);
        publish();
    }

    /** Cancels any drain left over from before the node was removed. */
    void onNodeRejoined(int nodeId) {
        if (replicaTable.cancelDrain(nodeId)) {
            publish();
        }
    }

    /** Applies {@link ReplicaTable#restore} and returns the updated shard table. */
    ShardTable restore(List<Integer> voters, Map<Integer, Long> checkpointIndexes, ShardTable shards) {
        replicaTable.restore(voters, checkpointIndexes);
        publish();
        return withGroups(shards);
    }

    private void publish() {
        hash = Arrays.hashCode(replicaTable.encode());
        view = new ReplicaView(replicaTable.groups(), replicaTable.drains(), replicaTable.layout());
    }

    /**
     * Applies a placement command.
     *
     * @param shards the current shard table
     * @param migrations the unfinished migrations
     * @return the updated table, or {@code shards} if its groups are unchanged
     */
    ShardTable apply(PlacementCommandDecoder command, ShardTable shards, List<MigrationTable.Entry> migrations) {
        if (!applyToReplicaTable(command, shards, migrations)) {
            return shards;
        }
        publish();
        return withGroups(shards);
    }

    private boolean applyToReplicaTable(
            PlacementCommandDecoder command, ShardTable shards, List<MigrationTable.Entry> migrations) {
        int groupId = command.groupId();
        int nodeId = command.nodeId();
        int toNodeId = command.toNodeId();
        long index = command.configurationIndex();
        boolean flag = command.isPinned() == BooleanType.TRUE;
        return switch (command.action()) {
            case ASSIGN ->
                hasExpectedTarget(groupId, nodes(command, ReplicaRole.VOTER))
                        && replicaTable.assign(groupId, index, nodes(command, ReplicaRole.WANTED), flag);
            case ASSIGN_NON_VOTERS -> replicaTable.assignNonVoters(groupId, index, nodes(command, ReplicaRole.WANTED));
            case REPORT -> {
                List<Integer> nonVoters = nodes(command, ReplicaRole.NON_VOTER);
                List<Integer> learners = nodes(command, ReplicaRole.LEARNER);
                learners.addAll(nonVoters);
                yield replicaTable.reportMembers(
                        groupId, index, nodes(command, ReplicaRole.VOTER), learners, nonVoters);
            }
            case USE_AUTOMATIC_LAYOUT -> replicaTable.setLayout(Layout.AUTOMATIC);
            case USE_FULL_COPIES -> replicaTable.setLayout(Layout.FULL_COPIES);
            case USE_PARTITIONS -> replicaTable.setLayout(Layout.PARTITIONED);
            case USE_FIXED_GROUPS -> replicaTable.setLayout(Layout.FIXED);
            case DRAIN -> replicaTable.drain(new Drain(nodeId, toNodeId, flag));
            case CANCEL_DRAIN -> flag ? replicaTable.endAutomaticDrain(nodeId) : replicaTable.cancelDrain(nodeId);
            case CREATE_GROUP -> replicaTable.create(groupId, nodeId, nodes(command, ReplicaRole.WANTED));
            case ADOPT_GROUP -> replicaTable.adopt(groupId, nodeId);
            case RETIRE_GROUP -> replicaTable.retire(groupId);
            case RESUME_GROUP -> replicaTable.resume(groupId);
            case PARK_GROUP -> isUnused(groupId, shards, migrations) && replicaTable.park(groupId);
            case ABANDON_GROUP -> replicaTable.abandon(groupId, index);
            default -> throw new IllegalStateException("unknown placement action for group " + groupId);
        };
    }

    /**
     * Returns whether the group's target nodes are still those that the plan was based on. An operator request passes
     * an empty list, which always matches.
     */
    private boolean hasExpectedTarget(int groupId, List<Integer> expected) {
        GroupReplicas group = replicaTable.get(groupId);
        return expected.isEmpty() || (group != null && group.desiredVoters().equals(expected));
    }

    private static List<Integer> nodes(PlacementCommandDecoder command, ReplicaRole role) {
        List<Integer> nodes = new ArrayList<>();
        for (PlacementCommandDecoder.NodesDecoder node : command.sbeRewind().nodes()) {
            if (node.role() == role) {
                nodes.add(node.nodeId());
            }
        }
        return nodes;
    }

    /** Returns whether the group owns no shard and takes part in no migration, so that it may leave the table. */
    private static boolean isUnused(int groupId, ShardTable shards, List<MigrationTable.Entry> migrations) {
        for (int shard = 0; shard < shards.shardCount(); shard++) {
            if (shards.groupOf(shard) == groupId) {
                return false;
            }
        }
        return migrations.stream()
                .map(MigrationTable.Entry::migration)
                .noneMatch(migration -> migration.source() == groupId || migration.destination() == groupId);
    }

    private ShardTable withGroups(ShardTable shards) {
        List<ShardGroup> previous = shards.groups();
        List<ShardGroup> groups = new ArrayList<>(previous.size());
        for (ShardGroup group : previous) {
            if (view.group(group.groupId()) == null) {
                groups.add(group);
            }
        }
        for (GroupReplicas group : view.groups()) {
            if (group.phase().isInTable()) {
                // Reuse unchanged entries: a command affects one group out of possibly thousands.
                ShardGroup existing = groups.size() < previous.size() ? previous.get(groups.size()) : null;
                List<Integer> members = new ArrayList<>(group.isReported() ? group.voters() : group.desiredVoters());
                members.addAll(group.nonVoters());
                int nonVoters = group.nonVoters().size();
                if (existing != null
                        && existing.groupId() == group.groupId()
                        && existing.members().equals(members)
                        && existing.nonVoterCount() == nonVoters) {
                    groups.add(existing);
                } else {
                    groups.add(new ShardGroup(group.groupId(), shards.leaderOf(group.groupId()), members, nonVoters));
                }
            }
        }
        groups.sort(Comparator.comparingInt(ShardGroup::groupId));
        return groups.equals(previous) ? shards : shards.withGroups(groups);
    }
}
