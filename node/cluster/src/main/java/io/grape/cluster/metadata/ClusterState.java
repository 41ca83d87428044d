package io.grape.cluster.metadata;

import io.grape.cluster.MemberConfig;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.sbe.BootstrapClusterDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MigrationCommandDecoder;
import io.grape.codecs.sbe.NodeEndpointDecoder;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.RebalanceCommandDecoder;
import io.grape.codecs.sbe.RegisterNodeDecoder;
import io.grape.codecs.sbe.SetClusterUidDecoder;
import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.reads.control.ClusterSummary;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.rebalance.RebalanceMove;
import io.grape.shards.rebalance.RebalanceRun;
import io.grape.shards.rebalance.RebalanceState;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.replicas.Layout;
import io.grape.shards.table.NodeSpec;
import io.grape.store.events.StoreEvents;
import io.grape.store.group.HostedGroups;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated state of the metadata group, apart from the catalog: the node registry, shard table, replica
 * placement, migrations and rebalance run.
 *
 * <pre>
 * Format version 8, little-endian
 * offset  size  field         meaning
 *      0     4  version       8
 *      4     2  bootstrapped  1 once the bootstrap entry is applied
 *      6     2  initialGroups data groups at bootstrap, or 0 if a node may be configured with any number
 *      8     8  epoch         shard table epoch
 *     16     4  shardCount    S, a power of two
 *     20     8  clusterUid    0 until it is assigned
 *     28     8  lastBackupMs  when the last backup succeeded, or 0
 *      +     *  nodes         see NodeRegistry
 *      +     4  groupCount    number of groups
 *      +     *  groups        per group: int groupId, short memberCount, short nonVoterCount, int nodeId per member
 *      +   2*S  owners        owning group of each shard
 *      +   8*S  epochs        epoch of each shard
 *      +   4+n  rebalance     length-prefixed RebalanceState
 *      +     *  replicas      encoded ReplicaTable
 *      +     *  migrations    encoded MigrationTable
 * </pre>
 *
 * <p>Modified only by the apply agent. The router that it updates may be read from any thread.
 */
public final class ClusterState implements ClusterSummary {
    private static final int VERSION = 8;
    private static final int INITIAL_GROUPS_OFFSET = 6;

    private final ShardRouter router;
    private final ShardTable initialTable;
    private final ClusterReplicas replicas;
    private final MigrationTable migrations;
    private final RebalanceState rebalance = new RebalanceState();
    private final MigrationCommandDecoder command = new MigrationCommandDecoder();
    private final PlacementCommandDecoder placement = new PlacementCommandDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private volatile List<MigrationTable.Entry> allMigrations = List.of();
    private volatile List<MigrationTable.Entry> activeMigrations = List.of();
    private volatile long migrationsHash;
    private volatile long rebalanceHash = Arrays.hashCode(rebalance.encode());
    private volatile boolean bootstrapped;
    private int initialGroups;
    private volatile long clusterUid;
    private volatile long lastBackupMs;
    private volatile int commonFeatureVersion = FeatureVersion.UNKNOWN;
    private volatile NodeRegistry registry = NodeRegistry.EMPTY;
    /**
     * The table as of the applied index. Unlike the router's table, it can move backwards when a snapshot is loaded.
     */
    private ShardTable table;

    /** @param router supplies the initial shard table and receives every update */
    public ClusterState(ShardRouter router) {
        this(router, MigrationGuards.ALL);
    }

    /** Allows simulations to disable individual safety checks. Production code enables all of them. */
    public ClusterState(ShardRouter router, MigrationGuards guards) {
        this.router = router;
        this.table = router.table();
        this.initialTable = table;
        this.replicas = new ClusterReplicas(table);
        this.migrations = new MigrationTable(guards);
        this.migrationsHash = migrations.hash();
    }

    /** Returns whether the bootstrap entry has been applied. Thread-safe. */
    public boolean isBootstrapped() {
        return bootstrapped;
    }

