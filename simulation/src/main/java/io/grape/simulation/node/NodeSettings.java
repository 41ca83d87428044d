package io.grape.simulation.node;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.BalanceSettings;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.cluster.placement.PlacementPolicy;
import io.grape.codecs.FeatureVersion;
import io.grape.node.assembly.AssemblySettings;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.reads.control.NodeIdentity;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.replicas.Layout;
import io.grape.shards.replicas.ReplicaPlanner;
import io.grape.shards.table.InitialShardTable;
import io.grape.shards.table.NodeSpec;
import io.grape.store.config.NodeLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Settings shared by all simulated nodes. Sizes are deliberately small, so that runs reach limits and roll journal
 * segments.
 *
 * @param nodes total number of nodes, including those that join later
 * @param voters number of initial voters, which are the nodes with the lowest ids
 * @param groups number of data groups at bootstrap
 * @param maxGroups maximum number of data groups
 * @param replicas replicas per group; see {@link PlacementConfig}
 * @param isLayoutManual whether only the operator partitions the cluster
 * @param rebalances whether shards are rebalanced automatically
 * @param shards number of shards
 * @param leases whether leaders serve lease reads
 * @param mappedStores whether points are kept in production stores
 * @param defect deliberate defect to enable
 */
public record NodeSettings(
        int nodes,
        int voters,
        int groups,
        int maxGroups,
        int replicas,
        boolean isLayoutManual,
        boolean rebalances,
        int shards,
        boolean leases,
        boolean mappedStores,
        Defect defect) {
    /** Group count at which sizes are scaled up, because this many groups cannot share a journal of a few KiB. */
    private static final int LARGE_CLUSTER_MIN_GROUPS = 17;

    private static final int LARGE_CLUSTER_SCALE = 64;

    /** Small enough that even a few rows need several chunks and a second copy round, and that changes are spilled. */
    static final MigrationLimits MIGRATION_LIMITS = new MigrationLimits(1, 4, 64, 120, 1);

    /** Journal directory on a node's virtual disk. */
    public static final Path JOURNAL = Path.of("journal");

    static final int FIRST_PORT = 9410;

    static final long MS = 1_000_000;
    /** The production thresholds, with a cool-down and a concurrency that suit short runs with few shards. */
    public static final PlannerLimits PLANNER = new PlannerLimits(
            PlannerLimits.DEFAULT.startDeviation(), PlannerLimits.DEFAULT.stopDeviation(), 0.25, 500 * MS);

    private static final RaftTiming TIMING = new RaftTiming(150 * MS, 30 * MS, 10 * MS, 4);
    /**
     * Clocks drift by up to 5% each way, so two clocks differ by up to 10%: half of the margin that this value
     * leaves.
     */
    private static final int LEASE_PERCENT = 80;

    /** Short enough that the slow syncs of a random script move leaders. */
    private static final SlowNodeDetector.Timing SLOW_NODES =
            new SlowNodeDetector.Timing(500 * MS, 450 * MS, 2_500 * MS);

    private static final int MAX_MOVES_PER_ENTRY = 51;

    static final RaftLimits RAFT = new RaftLimits(16, 2048, 8, 16 << 10, 32 << 10, 64, 2048);
    static final PipelineConfig PIPELINE = new PipelineConfig(5 * MS, 300 * MS, 64, 4 << 10);
    /** Short enough that some dropped collections are removed within a run. */
    private static final int DROP_RETENTION_MS = 400;

    static final NodeLimits LIMITS =
            new NodeLimits(32 << 10, 64, 64, 1024, 16, 64, 16, 32 << 10, 1 << 30, 1 << 30, DROP_RETENTION_MS, 0, 0);
    /** Short enough that disconnected clients expire within a run. */
    static final int CLIENT_EXPIRY_MS = 3_200;

    private static final int CONSISTENCY_CHECK_SECONDS = 1;
    private static final int RING_SLOTS = 256;
    private static final int RING_BYTES = 256 << 10;
    private static final long DISK_BYTES = 4 << 20;

    static final int APPLY_BATCH = 32;

    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int BATCH_BYTES = 8 << 10;
    private static final int ENTRY_BYTES = 2 << 10;

    /** Returns the node addresses advertised to clients. */
    List<MemberConfig> members() {
        return IntStream.range(0, nodes)
                .mapToObj(node -> new MemberConfig(node, endpoint(node), node >= voters))
                .toList();
    }

    /** Returns the voters of the initial membership. */
    List<Integer> initialVoters() {
        return IntStream.range(0, voters).boxed().toList();
    }

    /** Returns a group's initial voters; empty for a group created after bootstrap. */
    List<Integer> initialVoters(int groupId) {
        return groupId <= groups ? initialVoters() : List.of();
    }

    /**
     * Returns the voters that a node is configured with. A joining node has none and receives them through
     * replication.
     */
    List<Integer> knownVoters(int groupId, int nodeId) {
        return nodeId < voters ? initialVoters(groupId) : List.of();
    }

    /** Returns whether automatic replica placement is enabled. */
    boolean isPlacementEnabled() {
        return replicas != PlacementConfig.FIXED_MEMBERS;
    }

    RaftTiming timing() {
        return leases ? TIMING.withLease(LEASE_PERCENT) : TIMING;
    }

    AssemblySettings assembly(int nodeId) {
        Layout unlessManual = maxGroups == groups ? Layout.FIXED : Layout.AUTOMATIC;
        Layout layout = isLayoutManual || !isPlacementEnabled() ? Layout.FULL_COPIES : unlessManual;
        var placement = new PlacementPolicy(
                Math.max(replicas, ReplicaPlanner.ALL_NODES), layout, maxGroups, 0, TIMING.electionTimeoutNs());
        var balance = new BalanceSettings(
                rebalances, BalanceSettings.defaults().mibPerSecond(), CONSISTENCY_CHECK_SECONDS * scale(), planner());
        return new AssemblySettings(
                new NodeIdentity(nodeId, "force", "virtual", "simulated", FeatureVersion.LATEST),
                members(),
                NodeSpec.of(nodeId),
                (_, _) -> "",
                initialTable(),
                timing(),
                RAFT,
                PIPELINE,
                LIMITS,
                CLIENT_EXPIRY_MS,
                1,
                MIGRATION_LIMITS,
                defect.guards(),
                placement,
                balance,
                SLOW_NODES);
    }

    /** Returns the shard table at bootstrap. */
    public ShardTable initialTable() {
        return InitialShardTable.of(shards, groups, initialVoters());
    }

    /** Returns the initial endpoint of a node. */
    public static String endpoint(int node) {
        return endpoint(node, FIRST_PORT);
    }

    static String endpoint(int node, int port) {
        return "node" + node + ":" + port;
    }

    /** Returns the id of the node at an endpoint. The virtual network ignores ports. */
    public static int nodeAt(String endpoint) {
        return Integer.parseInt(endpoint.substring("node".length(), endpoint.indexOf(':')));
    }

    private int scale() {
        return groups < LARGE_CLUSTER_MIN_GROUPS ? 1 : LARGE_CLUSTER_SCALE;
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

    /** A drain proposes as many moves as may run at once, and they must fit in one of the small log entries. */
    private PlannerLimits planner() {
        return new PlannerLimits(
                PLANNER.startDeviation(),
                PLANNER.stopDeviation(),
                Math.min(PLANNER.maxMovingFraction(), (double) MAX_MOVES_PER_ENTRY / shards),
                PLANNER.coolDownNs());
    }
}
