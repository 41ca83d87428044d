package io.grape.store.apply;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DigestMarkDecoder;
import io.grape.codecs.sbe.DigestResultDecoder;
import io.grape.codecs.sbe.ExpirePointsDecoder;
import io.grape.engine.filter.Expiry;
import io.grape.engine.trace.RequestTrace;
import io.grape.engine.trace.RequestTracer;
import io.grape.platform.HotPath;
import io.grape.store.backup.PinnedState;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Collection;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.legacy.ApplyRules;
import io.grape.store.migration.GroupRows;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.state.ReplicaStores;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.state.WriteHandlers;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.StoreFactory;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/** The state machine of a data group: the points of the shards that it owns. The getters are thread-safe. */
public final class DataStateMachine extends StateMachine {
    private final OwnedShards shards;
    private final VersionHistory versions;
    private final PointWriter writer;
    private final AtomicLong expiryEntries = new AtomicLong();
    private final AtomicLong expiredPoints = new AtomicLong();
    private final AtomicLong filteredWrites = new AtomicLong();
    private final AtomicLong filteredWriteScans = new AtomicLong();
    private RequestTracer tracer = RequestTracer.untimed();
    private int tracedGroupId;
    private final WriteHandlers<DataStateMachine> handlers = new WriteHandlers<>(
            this,
            Operation.Routing::isSharded,
            Map.of(
                    Operation.UPSERT,
                    UpsertHandler::new,
                    Operation.UPDATE,
                    UpdateHandler::new,
                    Operation.IMPORT_ROWS,
                    ImportHandler::new,
                    Operation.DELETE,
                    DeleteHandler::new));

    /**
     * Creates the state before the first entry. The limits and shards must be equal on all replicas.
     *
     * @param factory creates the stores of new collections
     * @param replies receives the outcome of each write
     */
    public DataStateMachine(StoreFactory factory, Replies replies, StateLimits limits, OwnedShards shards) {
        super(new ReplicaStores(factory, shards::tracksChanges), replies, limits);
        this.shards = shards;
        this.versions = new VersionHistory(shards);
        this.writer = new PointWriter(shards, stores().history().timeline());
        shards.bind(new GroupRows(stores(), deduplicator()));
        shards.setChangeListener(this::beforeShardsChange);
    }

    /** Sets the tracer to which updates report their cost. Call before the apply thread starts. */
    public void setTracer(RequestTracer nodeTracer, int groupId) {
        tracer = nodeTracer;
        tracedGroupId = groupId;
    }

    /** Returns the writer for the entry that is being applied. */
    @HotPath
    PointWriter beginWrite(Collection collection, long index) {
        return writer.begin(collection, index, featureVersion());
    }

    /** Returns the test for the points that the write being applied must treat as absent. */
    @HotPath
    Expiry expiryFor(RequestView write, Collection collection) {
        // A write that was accepted before the field was set still has its table epoch, which is a time in 1970, or
        // null.
        boolean hasTime = ApplyRules.hidesExpiredPoints(featureVersion()) && write.acceptedAtMs() > Expiry.NO_TIME;
        return hasTime ? Expiry.at(collection.schema(), write.acceptedAtMs()) : Expiry.NEVER;
    }

    @Override
    public long appliedWork() {
        return super.appliedWork() + writer.changedPoints();
    }

    /** Starts the trace of an update. Thread-safe. */
    public RequestTrace beginTrace(RequestView request) {
        RequestTrace trace = new RequestTrace(tracer);
        trace.begin(request, tracedGroupId);
        return trace;
    }

    /** Returns the group's shard ownership. */
    @HotPath
    public OwnedShards shards() {
        return shards;
    }

    /** Returns the versions that applied entries assigned. */
    public VersionHistory versions() {
        return versions;
    }

    /** Returns the number of {@code ExpirePoints} entries that this instance has applied. */
    public long expiryEntries() {
        return expiryEntries.get();
    }

    /** Returns the number of points that those entries deleted. */
    public long expiredPoints() {
        return expiredPoints.get();
    }

    /** Returns the number of updates that this instance has applied and that select points by a condition. */
    public long filteredWrites() {
        return filteredWrites.get();
    }

    /** Returns how many of the {@link #filteredWrites} had no usable {@link Candidates}. */
    public long filteredWriteScans() {
        return filteredWriteScans.get();
    }

    void onFilteredWrite(boolean isScan) {
        filteredWrites.incrementAndGet();
        filteredWriteScans.addAndGet(isScan ? 1 : 0);
    }

    void onExpired(long index, int deleted, BitSet skipped) {
        markAsWrite();
        effects().recordExpiry(index, skipped);
        expiredPoints.addAndGet(deleted);
    }

    @Override
    @HotPath
    public Catalog<Collection> catalog() {
        return stores().collections();
    }

    @Override
    @HotPath
    public WriteHandlers<?> handlers() {
        return handlers;
    }

    @Override
    protected void updateCatalog(CatalogEntry update) {
        beforeTimedCommand();
        stores().update(update);
    }

    private void beforeShardsChange() {
        beforeTimedCommand();
        stores().history().timeline().beforeShardsChange(catalog().allIncludingDropped(), shards.owned());
    }

    /** The leader proposes only versions that the metadata group has already activated. */
    @Override
    protected boolean mayActivate(int version) {
        return true;
    }

    @Override
    protected boolean applyCommand(int templateId, long index, DirectBuffer payload, int offset, int length) {
        if (templateId == ExpirePointsDecoder.TEMPLATE_ID) {
            ExpiryBatch batch = ExpiryBatch.decode(payload, offset);
            stores().history().timeline().onEarlierTime(batch.nowMs());
            continueWith(ExpiryTask.of(batch, index, this).thenRun(expiryEntries::incrementAndGet));
            return true;
        }
        if (templateId != DigestMarkDecoder.TEMPLATE_ID && templateId != DigestResultDecoder.TEMPLATE_ID) {
            stores().damagedDrops().requireEmpty(index);
        } else if (!stores().damagedDrops().isEmpty()) {
            return true; // A consistency check changes no state, so it can be skipped.
        }
        if (!shards.apply(templateId, index, payload, offset, length)) {
            return false;
        }
        effects().recordMigration(index, shards.migratedShards());
        shards.migratedShards().forEach(shard -> versions.record(shard, index));
        if (!shards.migratedShards().isEmpty()) {
            // Otherwise the next write by filter would examine all imported rows.
            stores().recordSequences();
        }
        return true;
    }

    @Override
    protected byte[] saveGroupState() {
        return shards.save();
    }

    @Override
    protected void loadGroupState(
            long index, CatalogEntry catalog, byte[] groupState, IntFunction<CollectionStore> storesById) {
        shards.load(groupState);
        IntStream.range(0, shards.shardCount()).forEach(shard -> versions.record(shard, index));
        stores().load(catalog, storesById);
        shards.onLoaded();
    }

    @Override
    protected PinnedState.Version backupVersion(long writeIndex) {
        return new PinnedState.Version(writeIndex, catalogRevision(), shards.ownershipVersion(), shards.owned());
    }

    @Override
    protected long groupHash() {
        return catalog().hash(collection -> collection.store().stateHash()) + 31 * shards.hash();
    }
}
