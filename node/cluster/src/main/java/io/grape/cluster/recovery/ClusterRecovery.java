package io.grape.cluster.recovery;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.common.FaultException;
import io.grape.common.PrivateFiles;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.StateCapture;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.durability.recovery.ClusterIdentity;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.platform.file.DurableFile;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.SalvagedLog;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.state.StateCodec;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Creates the data directory of a new single-node cluster from that of a stopped node, which may be damaged.
 *
 * <p>The groups are rebuilt independently, so they may end at different times. They are then given the newest catalog
 * that any of them has, each shard is assigned to a group that holds it, and migrations are abandoned.
 */
public final class ClusterRecovery {
    /** Name of the file in the new directory that lists what could not be saved. */
    public static final String REPORT_FILE = "recovery-report.txt";

    private final RecoverySource source;
    private final Path target;
    private final int nodeId;
    private final RecoveryReport report;
    private final List<GroupRecovery> groups = new ArrayList<>();

    /**
     * The identity of the old node.
     *
     * @param nodeId its id
     * @param shards number of shards
     * @param initialGroups number of data groups with which the cluster was created
     */
    public record Origin(int nodeId, int shards, int initialGroups) {}

    /**
     * What could not be saved. {@link #REPORT_FILE} lists the points.
     *
     * @param lostPoints number of known points that were left out
     * @param uncertainPoints number of points that may be stale, or wrongly present or absent
     * @param problems descriptions of the first lost points, and of every loss whose points are unknown
     */
    public record Losses(long lostPoints, long uncertainPoints, List<String> problems) {
        /** Returns whether the new directory has everything that the old node had. */
        public boolean isEmpty() {
            return uncertainPoints == 0 && problems.isEmpty();
        }
    }

    /**
     * The outcome of a recovery.
     *
     * @param checkpoints the new checkpoints, by ascending group id
     * @param shards number of shards, with which the new node must be configured
     * @param hadPeers whether the old cluster had other nodes, which may have had later writes
     * @param losses what could not be saved
     */
    public record Result(List<StoredCheckpoints.Summary> checkpoints, int shards, boolean hadPeers, Losses losses) {}

    private ClusterRecovery(RecoverySource source, Path target, int nodeId, RecoveryReport report) {
        this.source = source;
        this.target = target;
        this.nodeId = nodeId;
        this.report = report;
    }

