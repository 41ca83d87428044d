package io.grape.cluster.recovery;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.model.schema.VectorColumn;
import io.grape.raft.journal.SalvagedLog;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.SpillStores;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.segment.ManifestInference;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import io.grape.vectors.segment.StoreSalvage;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds one data group in the new directory. If its log is complete, it is {@linkplain #replay replayed} as at startup.
 * Otherwise its latest state is {@linkplain #approximate approximated}. Not thread-safe.
 */
final class GroupRecovery implements AutoCloseable {
    private final GroupHistory history;
    private final Path directory;
    private final ShardTable initialTable;
    private final RecoveryReport report;
    private final OwnedShards shards;
    private final Replay<DataStateMachine> replay;
    private final Map<Integer, RecoveredStore> stores = new HashMap<>();
    private final RequestView request = new RequestView();
    private long lastIndex;
    private boolean isExact = true;

    /**
     * @param directory parent of the new stores
     * @param initialTable the table from which the log starts
     */
    GroupRecovery(GroupHistory history, Path directory, ShardTable initialTable, RecoveryReport report) {
        this.history = history;
        this.directory = directory;
        this.initialTable = initialTable;
        this.report = report;
        this.shards = new OwnedShards(history.groupId(), initialTable);
        this.replay = new Replay<>(replies -> new DataStateMachine(
                (id, columns) -> createStore(id, columns, null), replies, StateLimits.INITIAL, shards));
        this.lastIndex = Math.max(1, history.lastIndex());
    }

    int groupId() {
        return history.groupId();
    }

    DataStateMachine machine() {
        return replay.machine();
    }

    OwnedShards shards() {
        return shards;
    }

    boolean isExact() {
        return isExact;
    }

    /** Returns an index that no point version exceeds. */
    long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return history.lastTerm();
    }

    /**
     * Restores the checkpoint and applies the entries after it. A log that reaches back to its first entry replaces a
     * damaged checkpoint.
     *
     * @return false, without any effect, if entries are missing
     */
    boolean replay(boolean isInitialTableKnown) {
        CheckpointManifest checkpoint = history.checkpoint();
        Map<Integer, StoreImage> images = history.checkpointedStores();
        long start = 0;
        boolean usesWholeLog = isInitialTableKnown
                && history.isCompleteAfter(0)
                && (checkpoint == null || images.values().stream().anyMatch(image -> countLosses(image) > 0));
        if (!usesWholeLog) {
            // Migration commands cannot be applied if the spilled changes of an export are damaged.
            boolean isSpillDamaged = images.entrySet().stream()
                    .anyMatch(store -> SpillStores.isSpill(store.getKey()) && countLosses(store.getValue()) > 0);
            if (checkpoint == null || isSpillDamaged || !history.isCompleteAfter(checkpoint.index())) {
                return false;
            }
            start = checkpoint.index();
            machine().load(start, checkpoint.state(), id -> {
                StoreImage image = Objects.requireNonNull(images.get(id));
                return createStore(
                        id,
                        image.manifest().columns().stream()
                                .map(StoreManifest.ColumnState::column)
                                .toList(),
                        image);
            });
            rewriteDamagedPoints();
        }
        for (long index : history.indexesAfter(start)) {
            SalvagedLog.Entry entry = Objects.requireNonNull(history.entry(index));
            ErrorCode outcome = replay.apply(index, entry);
            RecoveredStore store = isWrite(entry) ? stores.get(request.collectionId()) : null;
            if (store != null) {
                store.onReplayed(request.operation(), outcome);
            }
        }
        return true;
    }

    /** Applies the covered entries that last wrote damaged points to empty stores, and takes those points from there. */
    private void rewriteDamagedPoints() {
        long[] indexes = stores.values().stream()
                .flatMapToLong(RecoveredStore::damagedVersions)
                .map(OwnedShards::indexOf)
                .filter(index -> history.entry(index) != null)
                .distinct()
                .sorted()
                .toArray();
        if (indexes.length == 0) {
            return;
        }
        Path scratchDirectory = directory.resolve("scratch");
        try (var scratch = new GroupRecovery(history, scratchDirectory, initialTable, report)) {
            scratch.machine()
                    .load(
                            0,
                            machine().saveForRecovery(shards.save()),
                            id -> scratch.createStore(id, store(id).points().columns(), null));
            scratch.stores.forEach((id, empty) -> store(id).copyKeyRecordsTo(empty.points()));
            for (long index : indexes) {
                SalvagedLog.Entry entry = Objects.requireNonNull(history.entry(index));
                if (isWrite(entry) && stores.containsKey(request.collectionId())) {
                    PointStore written = scratch.store(request.collectionId()).points();
                    int firstRow = (int) written.rowCount();
                    scratch.replay.apply(index, entry);
                    store(request.collectionId()).takeDamagedPoints(written, firstRow, request.operation());
                }
            }
        }
        IoUtil.delete(scratchDirectory.toFile(), false);
    }

    private RecoveredStore store(int id) {
        return Objects.requireNonNull(stores.get(id));
    }

    /**
     * Reads each store beyond the checkpoint, where it holds the results of the lost entries unless the machine lost
     * power. Then applies the remaining writes that are newer than the store.
     *
     * @param metadata supplies the latest catalog
     * @param table the latest shard table
     */
    void approximate(StateMachine metadata, ShardTable table) {
        isExact = false;
        report.problem(history.describeLoss()
                + ". Its latest writes and schema changes may be missing, and deleted points may have reappeared");
        OwnedShards owned = new OwnedShards(groupId(), table);
        Map<Integer, Long> storedThrough = new HashMap<>();
        machine().load(lastIndex, metadata.saveForRecovery(owned.save()), id -> {
            CollectionDescriptor collection =
                    Objects.requireNonNull(metadata.catalog().byIdIncludingDropped(id));
            List<Column> columns = collection.columns();
            StoreImage image = latestImage(id, columns);
            if (image != null) {
                reportEmptyColumns(collection, image);
            }
            storedThrough.put(id, image == null ? 0 : lastWriteIndex(id, image, owned));
            return createStore(id, columns, image);
        });
        storedThrough.values().forEach(index -> lastIndex = Math.max(lastIndex, index));
        for (long index : history.indexesAfter(history.checkpointIndex())) {
            SalvagedLog.Entry entry = Objects.requireNonNull(history.entry(index));
            if (isWrite(entry) && index > storedThrough.getOrDefault(request.collectionId(), Long.MAX_VALUE)) {
                replay.apply(index, entry);
            }
        }
        for (Path store : history.storeDirectories("\\d{1,9}")) {
            int id = Integer.parseInt(store.getFileName().toString().replaceFirst("\\D.*", ""));
            if (ShardHash.serialNumber(id) >= metadata.catalog().nextCollectionId()) {
                report.problem("the points in " + store + " are lost, because no schema of their collection remains");
            }
        }
    }

    /** Without a manifest, a column whose files are lost looks like one that was added after the last row. */
    private void reportEmptyColumns(CollectionDescriptor collection, StoreImage image) {
        int rows = image.manifest().counts().rows();
        for (VectorColumn vector : collection.schema().columns()) {
            boolean isEmpty = image.manifest().columns().stream()
                    .anyMatch(state -> state.column().id() == vector.id() && state.firstRow() == rows);
            if (isEmpty && rows > 0) {
                String name = vector.name().isEmpty() ? "the default vector" : "vector '" + vector.name() + "'";
                report.problem("collection '" + collection.name() + "': " + image.directory()
                        + " has no readable value of " + name + "; any that its points had are lost");
            }
        }
    }

    private boolean isWrite(SalvagedLog.Entry entry) {
        return entry.type() == EntryType.COMMAND.value()
                && request.tryWrap(entry.payload(), 0, entry.payload().capacity())
                && request.operation().kind() == Operation.Kind.WRITE;
    }

    private @Nullable StoreImage latestImage(int id, List<Column> columns) {
        StoreImage checkpointed = history.checkpointedStores().get(id);
        StoreImage latest = checkpointed != null
                ? extend(checkpointed.directory(), checkpointed.manifest(), columns)
                : history.storeDirectories(Integer.toString(id)).stream()
                        .map(store -> extend(store, emptyManifest(store, columns), columns))
                        .max(Comparator.comparingLong(image -> image.manifest().sequence()))
                        .orElse(null);
        // After a power failure, the unsynced end of a store has holes, so the log is the better source.
        boolean hasLog = history.entry(history.checkpointIndex() + 1) != null;
        long syncedLosses = checkpointed == null || !hasLog ? 0 : countLosses(checkpointed);
        return latest != null && hasLog && countLosses(latest) > syncedLosses ? checkpointed : latest;
    }

    private static StoreImage extend(Path store, StoreManifest known, List<Column> columns) {
        return new StoreImage(store, ManifestInference.extend(store, known, columns));
    }

    /** The file sizes of a store depend on the budget that the node was configured with. */
    private static StoreManifest emptyManifest(Path store, List<Column> columns) {
        List<StoreManifest.Sizes> candidates = LongStream.iterate(
                        Long.MAX_VALUE, budget -> budget > 0, budget -> budget / 2)
                .mapToObj(budget -> PointStoreConfig.of(store, columns, budget).sizes())
                .distinct()
                .toList();
        return StoreManifest.empty(ManifestInference.sizes(store, columns, candidates), List.of(), 0);
    }

    /** A version that an earlier owner of the shard assigned is below the base, and so does not count. */
    private static long lastWriteIndex(int id, StoreImage image, OwnedShards owned) {
        try (var salvage = new StoreSalvage(image.directory(), image.manifest())) {
            return salvage.maxOverWrites(row -> {
                int shard = owned.shardOf(id, row.idHigh(), row.idLow());
                // The versions of hidden rows may refer to the log of another group.
                long base = owned.owns(shard) ? owned.versionBase(shard) : Long.MAX_VALUE;
                return row.version() < base ? 0 : OwnedShards.indexOf(row.version());
            });
        }
    }

    private static long countLosses(StoreImage image) {
        try (var salvage = new StoreSalvage(image.directory(), image.manifest())) {
            return salvage.forEachPoint((_, _) -> {}).total();
        }
    }

    private CollectionStore createStore(int id, List<Column> columns, @Nullable StoreImage source) {
        RecoveredStore store = RecoveredStore.create(directory.resolve(Integer.toString(id)), columns, source);
        stores.put(id, store);
        return new MappedStore(store.points());
    }

    /** Removes the points that are damaged or that the final table assigns to another group, and reports the losses. */
    void finish(ShardTable table) {
        for (Collection collection : machine().catalog().allIncludingDropped()) {
            RecoveredStore store = store(collection.id());
            store.forEachId(id -> {
                int shard = table.shardOf(collection.id(), id.high(), id.low());
                // Hidden rows are an incomplete or outdated copy, even if no other group has the shard.
                if (table.groupOf(shard) != groupId() || !shards.owns(shard)) {
                    if (!isExact) {
                        report.uncertain(collection.name(), store.nameOf(id));
                    }
                    store.points().delete(id.high(), id.low());
                }
            });
            store.finish(collection.name(), !isExact, report);
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(
                stores.values().stream().map(RecoveredStore::points).toList());
    }
}
