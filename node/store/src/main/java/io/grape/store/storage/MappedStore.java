package io.grape.store.storage;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.index.StoreIndex;
import io.grape.platform.HotPath;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.capacity.IndexingBackpressure;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.legacy.ApplyRules;
import io.grape.vectors.PointReader;
import io.grape.vectors.PointStore;
import io.grape.vectors.ShardRowIndex;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.recall.RecallEstimate;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreDamage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adapts a memory-mapped, graph-indexed {@link VectorCollection} to the {@link CollectionStore} interface. */
public final class MappedStore implements CollectionStore {

    /** Below this row count, a full scan is as fast as using the shard-to-row index. */
    private static final int MIN_ROWS_FOR_SHARD_INDEX = 4096;

    private final VectorCollection collection;
    private final PointStore store;
    private final StoreIndex payloadIndex;
    private final NodeBudget budget;
    private volatile long liveBytes;
    private final IndexingBackpressure.Gate gate;

    private volatile @Nullable ShardRowIndex shardIndex;

    /**
     * Creates a store that counts towards the node's budget.
     *
     * @param collection the underlying collection, closed with this store
     * @param payloadIndex index of the same points, closed with this store
     * @param budget limit shared by all stores on the node
     * @param backpressure bounds the indexing backlog
     */
    public MappedStore(
            VectorCollection collection,
            StoreIndex payloadIndex,
            NodeBudget budget,
            IndexingBackpressure backpressure) {
        this.gate = backpressure.newGate();
        this.collection = collection;
        this.store = collection.points();
        this.payloadIndex = payloadIndex;
        this.budget = budget;
        this.liveBytes = store.liveBytes();
        budget.add(store);
    }

    /** Creates a store with no payload index, node budget or bulk load throttling. Owns the collection. */
    public MappedStore(VectorCollection collection) {
        this(collection, StoreIndex.NONE, new NodeBudget(Long.MAX_VALUE), IndexingBackpressure.NONE);
    }

    /** Creates a store without a graph index, so that every search is exact. Takes ownership of the point store. */
    public MappedStore(PointStore points) {
        this(VectorCollection.of(points, IndexConfig.disabled()));
    }

    /** Gives access to the files of a node's store. The simulator's stores in memory have none. */
    public static MappedStore of(CollectionStore store) {
        return (MappedStore) store;
    }

    @Override
    public void setIndexingPaused(boolean isPaused) {
        collection.setIndexingPaused(isPaused);
    }

    @Override
    public List<RecallEstimate> recallEstimates() {
        return collection.points().recallEstimates();
    }

    @Override
    public long unindexedRows() {
        return collection.unindexedRows();
    }

    @Override
    public long batchWork() {
        return collection.batchWork();
    }

    @Override
    @HotPath
    public DiskSpaceMonitor disk() {
        return budget.disk();
    }

    /** Returns the underlying point store. */
    public PointStore points() {
        return store;
    }

    /** Returns the underlying collection, including its graph index. */
    public VectorCollection collection() {
        return collection;
    }

    @Override
    public void put(Row row, int featureVersion) {
        store.put(row, ApplyRules.mayReviseVectors(featureVersion));
    }

    @Override
    public boolean setPayload(Row row) {
        return store.setPayload(row);
    }

    @Override
    public boolean delete(long idHigh, long idLow) {
        return store.delete(idHigh, idLow);
    }

    @Override
    public void publish() {
        store.publish();
        liveBytes = store.liveBytes();
    }

    @Override
    public void setColumns(List<Column> columns) {
        collection.setColumns(columns);
    }

    @Override
    public StoreView writerView() {
        return store.writerView();
    }

    @Override
    public StoreView newView() {
        return store.newView();
    }

    @Override
    @HotPath
    public ErrorCode checkCapacity(long points, long payloadBytes) {
        if (!StoreCeilings.PLATFORM.allow(store, points)) {
            return ErrorCode.STORAGE_FULL;
        }
        return store.hasCapacityFor(points, payloadBytes)
                ? budget.checkCapacity(store.newFileBytes(points, payloadBytes))
                : ErrorCode.MEMORY_LIMIT;
    }

    @Override
    public String describeCeiling(long points) {
        return StoreCeilings.PLATFORM.describeExcess(store, points);
    }

    @Override
    @HotPath
    public long growthBytes(long points, long bytes) {
        return bytes + store.newFileBytes(points, bytes);
    }

    @Override
    public ErrorCode checkNodeCapacity(long bytes) {
        return budget.checkCapacity(bytes);
    }

    @Override
    @HotPath
    public boolean shouldThrottle(int points) {
        return gate.shouldThrottle(collection, points);
    }

    @Override
    public void updateShardIndex(int maxRows, int shardCount, ShardRowIndex.Partitioner shardOf) {
        ShardRowIndex index = shardIndex;
        if (index == null && store.rowCount() >= MIN_ROWS_FOR_SHARD_INDEX) {
            index = new ShardRowIndex(store, shardCount, shardOf);
            shardIndex = index;
            payloadIndex.setShardIndex(index);
        }
        if (index != null) {
            index.catchUp(maxRows);
        }
    }

    @Override
    public long sequence() {
        return store.sequence();
    }

    @Override
    public long size() {
        return store.size();
    }

    @Override
    public long stateHash() {
        return store.stateHash();
    }

    @Override
    public PointReader newReader() {
        return new PointReader(store.newView(), () -> shardIndex);
    }

    @Override
    public Consumer<StoreView> captureState() {
        return store.captureState();
    }

    @Override
    public long liveBytes() {
        return liveBytes;
    }

    @Override
    public long vectorBytes() {
        return store.vectorBytes();
    }

    @Override
    public long payloadBytes() {
        return store.payloadBytes();
    }

    @Override
    public long scrub(long maxBytes) {
        return store.scrub(maxBytes);
    }

    @Override
    public void setDamagePolicy(StoreDamage.Policy policy) {
        store.damage().setPolicy(policy);
    }

    @Override
    public List<DamagedPointException> damagedPoints(int limit) {
        return store.damagedPoints(limit);
    }

    @Override
    public StoreIndex payloadIndex() {
        return payloadIndex;
    }

    @Override
    public void discard() {
        beginDiscard().run();
    }

    /** Returns the name of the store's directory within the group's directory. Thread-safe. */
    public String directoryName() {
        return store.directory().getFileName().toString();
    }

    /** Releases the store's share of the budget and calls {@link PointStore#beginDiscard}. Writer thread only. */
    public Runnable beginDiscard() {
        budget.remove(store);
        Runnable closeStore = store.beginDiscard();
        return () -> {
            payloadIndex.discard();
            closeStore.run();
        };
    }

    @Override
    public void close() {
        budget.remove(store);
        payloadIndex.close();
        collection.close();
    }
}
