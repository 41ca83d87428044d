package io.grape.store.state;

import io.grape.engine.StorageColumns;
import io.grape.model.schema.CollectionDefinition;
import io.grape.platform.HotPath;
import io.grape.store.backup.BackupPins;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Collection;
import io.grape.store.history.ReplicaHistory;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.CompactionRequests;
import io.grape.store.storage.DamagedDrops;
import io.grape.store.storage.SpillStores;
import io.grape.store.storage.StoreDisposal;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.model.Column;
import io.grape.vectors.segment.StoreDamage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * The open stores of one replica, which checkpoints, compaction and scrubbing work on. A data group has one for each
 * collection, and its {@link SpillStores}.
 *
 * <p>Only the apply thread changes the set. The methods that return a value are thread-safe.
 */
public final class ReplicaStores {
    private final StoreFactory factory;
    private final BooleanSupplier isExporting;
    private final SpillStores spills;
    private final CompactionRequests compactionRequests = new CompactionRequests();
    private final DamagedDrops damagedDrops = new DamagedDrops(this::toleratesDamage);
    private final ReplicaHistory history = new ReplicaHistory();
    private final AtomicLong updatedBytes = new AtomicLong();
    private volatile Catalog<Collection> collections = Catalog.empty();
    private volatile StoreDamage.Policy damagePolicy = StoreDamage.Policy.NEVER;
    private StoreDisposal disposal = StoreDisposal.IMMEDIATE;
    private final BackupPins pins = new BackupPins(store -> disposal.discard(store));
    private long index;
    private boolean isCheckpointRequested;

    /** Creates an empty set that gets its stores from a factory. */
    public ReplicaStores(StoreFactory factory, BooleanSupplier isExporting) {
        this.factory = factory;
        this.isExporting = isExporting;
        this.spills = new SpillStores(factory, () -> disposal);
    }

    /** Creates a set that stays empty. */
    public static ReplicaStores none() {
        return new ReplicaStores(
                (id, _) -> {
                    throw new IllegalStateException("this group cannot have store " + id);
                },
                () -> false);
    }

    /** Sets how dropped and replaced stores are closed. Call before the apply thread starts. */
    public void setDisposal(StoreDisposal newDisposal) {
        disposal = newDisposal;
    }

    /** Sets whether collections stay in use despite damaged points. Call before any state is loaded or applied. */
    public void setDamagePolicy(StoreDamage.Policy policy) {
        damagePolicy = policy;
    }

    /** Returns whether damaged points are tolerated, because no peer could repair this replica. */
    public boolean toleratesDamage() {
        return damagePolicy.toleratesDamage();
    }

    /** Returns the dropped collections that await removal because they are corrupt. */
    public DamagedDrops damagedDrops() {
        return damagedDrops;
    }

    /** Returns the states that backups have pinned in this replica. */
    public BackupPins pins() {
        return pins;
    }

    /** Returns the earlier states of the collections, which are not replicated. */
    @HotPath
    public ReplicaHistory history() {
        return history;
    }

    /** Returns the forced compactions of this replica, which are not replicated. */
    public CompactionRequests compactionRequests() {
        return compactionRequests;
    }

    /** Returns the stores of the collections and the {@link SpillStores}, by ascending id. */
    public Map<Integer, CollectionStore> byId() {
        Map<Integer, CollectionStore> all = new TreeMap<>(spills.all());
        collections.allIncludingDropped().forEach(collection -> all.put(collection.id(), collection.store()));
        return all;
    }

    /** Returns the collections that have a store, as of the last applied entry. */
    @HotPath
    public Catalog<Collection> collections() {
        return collections;
    }

    /** Returns the stores of the migrations in progress. */
    public SpillStores spills() {
        return spills;
    }

    /** Returns whether a migration is copying points out of the stores. Apply thread only. */
    public boolean isExporting() {
        return isExporting.getAsBoolean();
    }

    /** Returns the number of live rows in all collections, including hidden ones and key records. */
    public long points() {
        long points = 0;
        for (Collection collection : collections.allIncludingDropped()) {
            points += collection.store().size();
        }
        return points;
    }

    /** Returns the replicated estimate of the storage used by all {@code Update} entries so far. */
    public AtomicLong updatedBytes() {
        return updatedBytes;
    }

    /** Creates, alters and discards stores to match a catalog revision. Readers see one step. */
    public void update(CatalogEntry entry) {
        Catalog<Collection> next = collections.apply(entry, this::createOrAlter);
        isCheckpointRequested |=
                toleratesDamage() && !idsOf(collections.dropped()).containsAll(idsOf(next.dropped()));
        List<Collection> removed = collections.allIncludingDropped().stream()
                .filter(old -> next.byIdIncludingDropped(old.id()) == null)
                .toList();
        publish(next, removed);
        eraseHistory(removed);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure is logged, and a restart or a purge finds what remains.
    private void eraseHistory(List<Collection> some) {
        some.forEach(collection -> history.erase(collection.id()));
    }

    /**
     * Returns whether a sole replica has dropped a collection since the last call. It can start without that collection's
     * files once a checkpoint records the drop. Apply thread only.
     */
    public boolean takeCheckpointRequest() {
        boolean wasRequested = isCheckpointRequested;
        isCheckpointRequested = false;
        return wasRequested;
    }

    private Collection createOrAlter(CollectionDefinition definition) {
        Collection existing = collections.byIdIncludingDropped(definition.id());
        List<Column> columns = StorageColumns.columns(definition.schema());
        history.timeline().beforeDefinition(existing, definition);
        if (existing != null && !existing.columns().equals(columns)) {
            existing.store().setColumns(columns);
        }
        return new Collection(
                definition, existing != null ? existing.store() : factory.create(definition.id(), columns));
    }

    /** Replaces all collections with those of a checkpoint or snapshot, and discards their previous stores. */
    public void load(CatalogEntry saved, IntFunction<CollectionStore> storesById) {
        pins.clear();
        eraseHistory(collections.allIncludingDropped());
        damagedDrops.clear();
        publish(
                collections.apply(saved, definition -> new Collection(definition, storesById.apply(definition.id()))),
                collections.allIncludingDropped());
    }

    /** Replaces a collection's store with one that holds the same points, and discards the old one. Call between entries. */
    public void replace(Collection collection, CollectionStore store) {
        store.publish(); // Updates the size that other threads read.
        publish(collections.with(collection.withStore(store)), List.of(collection));
    }

    /** Sets the index of the entry that is being applied or loaded. */
    @HotPath
    void setIndex(long entryIndex) {
        index = entryIndex;
    }

    /** Adds the current state to the history of each collection. */
    public void recordSequences() {
        collections.allIncludingDropped().forEach(collection -> collection.recordSequence(index));
    }

    /** Discards all stores of a replica that is being deleted. */
    public void discardAll() {
        byId().values().forEach(disposal::discard);
    }

    private void publish(Catalog<Collection> next, List<Collection> discarded) {
        damagedDrops.onCatalog(idsOf(next.live()), idsOf(next.dropped()));
        discarded.forEach(collection -> disposal.beforeDiscard(collection.store()));
        for (Collection collection : next.allIncludingDropped()) {
            collection.store().setDamagePolicy(damagePolicy);
            collection.store().setIndexingPaused(collection.definition().isDropped());
            collection.store().payloadIndex().define(collection.schema());
        }
        collections = next;
        recordSequences();
        discarded.forEach(pins::discard);
    }

    private static Set<Integer> idsOf(List<Collection> some) {
        return some.stream().map(Collection::id).collect(Collectors.toSet());
    }
}