    /**
     * Runs a recovery. If it fails, no node can start on the target. Thread-safe.
     *
     * @param from the old directory; not modified
     * @param origin its identity, if that is intact
     * @param to the new directory; must be empty or absent
     * @param nodeId id of the only member of the new cluster
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if a directory is unsuitable, or {@code IO_FAILURE}
     */
    public static Result recover(Path from, Optional<Origin> origin, Path to, int nodeId) {
        try (var source = new RecoverySource(from, origin.isPresent())) {
            StoredCheckpoints.requireFinished(from);
            require(origin.isPresent() || !source.groupIds().isEmpty(), from + " is not the data directory of a node");
            require(
                    RecoverySource.children(to, "(?!lost\\+found$).*").isEmpty(),
                    to + " is not empty; specify a new or empty directory");
            require(
                    !to.toFile().getCanonicalFile().toPath().startsWith(from.toRealPath()),
                    to + " is inside " + from + "; specify a directory outside it");
            DurableFile.createDirectories(to);
            PrivateFiles.restrict(to, LoggerFactory.getLogger(ClusterRecovery.class)::warn);
            DurableFile.replace(to, StoredCheckpoints.UNFINISHED_MARKER, ByteBuffer.allocate(0));
            Result result;
            try (var report = new RecoveryReport(Files.newBufferedWriter(to.resolve(REPORT_FILE)))) {
                var recovery = new ClusterRecovery(source, to, nodeId, report);
                try {
                    result = recovery.run(origin);
                } finally {
                    CloseHelper.closeAll(recovery.groups);
                }
            }
            DurableFile.sync(to.resolve(REPORT_FILE));
            Files.delete(to.resolve(StoredCheckpoints.UNFINISHED_MARKER));
            DurableFile.syncDirectory(to);
            return result;
        } catch (IOException | UncheckedIOException | VectorsException ex) {
            throw new FaultException(
                    FaultException.Severity.RETRY,
                    ErrorCode.IO_FAILURE,
                    "cannot recover " + from + " to " + to + ": " + ex
                            + ". Check permissions and free space, and retry with an empty target",
                    ex);
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, message);
        }
    }

    private Result run(Optional<Origin> origin) throws IOException {
        GroupHistory history = source.history(HostedGroups.METADATA);
        CheckpointManifest checkpoint = history.checkpoint();
        ShardTable initialTable = origin.map(
                        old -> InitialShardTable.of(old.shards(), old.initialGroups(), List.of(old.nodeId())))
                .orElseGet(() -> guessInitialTable(checkpoint));
        ClusterState cluster = checkpoint == null
                ? new ClusterState(new ShardRouter(initialTable))
                : ClusterState.recover(StateCodec.commands(checkpoint.state()));
        StateMachine metadata = replayMetadata(history, cluster);
        boolean hadPeers = cluster.nodes().size() > 1;
        recoverDataGroups(metadata, cluster.table(), initialTable, origin.isPresent());

        ShardTable table = assignShards(cluster.table());
        // Later catalog changes take their revisions from the log index.
        long metadataIndex = Math.max(1, Math.max(history.lastIndex(), metadata.catalogRevision()));
        Map<Integer, Long> indexes = new TreeMap<>(Map.of(HostedGroups.METADATA, metadataIndex));
        List<StoredCheckpoints.Summary> written = new ArrayList<>();
        for (GroupRecovery group : List.copyOf(groups)) {
            group.machine().setCatalog(metadata.catalog().changesSince(-1));
            group.finish(table);
            int groupId = group.groupId();
            if (table.groups().stream().anyMatch(listed -> listed.groupId() == groupId)) {
                byte[] owned = new OwnedShards(groupId, table).save();
                written.add(write(groupId, group.lastIndex(), group.lastTerm(), group.machine(), owned));
                indexes.put(groupId, group.lastIndex());
            } else {
                // A parked group owns no points, and a node does not start with stores that have no checkpoint.
                groups.remove(group);
                group.close();
                IoUtil.delete(
                        StoredCheckpoints.directories(target, groupId)
                                .collections()
                                .toFile(),
                        false);
            }
        }
        byte[] clusterState = cluster.fork(nodeId, table, indexes).save();
        written.addFirst(write(HostedGroups.METADATA, metadataIndex, history.lastTerm(), metadata, clusterState));
        new ClusterIdentity(
                        new SecureRandom().nextLong(1, Long.MAX_VALUE), List.of(nodeId), List.copyOf(indexes.keySet()))
                .write(target);
        return new Result(List.copyOf(written), table.shardCount(), hadPeers, report.losses());
    }

    private ShardTable guessInitialTable(@Nullable CheckpointManifest metadata) {
        return metadata == null
                ? InitialShardTable.of(
                        ShardTable.DEFAULT_SHARD_COUNT,
                        Math.max(1, source.groupIds().size() - 1),
                        List.of(nodeId))
                : ClusterState.decodeShardTable(StateCodec.commands(metadata.state()));
    }

    /** Stops at the first lost entry, after which new collections would get the wrong ids. */
    private static StateMachine replayMetadata(GroupHistory history, ClusterState cluster) {
        var replay = new Replay<>(replies -> new MetadataStateMachine(cluster, replies, StateLimits.INITIAL));
        CheckpointManifest checkpoint = history.checkpoint();
        if (checkpoint != null) {
            byte[] state = StateCodec.withCommands(checkpoint.state(), cluster.save());
            replay.machine().load(checkpoint.index(), state, Map.of());
        }
        for (long index = history.checkpointIndex() + 1; ; index++) {
            SalvagedLog.Entry entry = history.entry(index);
            if (entry == null) {
                return replay.machine();
            }
            replay.apply(index, entry);
        }
    }

    /** Also advances the catalog. Every data group has every acknowledged change, so lost metadata loses none. */
    private void recoverDataGroups(
            StateMachine metadata, ShardTable table, ShardTable initialTable, boolean isInitialTableKnown)
            throws IOException {
        Set<Integer> groupIds = new TreeSet<>(source.groupIds());
        table.groups().forEach(group -> groupIds.add(group.groupId()));
        groupIds.remove(HostedGroups.METADATA);
        List<GroupRecovery> incomplete = new ArrayList<>();
        for (int groupId : groupIds) {
            GroupHistory history = source.history(groupId);
            boolean ownsShards =
                    IntStream.range(0, table.shardCount()).anyMatch(shard -> table.groupOf(shard) == groupId);
            Path stores = StoredCheckpoints.directories(target, groupId).collections();
            DurableFile.createDirectories(stores);
            var group = new GroupRecovery(history, stores, initialTable, report);
            groups.add(group);
            if (group.replay(isInitialTableKnown)) {
                metadata.setCatalog(group.machine().catalog().changesSince(-1));
            } else if (ownsShards || !history.storeDirectories("\\d+").isEmpty()) {
                advanceCatalog(metadata, history);
                incomplete.add(group);
            } else {
                groups.remove(group);
            }
        }
        incomplete.forEach(group -> group.approximate(metadata, table));
    }

    private static void advanceCatalog(StateMachine metadata, GroupHistory history) {
        CheckpointManifest checkpoint = history.checkpoint();
        if (checkpoint != null) {
            metadata.setCatalog(StateCodec.catalog(checkpoint.state()));
        }
        for (long index : history.indexesAfter(history.checkpointIndex())) {
            SalvagedLog.Entry entry = Objects.requireNonNull(history.entry(index));
            if (entry.type() == EntryType.COMMAND.value()
                    && new MessageHeaderDecoder().wrap(entry.payload(), 0).templateId()
                            == SetCatalogDecoder.TEMPLATE_ID) {
                CatalogEntry change = CatalogEntry.decode(entry.payload(), 0);
                List<Integer> known = change.unchanged().stream()
                        .filter(id -> metadata.catalog().byIdIncludingDropped(id) != null)
                        .toList();
                metadata.setCatalog(
                        new CatalogEntry(change.revision(), change.nextCollectionId(), change.changed(), known));
            }
        }
    }

    /** During a migration, two groups may hold a shard. The destination then has the higher epoch. */
    private ShardTable assignShards(ShardTable old) {
        short[] owners = new short[old.shardCount()];
        long[] epochs = new long[old.shardCount()];
        Map<Integer, ShardGroup> listed = new TreeMap<>();
        old.groups().forEach(group -> listed.put(group.groupId(), group));
        IntStream.range(0, old.shardCount()).forEach(shard -> {
            Optional<GroupRecovery> holder = groups.stream()
                    .filter(group -> group.shards().owns(shard))
                    .max(Comparator.comparing(GroupRecovery::isExact)
                            .thenComparingLong(group -> group.shards().shardEpoch(shard)));
            if (holder.isEmpty()) {
                report.problem("the points of shard " + shard
                        + " are lost: it was migrating, and no replica on this node holds it");
            }
            int owner = holder.map(GroupRecovery::groupId).orElse(old.groupOf(shard));
            owners[shard] = (short) owner;
            epochs[shard] = Math.max(
                    old.shardEpoch(shard),
                    holder.map(group -> group.shards().shardEpoch(shard)).orElse(0L));
            listed.putIfAbsent(owner, new ShardGroup(owner, ShardGroup.NO_LEADER, List.of(nodeId)));
        });
        long epoch = Math.max(old.epoch(), Arrays.stream(epochs).max().orElseThrow()) + 1;
        return new ShardTable(epoch, owners, epochs, listed.values());
    }

    private StoredCheckpoints.Summary write(int groupId, long index, long term, StateMachine machine, byte[] commands) {
        DirectBuffer encoded = ConfigurationCodec.encode(Membership.ofVoters(List.of(nodeId)));
        byte[] membership = new byte[encoded.capacity()];
        encoded.getBytes(0, membership);
        List<StoreSection> stores = new ArrayList<>();
        for (Collection collection : machine.stores().collections().allIncludingDropped()) {
            MappedStore store = MappedStore.of(collection.store());
            stores.add(new StoreSection(collection.id(), 0, store.points().captureManifest(index), new int[0][]));
        }
        return StoredCheckpoints.write(
                target, new StateCapture(groupId, index, term, membership, machine.saveForRecovery(commands), stores));
    }
}
