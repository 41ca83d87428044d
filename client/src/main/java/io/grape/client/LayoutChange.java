package io.grape.client;

import io.grape.client.admin.ClusterStatus;
import io.grape.client.admin.NodeStatus;
import io.grape.client.admin.Rebalance;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PlacementOperation;
import io.grape.codecs.sbe.ReplicaRole;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Capacity;
import io.grape.shards.planner.MoveReason;
import io.grape.shards.rebalance.MoveState;
import io.grape.shards.replicas.Layout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Previews, starts and follows {@link ClusterAdmin#partition} or {@link ClusterAdmin#unpartition}. The cluster serves
 * requests throughout, and either change may be started while the other is under way.
 *
 * <p>Not thread-safe. The methods block, so they must not be called on the client's polling thread.
 */
public final class LayoutChange {
    /** Short, so that a node that is down is reported quickly. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

    private final ClusterAdmin admin;
    private final ShardAdmin shards;
    private final boolean isPartition;
    private long startedRunId = -1;

    /**
     * The estimated effects of a change.
     *
     * @param nodes number of nodes that are not being drained
     * @param shareBefore fraction of the data that a node holds now
     * @param shareAfter fraction of the data that a node will hold
     * @param diskBytes disk space that a node will need
     * @param memoryBytes memory that a node will need
     * @param hasTooFewNodes whether this is a partition that adds no capacity, because there are no more nodes than replicas
     */
    public record Preview(
            int nodes,
            int groupsBefore,
            int groupsAfter,
            double shareBefore,
            double shareAfter,
            long diskBytes,
            long memoryBytes,
            boolean hasTooFewNodes) {}

    LayoutChange(ClusterAdmin admin, ShardAdmin shards, boolean isPartition) {
        this.admin = admin;
        this.shards = shards;
        this.isPartition = isPartition;
    }

    /** Estimates the effects of the change. */
    public Preview preview() {
        ClusterStatus status = admin.withTimeout(STATUS_TIMEOUT).status();
        List<ClusterStatus.Group> groups = dataGroups(status);
        // Unlike the groups of the status, the placement does not come from the client's cached shard table.
        ReplicaPlacement placement = admin.placement();
        List<ReplicaPlacement.Group> owners =
                placement.groups().stream().filter(group -> group.shards() > 0).toList();
        int nodes = activeNodes(placement).size();
        int groupsAfter = isPartition ? Math.min(nodes, status.shards()) : 1;
        long voters = owners.getFirst().replicas().stream()
                .filter(replica -> replica.role() == ReplicaRole.VOTER)
                .count();
        double shareBefore = owners.size() == 1 ? 1 : Math.min(1, (double) voters / nodes);
        double shareAfter = isPartition ? Math.min(1, (double) voters / nodes) : 1;
        return new Preview(
                nodes,
                owners.size(),
                groupsAfter,
                shareBefore,
                shareAfter,
                (long) (total(groups, Capacity::diskBytes) * shareAfter),
                (long) (total(groups, Capacity::memoryBytes) * shareAfter),
                isPartition && nodes <= voters);
    }

    /**
     * Checks that every node responds, and has room for a full copy if the change needs that.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if a node lacks room or does not respond; the message names each
     */
    public void checkCapacity() {
        ClusterStatus status = admin.withTimeout(STATUS_TIMEOUT).status();
        if (status.layout() == target()) {
            return;
        }
        List<ClusterStatus.Group> groups = dataGroups(status);
        long diskBytes = total(groups, Capacity::diskBytes);
        long memoryBytes = total(groups, Capacity::memoryBytes);
        long movedBytes = diskBytes - diskBytes / groups.size();
        List<Integer> active = activeNodes(admin.placement());
        List<String> shortages = new ArrayList<>();
        for (ClusterStatus.Node node : status.nodes().stream()
                .filter(each -> active.contains(each.nodeId()))
                .toList()) {
            NodeStatus reply = node.status();
            if (reply == null) {
                shortages.add("node " + node.nodeId() + " does not respond");
            } else if (!isPartition && !reply.capacity().equals(Capacity.UNKNOWN)) {
                // A node keeps the rows that have left its other groups until they are compacted.
                long peakBytes = Math.max(diskBytes, reply.capacity().diskBytes() + movedBytes);
                addShortage(shortages, node, "disk", peakBytes, reply.capacity().diskLimitBytes());
                addShortage(
                        shortages, node, "memory", memoryBytes, reply.capacity().memoryLimitBytes());
            }
        }
        if (!shortages.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    (isPartition ? "cannot partition the cluster: " : "cannot give every node a full copy: ")
                            + String.join("; ", shortages) + ". Start, enlarge or remove those nodes"
                            + (isPartition ? "" : ", or delete points and compact"));
        }
    }

    private static void addShortage(
            List<String> shortages, ClusterStatus.Node node, String resource, long bytes, long limitBytes) {
        if (bytes > limitBytes) {
            shortages.add("node " + node.nodeId() + " needs " + Capacity.format(bytes) + " of " + resource
                    + ", but has " + Capacity.format(limitBytes));
        }
    }

    /**
     * {@linkplain #checkCapacity Checks the capacity}, and commits the new layout. The cluster then moves the data by itself,
     * except that a partition with {@code rebalance.automatic: false} needs {@link #poll} or {@link ShardAdmin#run}.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the capacity or {@code cluster.groups} rules the change out
     */
    public void start() {
        checkCapacity();
        admin.changeLayout(isPartition ? PlacementOperation.PARTITION : PlacementOperation.UNPARTITION);
    }

    /**
     * Returns about how many shards have yet to move, or 0 once the change is complete and {@link ShardAdmin#table} shows it.
     * Starts a rebalance if one is due.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the change has been reversed, or all migrations of that rebalance were aborted
     */
    public int poll() {
        ReplicaPlacement placement = admin.placement();
        if (placement.layout() != target()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the change has been reversed, or was never started: the layout is now " + placement.layout());
        }
        List<Integer> counts = placement.groups().stream()
                .filter(group -> group.phase() == ReplicaPlacement.Phase.SERVING)
                .map(ReplicaPlacement.Group::shards)
                .toList();
        int shardCount = placement.groups().stream()
                .mapToInt(ReplicaPlacement.Group::shards)
                .sum();
        int wanted = isPartition ? Math.min(activeNodes(placement).size(), shardCount) : 1;
        boolean isPlaced = placement.isSettled()
                && (isPartition ? counts.size() >= wanted : counts.size() == 1)
                && placement.groups().stream()
                        .noneMatch(group -> group.phase() == ReplicaPlacement.Phase.FORMING
                                || group.phase() == ReplicaPlacement.Phase.RETIRING);
        if (isPlaced && (!isPartition || isBalanced(counts.contains(0))) && isCachedTableCurrent()) {
            return 0;
        }
        int fairShare = Math.ceilDiv(shardCount, wanted);
        int inPlace = counts.stream()
                .sorted((a, b) -> b - a)
                .limit(wanted)
                .mapToInt(count -> Math.min(count, fairShare))
                .sum();
        return Math.max(1, shardCount - inPlace);
    }

    private Layout target() {
        return isPartition ? Layout.PARTITIONED : Layout.FULL_COPIES;
    }

    /** Reads the placement again, because the last migration may have ended since the caller read it. */
    private boolean isCachedTableCurrent() {
        ShardTable cached = shards.table();
        return admin.placement().groups().stream()
                .allMatch(group -> cached.shardCountOf(group.groupId()) == group.shards());
    }

    private boolean isBalanced(boolean hasEmptyGroup) {
        Rebalance last = shards.rebalance();
        if (last.isRunning()) {
            return false;
        }
        // Moves for load never end while clients are active.
        if (shards.plan().moves().stream().allMatch(move -> move.reason() == MoveReason.LOAD && !hasEmptyGroup)) {
            return true;
        }
        if (last.runId() == startedRunId && last.count(MoveState.DONE) == 0) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "all " + last.moves().size() + " migrations of rebalance run " + startedRunId
                            + " were aborted; check the free space and the logs of the nodes, and try again");
        }
        startedRunId = shards.run().runId();
        return false;
    }

    private static List<ClusterStatus.Group> dataGroups(ClusterStatus status) {
        return status.groups().subList(1, status.groups().size());
    }

    private static List<Integer> activeNodes(ReplicaPlacement placement) {
        return placement.nodes().stream()
                .filter(node -> !node.isDraining())
                .map(ReplicaPlacement.Node::nodeId)
                .toList();
    }

    /** Sums one copy of each group. Replicas differ in the deleted rows that they still hold, so the smallest counts. */
    private static long total(List<ClusterStatus.Group> groups, ToLongFunction<Capacity> size) {
        return groups.stream()
                .mapToLong(group -> group.replicas().stream()
                        .map(NodeStatus::capacity)
                        .mapToLong(size)
                        .min()
                        .orElse(0))
                .sum();
    }
}
