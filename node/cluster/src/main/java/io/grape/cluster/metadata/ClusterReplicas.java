package io.grape.cluster.metadata;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.replicas.Drain;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.ReplicaTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The metadata group's replica placement state. Keeps the shard table consistent with it: every serving group is
 * listed with the voters that its leader last reported.
 *
 * <p>Modified only by the apply agent. {@link #view} and {@link #hash} may be called from any thread.
 */
final class ClusterReplicas {
    private final ReplicaTable record;
    private volatile ReplicaView view;
    private volatile long hash;

    ClusterReplicas(ShardTable first) {
        this.record = new ReplicaTable(first);
        this.view = new ReplicaView(record.groups(), record.drains());
        this.hash = Arrays.hashCode(record.encode());
    }

    ReplicaView view() {
        return view;
    }

    long hash() {
        return hash;
    }

    byte[] encode() {
        return record.encode();
    }

    void decode(ByteBuffer in) {
        record.decode(in);
        publish();
    }

    /** Derives the placement from the shard table, for saved state that predates the replica table. */
    void reset(ShardTable table) {
        record.reset(table);
        publish();
    }

    /** Cancels any drain left over from before the node was removed. */
    void comesAgain(int nodeId) {
        if (record.cancelDrain(nodeId)) {
            publish();
        }
    }

    private void publish() {
        hash = Arrays.hashCode(record.encode());
        view = new ReplicaView(record.groups(), record.drains());
    }

    /**
     * Applies a placement command.
     *
     * @param shards the current shard table
     * @param migrations the unfinished migrations
     * @return the updated table, or {@code shards} if its groups are unchanged
     */
    ShardTable apply(PlacementCommandDecoder command, ShardTable shards, List<MigrationTable.Entry> migrations) {
        if (!change(command, shards, migrations)) {
            return shards;
        }
        publish();
        return withGroups(shards);
    }

    private boolean change(PlacementCommandDecoder command, ShardTable shards, List<MigrationTable.Entry> migrations) {
        int groupId = command.groupId();
        int nodeId = command.nodeId();
        int toNodeId = command.toNodeId();
        long index = command.configurationIndex();
        boolean flag = command.isPinned() == BooleanType.TRUE;
        return switch (command.action()) {
            case WANT ->
                isWanted(groupId, nodes(command, ReplicaRole.VOTER))
                        && record.want(groupId, index, nodes(command, ReplicaRole.WANTED), flag);
            case REPORT -> {
                List<Integer> voters = new ArrayList<>();
                List<Integer> learners = new ArrayList<>();
                for (PlacementCommandDecoder.NodesDecoder node : command.nodes()) {
                    boolean votes = node.role() == ReplicaRole.VOTER;
                    (votes ? voters : learners).add(node.nodeId());
                }
                yield record.report(groupId, index, voters, learners);
            }
            case DRAIN -> record.drain(new Drain(nodeId, toNodeId, flag));
            case CANCEL_DRAIN -> flag ? record.endAutomaticDrain(nodeId) : record.cancelDrain(nodeId);
            case CREATE_GROUP -> record.create(groupId, nodeId, nodes(command, ReplicaRole.WANTED));
            case RETIRE_GROUP -> record.retire(groupId);
            case RESUME_GROUP -> record.resume(groupId);
            case PARK_GROUP -> isFree(groupId, shards, migrations) && record.park(groupId);
            case GIVE_UP_GROUP -> record.giveUp(groupId, index);
            default -> throw new IllegalStateException("unknown placement action for group " + groupId);
        };
    }

    /**
     * Returns whether the group's target nodes are still those that the plan was based on. An operator request passes
     * an empty list, which always matches.
     */
    private boolean isWanted(int groupId, List<Integer> seen) {
        GroupReplicas group = record.of(groupId);
        return seen.isEmpty() || (group != null && group.wanted().equals(seen));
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
    private static boolean isFree(int groupId, ShardTable shards, List<MigrationTable.Entry> migrations) {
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
        List<ShardGroup> before = shards.groups();
        List<ShardGroup> groups = new ArrayList<>(before.size());
        for (ShardGroup group : before) {
            if (view.of(group.groupId()) == null) {
                groups.add(group);
            }
        }
        for (GroupReplicas group : view.groups()) {
            if (group.phase().isInTable()) {
                // Reuse unchanged entries: a command affects one group out of possibly thousands.
                ShardGroup known = groups.size() < before.size() ? before.get(groups.size()) : null;
                List<Integer> members = group.isReported() ? group.voters() : group.wanted();
                if (known != null
                        && known.groupId() == group.groupId()
                        && known.members().equals(members)) {
                    groups.add(known);
                } else {
                    groups.add(new ShardGroup(group.groupId(), shards.leaderOf(group.groupId()), members));
                }
            }
        }
        groups.sort(Comparator.comparingInt(ShardGroup::groupId));
        return groups.equals(before) ? shards : shards.withGroups(groups);
    }
}
