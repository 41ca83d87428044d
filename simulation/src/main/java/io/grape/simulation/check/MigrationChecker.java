package io.grape.simulation.check;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.ShardOwnershipState;
import io.grape.shards.migration.group.ShardViews;
import io.grape.simulation.move.LoggedMigrationCommand;
import io.grape.simulation.move.MigrationStage;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.state.StateMachine;
import io.grape.vectors.PointReader;
import io.grape.vectors.model.Row;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks the invariants of shard migration at every applied index:
 *
 * <ul>
 *   <li>At most one group accepts writes for a shard, and no other group serves reads of it meanwhile.
 *   <li>The new owner has exactly the rows that the source sealed, except those of collections that were removed since.
 *   <li>A group has rows only of the shards that it owns or hides, and none of a shard whose import begins.
 *   <li>A committed migration is never aborted, or vice versa.
 *   <li>At the end of a run, each shard is served by the group in the shard table and has no state elsewhere.
 * </ul>
 *
 * <p>Also maps log indexes to shard epochs, so that a point's versions and read positions are totally ordered across
 * groups.
 */
final class MigrationChecker {
    private static final long PRIME = 0x100_0000_01B3L;

    private record MigrationKey(int shard, long migrationId) {}

    private record ColumnKey(int collectionId, int columnId) {}

    private record GroupShard(int groupId, int shard) {}

    /** The number of rows that a collection has in a shard, and an order-independent hash of them. */
    private record Content(long rows, long hash) {}

    /** The content and columns of a shard when it was sealed, and the position of the seal in the log and in version order. */
    private record SealedShard(
            Map<Integer, Content> content, int groupId, long index, Set<ColumnKey> columns, long position) {}

    /** A group's epoch for a shard from some log index onward, and the fixed read position if writes are frozen. */
    private record OwnershipPeriod(long epoch, long frozenAt) {
        private static final long WRITABLE = -1;

        long position(long index) {
            return frozenAt == WRITABLE ? OwnedShards.versionOf(epoch, index) : frozenAt;
        }
    }

    private final ShardTable initialTable;
    private final int shardBits;
    private final long[] lastCheckedIndexes;
    private final long[][] epochs;
    private final Map<Integer, Set<Integer>> writeGroups = new HashMap<>();
    private final Map<Integer, Set<Integer>> readGroups = new HashMap<>();
    private final Map<GroupShard, TreeMap<Long, OwnershipPeriod>> ownershipHistory = new HashMap<>();
    private final Map<GroupShard, TreeMap<Long, Boolean>> readableHistory = new HashMap<>();
    private final Map<MigrationKey, SealedShard> sealed = new HashMap<>();
    private final Map<MigrationKey, MigrationRecord.State> closed = new HashMap<>();
    private final Set<MigrationKey> droppedAfterSeal = new HashSet<>();
    private long commits;
    private long aborts;

    /**
     * Creates a checker.
     *
     * @param groups number of groups, including the metadata group
     * @param initialTable shard table at bootstrap
     */
    MigrationChecker(int groups, ShardTable initialTable) {
        this.initialTable = initialTable;
        this.shardBits = Integer.numberOfTrailingZeros(initialTable.shardCount());
        this.lastCheckedIndexes = new long[groups];
        this.epochs = new long[groups][];
        long[] initialEpochs = new long[initialTable.shardCount()];
        Arrays.fill(initialEpochs, ShardTable.FIRST_EPOCH);
        Arrays.fill(epochs, initialEpochs);
    }

    long commits() {
        return commits;
    }

    long aborts() {
        return aborts;
    }

    /** Checks the commands of an applied entry. Only the first replica to reach each index is checked. */
    void onApplied(int groupId, long index, List<LoggedMigrationCommand> commands, StateMachine state) {
        if (index <= lastCheckedIndexes[groupId]) {
            return;
        }
        lastCheckedIndexes[groupId] = index;
        for (LoggedMigrationCommand command : commands) {
            if (groupId == HostedGroups.METADATA) {
                checkMetadataCommand(command, ((MetadataStateMachine) state).cluster());
            } else {
                checkShardCommand(groupId, index, command, state);
            }
        }
    }