    @Override
    @HotPath
    public long clusterUid() {
        return clusterUid;
    }

    @Override
    public long lastBackupMs() {
        return lastBackupMs;
    }

    void recordBackup(long timeMs) {
        lastBackupMs = timeMs;
    }

    /** Returns the nodes added, moved or removed since bootstrap. Thread-safe. */
    public NodeRegistry registry() {
        return registry;
    }

    /** Returns the current and target replica placement of the data groups. Thread-safe. */
    public ReplicaView replicas() {
        return replicas.view();
    }

    /** Returns the ids of the current cluster members in ascending order. Thread-safe. */
    @Override
    public List<Integer> nodes() {
        return router.table().groups().stream()
                .filter(group -> group.groupId() == HostedGroups.METADATA)
                .limit(1)
                .flatMap(group -> group.members().stream())
                .sorted()
                .toList();
    }

    /** Returns the table from which the log starts. Thread-safe. */
    public ShardTable initialTable() {
        return initialTable;
    }

    /** Returns the latest shard table on this node. Thread-safe. */
    public ShardTable table() {
        return router.table();
    }

    /** Adds a node, or removes it if the endpoint is empty. Only a forced removal accepts a node that hosts replicas. */
    public ErrorCode changeNode(int nodeId, String endpoint, boolean isForced) {
        boolean isRemoval = endpoint.isEmpty();
        if (isRemoval && !isForced && replicas.view().usesNode(nodeId)) {
            return ErrorCode.NODE_NOT_EMPTY;
        }
        if (isRemoval && isLastNode(nodeId)) {
            return ErrorCode.INVALID_CONFIGURATION;
        }
        ErrorCode code = registry.validate(nodeId, endpoint);
        if (code == ErrorCode.OK) {
            if (!isRemoval && registry.isRemoved(nodeId)) {
                replicas.onNodeRejoined(nodeId);
                registry = registry.withFeatureVersion(nodeId, FeatureVersion.UNKNOWN);
            }
            registry = registry.with(nodeId, endpoint);
            updateMetadataMembers(nodeId, !isRemoval);
            updateCommonFeatureVersion();
        }
        return code;
    }

    /** Returns the highest feature version that every member has reported to support. */
    @HotPath
    public int maxFeatureVersion() {
        return commonFeatureVersion;
    }

    private void updateCommonFeatureVersion() {
        commonFeatureVersion = table.groups().stream()
                .filter(group -> group.groupId() == HostedGroups.METADATA)
                .flatMap(group -> group.members().stream())
                .mapToInt(registry::featureVersion)
                .min()
                .orElse(FeatureVersion.UNKNOWN);
    }

    @Override
    public Layout layout() {
        return replicas().layout();
    }

    @Override
    public int desiredReplicas(int groupId) {
        GroupReplicas group = replicas().group(groupId);
        return group == null ? 0 : group.desiredVoters().size();
    }

    /** Checks the arguments of {@link #changeNode} before the request is appended to the log. Thread-safe. */
    ErrorCode validateNode(int nodeId, String endpoint) {
        boolean isValid = MemberConfig.isValid(nodeId, endpoint) && (endpoint.isEmpty() || !isInitialMember(nodeId));
        return isValid ? ErrorCode.OK : ErrorCode.INVALID_CONFIGURATION;
    }

    /** The registry does not hold the endpoints of such members, so it cannot detect a conflict with them. */
    private boolean isInitialMember(int nodeId) {
        return !registry.nodes().containsKey(nodeId) && nodes().contains(nodeId);
    }

