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
import java.util.Locale;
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

    LayoutChange(ClusterAdmin admin, ShardAdmin shards, boolean isPartition) {
        this.admin = admin;
        this.shards = shards;
        this.isPartition = isPartition;
    }

    /** Describes the change in capacity, search cost and atomicity, one line each. The sizes are estimates. */
    public List<String> preview() {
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
        long diskBytes = total(groups, Capacity::diskBytes);
        long memoryBytes = total(groups, Capacity::memoryBytes);
        List<String> lines = new ArrayList<>(
                List.of(
                        format("Data groups: %d -> %d; nodes: %d", owners.size(), groupsAfter, nodes),
                        format(
                                "Capacity:    the cluster can hold %.2f times as much; a node's share goes from %.0f %% to %.0f %%,"
                                        + " which is about %s of disk and %s of memory",
                                shareBefore / shareAfter,
                                100 * shareBefore,
                                100 * shareAfter,
                                Capacity.format((long) (diskBytes * shareAfter)),
                                Capacity.format((long) (memoryBytes * shareAfter))),
                        // The square root fits the measurements in "Full copies and partitions" in docs/benchmarks.md.
                        format(
                                "Search cost: a search without a shard key will read roughly %.1f times as many rows",
                                Math.sqrt((double) groupsAfter / owners.size())),
                        groupsAfter == 1
                                ? "Atomicity:   every write of up to 8 MiB will be atomic"
                                : "Atomicity:   only writes to one point or one shard key will be atomic; other batches and writes by filter will not"));
        if (isPartition && nodes <= voters) {
            lines.add(
                    "Warning:     with no more nodes than replicas, partitioning adds no capacity; it only spreads the leaders of writes");
        }
        return lines;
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
            shortages.add(format(
                    "node %d needs %s of %s, but has %s",
                    node.nodeId(), Capacity.format(bytes), resource, Capacity.format(limitBytes)));
        }
    }

    /**
     * {@linkplain #checkCapacity Checks the capacity}, and commits the new layout. The cluster then moves the data by itself,
     * except that a partition with {@code rebalance.automatic: false} needs {@link #poll} or {@link ShardAdmin#run}.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the capacity, a setting or an old node rules the change out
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

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
    private static String format(String pattern, Object... arguments) {
        return String.format(Locale.ROOT, pattern, arguments);
    }
}