    private void checkMetadataCommand(LoggedMigrationCommand command, ClusterState cluster) {
        for (MigrationTable.Entry entry : cluster.migrations()) {
            MigrationRecord migration = entry.migration();
            if (entry.shard() == command.shard() && migration.isClosed()) {
                MigrationKey key = new MigrationKey(entry.shard(), migration.migrationId());
                MigrationRecord.State previousState = closed.putIfAbsent(key, migration.state());
                if (previousState == null) {
                    commits += migration.state() == MigrationRecord.State.COMMITTED ? 1 : 0;
                    aborts += migration.state() == MigrationRecord.State.ABORTED ? 1 : 0;
                } else if (previousState != migration.state()) {
                    throw violation(command, "changed from " + previousState + " to " + migration.state());
                }
            }
        }
    }

    private void checkShardCommand(int groupId, long index, LoggedMigrationCommand command, StateMachine state) {
        OwnedShards shards = ((DataStateMachine) state).shards();
        int shard = command.shard();
        MigrationKey key = new MigrationKey(shard, command.migrationId());
        ShardOwnershipState ownership = shards.views(shard).source().ownership();
        Set<Integer> writers = writeGroups.computeIfAbsent(shard, s -> new TreeSet<>(Set.of(initialTable.groupOf(s))));
        Set<Integer> readers = readGroups.computeIfAbsent(shard, s -> new TreeSet<>(Set.of(initialTable.groupOf(s))));
        updateSet(writers, groupId, ownership.acceptsWrites());
        updateSet(readers, groupId, ownership.owner());
        readableHistory
                .computeIfAbsent(new GroupShard(groupId, shard), _ -> new TreeMap<>())
                .put(index, ownership.owner());
        if (writers.size() > 1 || (!writers.isEmpty() && !writers.equals(readers))) {
            throw new Violation(
                    Violation.Invariant.ONE_OWNER,
                    "shard " + shard + " is writable in groups " + writers + " and readable in groups " + readers
                            + " after entry " + index + " of group " + groupId + ", " + command);
        }
        if (shards.views(shard).destination().verification() == DestinationView.Verification.DIFFERENT
                && (ownership.owner() || !droppedAfterSeal.contains(key))) {
            throw violation(command, "has a copy that was reported complete but differs from the sealed source");
        }
        checkHiddenRows(command, shards, state);
        if (epochs[groupId][shard] != shards.shardEpoch(shard)) {
            epochs[groupId] = epochs[groupId].clone();
            epochs[groupId][shard] = shards.shardEpoch(shard);
        }
        long epoch = epochs[groupId][shard];
        TreeMap<Long, OwnershipPeriod> periods =
                ownershipHistory.computeIfAbsent(new GroupShard(groupId, shard), _ -> new TreeMap<>());
        if (ownership.acceptsWrites()) {
            periods.put(index, new OwnershipPeriod(epoch, OwnershipPeriod.WRITABLE));
        }
        if (ownership.sealedFor() == command.migrationId() && ownership.sealedIndex() == index) {
            long position = OwnedShards.versionOf(epoch, index);
            sealed.put(key, new SealedShard(content(shard, state), groupId, index, columns(state), position));
            periods.put(index, new OwnershipPeriod(epoch, position));
        }
        boolean isOwned =
                ownership.sealedFor() == command.migrationId() && ownership.closedThrough() == command.migrationId();
        if (isOwned && command.step() == MigrationStage.OWN) {
            SealedShard source = sealed.get(key);
            Map<Integer, Content> destinationContent = content(shard, state);
            if (source == null || !destinationContent.equals(withoutRemoved(source.content(), state))) {
                throw violation(command, "sealed " + source + ", but the new owner has " + destinationContent);
            }
            periods.put(index, new OwnershipPeriod(epoch, source.position()));
        }
    }

