package io.grape.simulation.node;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.placement.PlacementRules;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.HandoffLimits;
import io.grape.shards.table.FirstTable;
import io.grape.store.config.NodeLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What all nodes of a simulated cluster have in common: everything small, so that limits are met and segments roll.
 *
 * @param nodes    that there are at any time
 * @param voters   of the first membership: the nodes with the lowest ids
 * @param groups   data groups that the cluster is formed with, beside group 0
 * @param capacity most data groups
 * @param replicas of each group, as in {@link PlacementConfig}
 * @param shards   that the points are divided into
 * @param leases   whether leaders read by lease
 * @param defect   built in
 */
public record NodeSettings(
        int nodes, int voters, int groups, int capacity, int replicas, int shards, boolean leases, Defect defect) {
    /** Groups from which on everything is larger: so many cannot share a journal of a few KiB. */
    private static final int MANY_GROUPS = 17;

    private static final int LARGER = 64;

    /** Small chunks, so that a shard of a few rows takes several; a second round even after a quiet one. */
    static final HandoffLimits HANDOFF = new HandoffLimits(1, 4, 64, 120, Long.MAX_VALUE);

    /** Where a node's journal lies on its disk. */
    public static final Path JOURNAL = Path.of("journal");

    static final long MS = 1_000_000;
    private static final RaftTiming TIMING = new RaftTiming(150 * MS, 30 * MS, 10 * MS, 4);
    /** Clocks drift by up to a twentieth in either direction, so a tenth between two of them: half of what this leaves. */
    private static final int LEASE_PERCENT = 80;

    static final RaftLimits RAFT = new RaftLimits(16, 2048, 8, 16 << 10, 32 << 10, 64);
    static final PipelineConfig PIPELINE = new PipelineConfig(5 * MS, 300 * MS, 64, 4 << 10);
    static final NodeLimits LIMITS =
            new NodeLimits(32 << 10, 64, 64, 1024, 16, 64, 4, NodeLimits.MAX_DIMENSION, 32 << 10, 1 << 30, 1 << 30);
    /** Short, so that clients that are cut off are forgotten within a run. */
    static final int CLIENT_EXPIRY_MS = 3_200;

    private static final int RING_SLOTS = 256;
    private static final int RING_BYTES = 256 << 10;
    private static final long DISK_BYTES = 4 << 20;
    static final int QUERY_BYTES = 32 << 10;
    static final int APPLY_BATCH = 32;

    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int BATCH_BYTES = 8 << 10;
    private static final int ENTRY_BYTES = 2 << 10;

    /** Returns the nodes' addresses as clients hear them. */
    List<MemberConfig> members() {
        return IntStream.range(0, nodes)
                .mapToObj(node -> new MemberConfig(node, endpoint(node)))
                .toList();
    }

    /** Returns the voters of the first membership. */
    List<Integer> firstVoters() {
        return IntStream.range(0, voters).boxed().toList();
    }

    /** Returns the voters that a group's log begins with: none if it is made later. */
    List<Integer> firstVoters(int groupId) {
        return groupId <= groups ? firstVoters() : List.of();
    }

    /** Returns the voters that a node starts a group with: one that joins learns who they are. */
    List<Integer> knownVoters(int groupId, int nodeId) {
        return nodeId < voters ? firstVoters(groupId) : List.of();
    }

    /** Returns whether the product places replicas. */
    boolean isPlaced() {
        return replicas != PlacementConfig.FIXED_MEMBERS;
    }

    RaftTiming timing() {
        return leases ? TIMING.withLease(LEASE_PERCENT) : TIMING;
    }

    /** Returns what placement goes by. */
    PlacementRules rules() {
        return new PlacementRules(replicas, capacity > groups, capacity, 0, TIMING.electionTimeoutNs());
    }

    /** Returns the table that the cluster is formed with. */
    public ShardTable firstTable() {
        return FirstTable.of(shards, groups, firstVoters());
    }

    /** Returns where a node is reached. */
    public static String endpoint(int node) {
        return "node" + node;
    }

    /** Returns the node that is reached there. */
    public static int nodeAt(String endpoint) {
        return Integer.parseInt(endpoint.substring("node".length()));
    }

    private int scale() {
        return groups < MANY_GROUPS ? 1 : LARGER;
    }

    int ringSlots() {
        return RING_SLOTS * scale();
    }

    int ringBytes() {
        return RING_BYTES * scale();
    }

    long diskBytes() {
        return DISK_BYTES * scale();
    }

    JournalConfig journal(int nodeId, int salt) {
        return JournalConfig.defaults(JOURNAL, nodeId, 0)
                .withSizes(SEGMENT_BYTES * scale(), BATCH_BYTES * scale(), ENTRY_BYTES)
                .withMinFreeAndSalt(0, salt);
    }
}