    /** Returns why {@link #validateNode} or {@link #changeNode} has just failed on the calling thread. */
    String describeNodeRejection(int nodeId, String endpoint) {
        if (!MemberConfig.isValid(nodeId, endpoint)) {
            return ("invalid node id %s or endpoint '%.300s'; use an id between 0 and %s, "
                            + "and host:port with a port between 1 and 65535")
                    .formatted(nodeId, endpoint, MemberConfig.MAX_NODE_ID);
        }
        if (!endpoint.isEmpty()) {
            return isInitialMember(nodeId)
                    ? "cannot add node " + nodeId + " at " + endpoint
                            + ": the id belongs to an initial member; choose another id"
                    : registry.describeRejection(nodeId, endpoint);
        }
        List<Integer> groupIds = replicas.view().groups().stream()
                .filter(group -> group.references(nodeId))
                .map(GroupReplicas::groupId)
                .toList();
        if (isLastNode(nodeId)) {
            return "node " + nodeId + " is the last node and hosts groups " + groupIds
                    + "; add another node and run 'grape node drain " + nodeId + "' first";
        }
        return "node " + nodeId + " is still used by groups " + groupIds + "; run 'grape node drain " + nodeId
                + "' first, or force the removal if the node has failed permanently";
    }

    private boolean isLastNode(int nodeId) {
        return nodes().equals(List.of(nodeId));
    }

    /** Every node replicates the metadata group. The members of data groups are chosen by the placement planner. */
    private void updateMetadataMembers(int nodeId, boolean isAddition) {
        List<ShardGroup> groups = new ArrayList<>();
        for (ShardGroup group : table.groups()) {
            List<Integer> members = new ArrayList<>(group.members());
            if (group.groupId() == HostedGroups.METADATA) {
                members.removeIf(member -> member == nodeId);
                if (isAddition) {
                    members.add(nodeId);
                }
            }
            groups.add(new ShardGroup(group.groupId(), ShardGroup.NO_LEADER, members, group.nonVoterCount()));
        }
        ShardTable updated = table.withGroups(groups);
        if (!updated.groups().equals(table.groups())) {
            install(updated);
        }
    }

    /**
     * Returns the state of a new cluster that consists of one node and has no migrations.
     *
     * @param assignment the owners of the shards; if it adds groups, this state is too old to keep its placement
     * @param checkpointIndexes checkpoint index of each recovered group
     */
    public ClusterState fork(int soleNodeId, ShardTable assignment, Map<Integer, Long> checkpointIndexes) {
        ClusterState fork = assignment.groupCount() == table.groupCount()
                ? recover(save())
                : new ClusterState(new ShardRouter(assignment));
        byte[] noMigrations = new MigrationTable(MigrationGuards.ALL).encode();
        fork.migrations.decode(new UnsafeBuffer(noMigrations), 0, noMigrations.length);
        fork.rebalance.finish(fork.rebalance.currentRun().runId());
        fork.bootstrapped = true;
        fork.install(assignment);
        fork.retainOnly(soleNodeId);
        fork.restorePlacement(List.of(soleNodeId), checkpointIndexes);
        return fork;
    }

    /** Makes a node the only member of the cluster. Its endpoint then comes from its configuration. */
    void retainOnly(int soleNodeId) {
        // A recovery can lose points, so later backups must not displace those of the original cluster.
        clusterUid = 0;
        lastBackupMs = 0;
        registry = registry.without(soleNodeId);
        replicas.onNodeRejoined(soleNodeId);
        updateMetadataMembers(soleNodeId, true);
        for (int nodeId : nodes()) {
            if (nodeId != soleNodeId) {
                changeNode(nodeId, "", true);
            }
        }
    }

    /** See {@link ClusterReplicas#restore}. */
    void restorePlacement(List<Integer> voters, Map<Integer, Long> checkpointIndexes) {
        install(replicas.restore(voters, checkpointIndexes, table));
    }

    /** Installs a new shard table. Called only by the apply agent. */
    void install(ShardTable next) {
        table = next;
        router.install(next);
    }