    private void checkHiddenRows(LoggedMigrationCommand command, OwnedShards shards, StateMachine state) {
        int shard = command.shard();
        boolean isHidden = shards.readableShards().hidden().get(shard);
        if (isHidden && shards.owns(shard)) {
            throw violation(command, "is hidden by its owner");
        }
        ShardViews views = shards.views(shard);
        boolean awaitsFirstChunk =
                views.destination().ownership().staging() != 0 && views.cursor().attempt() == 0;
        if (!shards.owns(shard)
                && (!isHidden || awaitsFirstChunk)
                && !content(shard, state).isEmpty()) {
            throw violation(command, "has rows left in a group that does not own it");
        }
    }

    /**
     * Records the migrations whose source has dropped a column since the seal. Their final round cannot read it, so the
     * copy may differ, and must then not be owned.
     */
    void recordDroppedColumns(int groupId, long index, StateMachine state) {
        sealed.forEach((key, source) -> {
            if (source.groupId() == groupId
                    && index > source.index()
                    && !columns(state).containsAll(source.columns())) {
                droppedAfterSeal.add(key);
            }
        });
    }

    private static Set<ColumnKey> columns(StateMachine state) {
        return state.stores().collections().allIncludingDropped().stream()
                .flatMap(collection ->
                        collection.columns().stream().map(column -> new ColumnKey(collection.id(), column.id())))
                .collect(Collectors.toSet());
    }

    private static void updateSet(Set<Integer> groups, int groupId, boolean isMember) {
        if (isMember) {
            groups.add(groupId);
        } else {
            groups.remove(groupId);
        }
    }

    private static Violation violation(LoggedMigrationCommand command, String detail) {
        return new Violation(
                Violation.Invariant.MIGRATION_SAFETY,
                "migration " + command.migrationId() + " of shard " + command.shard() + " " + detail);
    }

    /** A collection that the group does not know yet has not been removed, so its rows remain in the result. */
    private static Map<Integer, Content> withoutRemoved(Map<Integer, Content> content, StateMachine state) {
        Catalog<?> catalog = state.catalog();
        Map<Integer, Content> remaining = new TreeMap<>(content);
        remaining
                .keySet()
                .removeIf(id -> catalog.byIdIncludingDropped(id) == null
                        && (id & ~ShardHash.BY_KEY_FLAG) < catalog.nextCollectionId());
        return remaining;
    }

    /** Returns the content by collection id, for the collections that have rows in the shard. */
    private Map<Integer, Content> content(int shard, StateMachine state) {
        Map<Integer, Content> content = new TreeMap<>();
        for (Collection collection : state.stores().collections().allIncludingDropped()) {
            long rows = 0;
            long hash = 0;
            try (PointReader reader = collection.store().newReader()) {
                for (PointReader.IterationResult visit = reader.next(1, (_, _) -> true);
                        visit != PointReader.IterationResult.END;
                        visit = reader.next(1, (_, _) -> true)) {
                    if (visit == PointReader.IterationResult.POINT
                            && shardOf(
                                            collection.id(),
                                            reader.row().idHigh(),
                                            reader.row().idLow())
                                    == shard) {
                        rows++;
                        hash += hash(collection, reader);
                    }
                }
            }
            if (rows > 0) {
                content.put(collection.id(), new Content(rows, hash));
            }
        }
        return content;
    }

    private int shardOf(int collectionId, long idHigh, long idLow) {
        return ShardHash.shardOf(ShardHash.hash(collectionId, idHigh, idLow), shardBits);
    }

    private static long hash(Collection collection, PointReader reader) {
        // The two groups learn of a dropped vector at different times, so only the default vector is compared.
        Row row = reader.row();
        Row compared = new Row()
                .reset(row.idHigh(), row.idLow(), row.version())
                .copyValue(row, Row.PAYLOAD)
                .copyValue(row, collection.columns().getFirst().id());
        long hash = (collection.id() + compared.digest()) * PRIME;
        return hash ^ hash >>> 29;
    }

    /** Returns the group's shard epochs at the highest index that any replica has applied. */
    long[] epochsOf(int groupId) {
        return epochs[groupId];
    }

    /** Returns whether a group's reads at a log index cover the point's shard. */
    boolean serves(int groupId, int collectionId, long key, long index) {
        int shard = shardOf(collectionId, 0, key);
        TreeMap<Long, Boolean> changes = readableHistory.get(new GroupShard(groupId, shard));
        Map.Entry<Long, Boolean> last = changes == null ? null : changes.floorEntry(index);
        return last == null ? initialTable.groupOf(shard) == groupId : last.getValue();
    }

    /** Returns the version that the entry at {@code index} assigns to a point. */
    long versionOf(long[] shardEpochs, int collectionId, long key, long index) {
        return OwnedShards.versionOf(shardEpochs[shardOf(collectionId, 0, key)], index);
    }

    /**
     * Maps a group's log index to a position in the point's version order; 0 if the group had not yet owned the
     * shard.
     */
    long position(int groupId, int collectionId, long key, long index) {
        int shard = shardOf(collectionId, 0, key);
        TreeMap<Long, OwnershipPeriod> periods = ownershipHistory.get(new GroupShard(groupId, shard));
        Map.Entry<Long, OwnershipPeriod> last = periods == null ? null : periods.floorEntry(index);
        if (last != null) {
            return last.getValue().position(index);
        }
        return initialTable.groupOf(shard) == groupId ? index : 0;
    }

    /**
     * Checks that a fully caught-up replica owns exactly the shards in the table and has no leftover migration state.
     */
    void checkFinalState(int nodeId, int groupId, ShardTable table, StateMachine state) {
        OwnedShards shards = ((DataStateMachine) state).shards();
        for (int shard = 0; shard < table.shardCount(); shard++) {
            ShardOwnershipState ownership = shards.views(shard).source().ownership();
            boolean isOwner = table.groupOf(shard) == groupId;
            boolean isSettled = ownership.exporting() == 0
                    && ownership.sealedFor() == 0
                    && shards.views(shard).destination().ownership().staging() == 0
                    && !shards.views(shard).source().isPurgePending()
                    && !shards.readableShards().hidden().get(shard);
            if (ownership.acceptsWrites() != isOwner || !isSettled) {
                throw new Violation(
                        Violation.Invariant.MIGRATION_SAFETY,
                        "all migrations have finished and shard " + shard + " is assigned to group "
                                + table.groupOf(shard) + ", but node " + nodeId + " has unexpected state in group "
                                + groupId + ": " + shards.views(shard));
            }
        }
        for (Collection collection : state.stores().collections().allIncludingDropped()) {
            checkRows(nodeId, groupId, table, collection);
        }
    }

    private void checkRows(int nodeId, int groupId, ShardTable table, Collection collection) {
        try (PointReader reader = collection.store().newReader()) {
            for (PointReader.IterationResult visit = reader.next(1, (_, _) -> true);
                    visit != PointReader.IterationResult.END;
                    visit = reader.next(1, (_, _) -> true)) {
                int shard = shardOf(
                        collection.id(), reader.row().idHigh(), reader.row().idLow());
                if (visit == PointReader.IterationResult.POINT && table.groupOf(shard) != groupId) {
                    throw new Violation(
                            Violation.Invariant.MIGRATION_SAFETY,
                            "node " + nodeId + " has a row of shard " + shard + " in group " + groupId
                                    + ", but the shard is owned by group " + table.groupOf(shard));
                }
            }
        }
    }
}