    /** Applies a committed command, or returns false if it is unknown. */
    public boolean apply(int templateId, long index, DirectBuffer payload, int offset, int length) {
        if (templateId == BootstrapClusterDecoder.TEMPLATE_ID) {
            onBootstrap(new BootstrapClusterDecoder().wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder()));
            return true;
        }
        if (templateId == MigrationCommandDecoder.TEMPLATE_ID) {
            for (int position = offset;
                    position < offset + length;
                    position += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength()) {
                onMigration(command.wrapAndApplyHeader(payload, position, header));
                StoreEvents.migrationStep(
                        command.migrationId(), command.shard(), command.action().name(), index);
            }
            publishMigrations();
            return true;
        }
        if (templateId == PlacementCommandDecoder.TEMPLATE_ID) {
            onPlacement(placement.wrapAndApplyHeader(payload, offset, header));
            return true;
        }
        if (templateId == RegisterNodeDecoder.TEMPLATE_ID) {
            onRegister(new RegisterNodeDecoder().wrapAndApplyHeader(payload, offset, header));
            return true;
        }
        if (templateId == SetClusterUidDecoder.TEMPLATE_ID) {
            if (clusterUid == 0) {
                clusterUid = new SetClusterUidDecoder()
                        .wrapAndApplyHeader(payload, offset, header)
                        .clusterUid();
            }
            return true;
        }
        if (templateId == NodeEndpointDecoder.TEMPLATE_ID) {
            onMove(new NodeEndpointDecoder().wrapAndApplyHeader(payload, offset, header));
            return true;
        }
        if (templateId == RebalanceCommandDecoder.TEMPLATE_ID) {
            onRebalance(new RebalanceCommandDecoder().wrapAndApplyHeader(payload, offset, header));
            rebalanceHash = Arrays.hashCode(rebalance.encode());
            return true;
        }
        return false;
    }

    private void onRegister(RegisterNodeDecoder node) {
        int nodeId = node.nodeId();
        String endpoint = node.endpoint();
        String zone = node.zone();
        boolean isKnown = registry.nodes().containsKey(nodeId) || table.isMember(HostedGroups.METADATA, nodeId);
        boolean isApplicable =
                endpoint.isEmpty() ? isKnown : !isKnown && !registry.nodes().containsValue(endpoint);
        if (isApplicable && MemberConfig.isValid(nodeId, endpoint) && NodeSpec.validate(node.weight(), zone) == null) {
            // The spec comes first, so that the planner never sees the node without its zone.
            registry = registry.with(new NodeSpec(nodeId, node.weight(), zone))
                    .withFeatureVersion(nodeId, node.featureVersion());
            if (!isKnown) {
                changeNode(nodeId, endpoint, false);
            }
            updateCommonFeatureVersion();
        }
    }

    private void onMove(NodeEndpointDecoder node) {
        int nodeId = node.nodeId();
        if (table.isMember(HostedGroups.METADATA, nodeId) && node.moves() > registry.movesOf(nodeId)) {
            registry = registry.withMove(nodeId, node.endpoint(), node.moves());
        }
    }

    private void onRebalance(RebalanceCommandDecoder decoder) {
        long runId = decoder.runId();
        switch (decoder.action()) {
            case PAUSE -> rebalance.setPaused(true);
            case RESUME -> rebalance.setPaused(false);
            case RUN -> {
                List<RebalanceMove> moves = new ArrayList<>();
                for (RebalanceCommandDecoder.MovesDecoder move : decoder.moves()) {
                    moves.add(new RebalanceMove(
                            move.shard(),
                            move.source(),
                            move.destination(),
                            RebalanceState.reasonOf(move.reason()),
                            move.bytes(),
                            move.migrationId()));
                }
                rebalance.start(runId, moves);
            }
            case END -> rebalance.finish(runId);
            default -> throw new IllegalStateException("unknown action for rebalance run " + runId);
        }
    }

    /** Returns the current or most recent rebalance run. Thread-safe. */
    public RebalanceRun rebalance() {
        return rebalance.currentRun();
    }

    private void publishMigrations() {
        allMigrations = migrations.all();
        activeMigrations = migrations.active();
        migrationsHash = migrations.hash();
    }

    private void onMigration(MigrationCommandDecoder decoder) {
        int shard = decoder.shard();
        long id = decoder.migrationId();
        switch (decoder.action()) {
            case START -> {
                if (decoder.destination() != HostedGroups.METADATA) {
                    migrations.start(table, shard, decoder.source(), decoder.destination(), id);
                }
            }
            case READY -> migrations.ready(shard, id);
            case COMMIT -> install(migrations.commit(table, shard, id));
            case ABORT -> migrations.abort(shard, id);
            case FINISH -> migrations.finish(shard, id);
            default -> throw new IllegalStateException("unknown action for migration " + id + " of shard " + shard);
        }
    }

    private void onPlacement(PlacementCommandDecoder decoder) {
        ShardTable updated = replicas.apply(decoder, table, migrations.active());
        if (!updated.equals(table)) {
            install(updated);
        }
    }

    /** Returns the latest migration of every shard that has had one, ordered by shard. Thread-safe. */
    public List<MigrationTable.Entry> migrations() {
        return allMigrations;
    }

    /**
     * Returns the unfinished migrations, ordered by shard. The same list is returned until a migration changes.
     * Thread-safe.
     */
    public List<MigrationTable.Entry> activeMigrations() {
        return activeMigrations;
    }

    /** Each node derives the initial table from its own configuration, so a node whose settings differ must stop. */
    private void onBootstrap(BootstrapClusterDecoder bootstrap) {
        if (bootstrapped) {
            return;
        }
        int groups = (int) table.groups().stream()
                .filter(group -> group.groupId() != HostedGroups.METADATA)
                .count();
        if (bootstrap.shardCount() != table.shardCount()
                || bootstrap.groupCount() != groups
                || bootstrap.hashVersion() != ShardHash.VERSION) {
            throw wrongSettings(
                    "the cluster was bootstrapped with " + bootstrap.shardCount() + " shards, " + bootstrap.groupCount()
                            + " groups and hash version " + bootstrap.hashVersion()
                            + ", but this node was started with " + table.shardCount() + ", " + groups + " and "
                            + ShardHash.VERSION + ": set cluster.shards, and cluster.groups or cluster.initial-groups,"
                            + " to the cluster's values");
        }
        if (bootstrap.ownersHash() != initialTable.ownersHash()) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the cluster's initial shard table has the hash " + bootstrap.ownersHash()
                            + ", but this node computed " + initialTable.ownersHash()
                            + ": use a release that matches the cluster",
                    null);
        }
        initialGroups = groups;
        bootstrapped = true;
    }

    /** Serializes the state deterministically. */
    public byte[] save() {
        ShardTable saved = table;
        ByteCursor out = new ByteCursor()
                .putInt(VERSION)
                .putShort(bootstrapped ? 1 : 0)
                .putShort(initialGroups)
                .putLong(saved.epoch())
                .putInt(saved.shardCount())
                .putLong(clusterUid)
                .putLong(lastBackupMs);
        registry.encode(out);
        out.putInt(saved.groups().size());
        for (ShardGroup group : saved.groups()) {
            out.putInt(group.groupId()).putShort(group.members().size()).putShort(group.nonVoterCount());
            group.members().forEach(out::putInt);
        }
        for (int shard = 0; shard < saved.shardCount(); shard++) {
            out.putShort(saved.groupOf(shard));
        }
        for (int shard = 0; shard < saved.shardCount(); shard++) {
            out.putLong(saved.shardEpoch(shard));
        }
        return out.putBytes(rebalance.encode())
                .putRawBytes(replicas.encode())
                .putRawBytes(migrations.encode())
                .toArray();
    }

    private static ShardTable readTable(ByteBuffer in, long epoch, int shardCount) {
        int groupCount = in.getInt();
        List<ShardGroup> groups = new ArrayList<>();
        for (int i = 0; i < groupCount; i++) {
            int groupId = in.getInt();
            int members = Short.toUnsignedInt(in.getShort());
            int nonVoters = in.getShort();
            List<Integer> nodes = new ArrayList<>();
            for (int j = 0; j < members; j++) {
                nodes.add(in.getInt());
            }
            groups.add(new ShardGroup(groupId, ShardGroup.NO_LEADER, nodes, nonVoters));
        }
        short[] owners = new short[shardCount];
        long[] epochs = new long[shardCount];
        for (int shard = 0; shard < shardCount; shard++) {
            owners[shard] = in.getShort();
        }
        for (int shard = 0; shard < shardCount; shard++) {
            epochs[shard] = in.getLong();
        }
        return new ShardTable(epoch, owners, epochs, groups);
    }

    /**
     * Decodes the output of {@link #save} for a recovery or an inspection. The recovered groups never start from an empty log, so the
     * nodes of the new cluster need not know the initial number of groups.
     */
    public static ClusterState recover(byte[] saved) {
        ClusterState cluster = new ClusterState(new ShardRouter(decodeShardTable(saved)));
        cluster.load(ByteBuffer.wrap(saved.clone())
                .putShort(INITIAL_GROUPS_OFFSET, (short) 0)
                .array());
        return cluster;
    }

    /** Extracts the shard table from state produced by {@link #save}. */
    public static ShardTable decodeShardTable(byte[] state) {
        ByteBuffer in = ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN);
        in.position(2 * Integer.BYTES);
        long epoch = in.getLong();
        int shardCount = in.getInt();
        in.position(in.position() + 2 * Long.BYTES);
        NodeRegistry.decode(in);
        return readTable(in, epoch, shardCount);
    }

    /** Replaces the state with the output of {@link #save}. */
    public void load(byte[] state) {
        ByteBuffer in = ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN);
        int version = in.getInt();
        if (version != VERSION) {
            throw new IllegalArgumentException(
                    "unsupported cluster state version " + version + ", expected " + VERSION);
        }
        boolean wasBootstrapped = in.getShort() == 1;
        int savedInitialGroups = in.getShort();
        long epoch = in.getLong();
        int shardCount = in.getInt();
        checkInitialTable(shardCount, savedInitialGroups);
        initialGroups = savedInitialGroups;
        clusterUid = in.getLong();
        lastBackupMs = in.getLong();
        NodeRegistry savedRegistry = NodeRegistry.decode(in);
        install(readTable(in, epoch, shardCount));
        int rebalanceLength = in.getInt();
        rebalance.decode(new UnsafeBuffer(state), in.position(), rebalanceLength);
        rebalanceHash = Arrays.hashCode(rebalance.encode());
        in.position(in.position() + rebalanceLength);
        replicas.decode(in);
        migrations.decode(new UnsafeBuffer(state), in.position(), in.remaining());
        publishMigrations();
        registry = savedRegistry;
        updateCommonFeatureVersion();
        bootstrapped = wasBootstrapped;
    }

    /**
     * A node that starts from a snapshot never applies the bootstrap entry, but may still replay a data group's log
     * from the initial table.
     */
    private void checkInitialTable(int shardCount, int groups) {
        int configuredGroups = initialTable.groupCount() - 1;
        if (groups != 0 && groups != configuredGroups) {
            throw wrongSettings(
                    "the cluster was bootstrapped with " + groups + " groups, but this node was started with "
                            + configuredGroups
                            + ": correct cluster.groups or cluster.initial-groups, then join with an empty directory");
        }
        if (shardCount != table.shardCount()) {
            throw wrongSettings(
                    "the cluster was bootstrapped with " + shardCount + " shards, but this node was started with "
                            + table.shardCount()
                            + ": correct cluster.shards, then join or restore into an empty directory");
        }
    }

    private static FaultException wrongSettings(String message) {
        return new FaultException(FaultException.Severity.FAIL_NODE, ErrorCode.INVALID_CONFIGURATION, message, null);
    }

    /** Returns a hash of the state. */
    public long hash() {
        return ((table.hashCode() * 31L + migrationsHash) * 31 + rebalanceHash) * 31
                + (bootstrapped ? 1 : 0)
                + clusterUid
                + lastBackupMs
                + registry.stateHash() * 0x9E37_79B9L
                + replicas.hash() * 0x85EB_CA6BL;
    }
}
