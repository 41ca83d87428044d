package io.grape.store.state;

import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.catalog.WireConversions;
import io.grape.store.apply.VersionHistory;
import io.grape.store.storage.StoreFactory;
import io.grape.store.storage.StoreDisposal;
import io.grape.store.storage.StagingStores;
import io.grape.store.request.Replies;
import io.grape.store.storage.Quarantine;
import io.grape.store.capacity.PendingWrites;
import io.grape.store.apply.ExpectedVersionChecker;
import io.grape.store.deduplication.DeduplicationTable;
import io.grape.store.storage.CompactionRequests;
import io.grape.store.storage.CollectionStore;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.Catalog;
import io.grape.store.deduplication.AppliedEffects;
import io.grape.codecs.FaultException;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.HandlerRegistry;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ActivateFeatureVersionDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.codecs.sbe.SetLimitsDecoder;
import io.grape.codecs.sbe.TimeAdvanceDecoder;
import io.grape.model.schema.CollectionDefinition;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.EntryApplier;
import io.grape.vectors.model.Column;
import io.grape.vectors.segment.StoreDamage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Applies a group's committed commands. Each batch is atomic and is applied once per client and sequence number.
 * Rejections are also recorded, so that a retry gets the same response.
 *
 * <p>Only the apply thread modifies the state. {@link #catalog()} and {@link #sample} are thread-safe.
 */
public final class StateMachine implements EntryApplier, AutoCloseable {
    private final WriteDeduplicator deduplicator;
    private final ExpectedVersionChecker versionChecker = new ExpectedVersionChecker();
    private final StoreFactory stores;
    private final GroupCommands commands;
    private final StagingStores staging;
    private final Quarantine quarantine = new Quarantine();
    private final CompactionRequests compactionRequests = new CompactionRequests();
    private final PendingWrites pendingWrites = new PendingWrites();
    private final VersionHistory versions;
    private final MigrationEventRecorder migrationEvents = new MigrationEventRecorder();
    private final HandlerRegistry<WriteHandler> handlers = WriteHandlers.create();
    private final RequestView request = new RequestView();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final TimeAdvanceDecoder timeAdvance = new TimeAdvanceDecoder();

    private volatile Catalog catalog = Catalog.EMPTY;
    private volatile StateLimits limits;
    private volatile int featureVersion = FeatureVersion.INITIAL;
    private int supportedFeatureVersion = FeatureVersion.LATEST;
    /** Seqlock version: odd while an entry is being applied, otherwise twice the applied index. */
    private volatile long version;

    /** The state before the unfinished entry, which is what readers see. Null if no entry is unfinished. */
    private volatile @Nullable StateSample visibleSample;

    private final AtomicLong updatedBytes = new AtomicLong();
    private final StateSample sampleBeforeEntry = new StateSample();
    private @Nullable EntryTask task;
    private long index;
    private long timeAdvances;
    private StoreDisposal disposal = StoreDisposal.IMMEDIATE;
    private volatile StoreDamage.Policy damagePolicy = StoreDamage.Policy.NEVER;

    /**
     * @param stores creates the stores of new collections
     * @param replies receives the outcome of each write
     * @param maxClients initial capacity of the deduplication table; must be equal on all replicas
     * @param maxCollections initial limit on the number of collections; must be equal on all replicas
     */
    public StateMachine(StoreFactory stores, Replies replies, int maxClients, int maxCollections) {
        this(stores, replies, maxClients, maxCollections, GroupCommands.NONE);
    }

    /** Creates a state machine with group-specific commands. */
    public StateMachine(
            StoreFactory stores, Replies replies, int maxClients, int maxCollections, GroupCommands commands) {
        this.commands = commands;
        this.versions = new VersionHistory(commands);
        this.stores = stores;
        this.deduplicator = new WriteDeduplicator(new DeduplicationTable(maxClients), replies);
        this.limits = new StateLimits(maxClients, maxCollections);
        this.staging = new StagingStores(stores, () -> disposal);
        commands.bind(new StateRows(this::catalog, deduplicator, staging));
    }

    /** Sets how dropped and replaced stores are closed. Call before the apply thread starts. */
    public void setDisposal(StoreDisposal newDisposal) {
        disposal = newDisposal;
    }

    /** Sets whether collections stay in use despite damaged points. Call before any state is loaded or applied. */
    public void setDamagePolicy(StoreDamage.Policy policy) {
        damagePolicy = policy;
    }

    /** Returns whether damaged points are tolerated, because no peer could repair this replica. Thread-safe. */
    public boolean toleratesDamage() {
        return damagePolicy.toleratesDamage();
    }

    /** Sets the feature version above which this replica stops. Call before any state is loaded or applied. */
    public void setSupportedFeatureVersion(int supported) {
        supportedFeatureVersion = supported;
    }

    /** Returns the active {@link FeatureVersion} as of the last applied entry. Thread-safe. */
    @HotPath
    public int featureVersion() {
        return featureVersion;
    }

    /** Returns the collections as of the last applied entry. Thread-safe. */
    public Catalog catalog() {
        return catalog;
    }

    /** Returns the corruption status, which is not replicated. Thread-safe. */
    public Quarantine quarantine() {
        return quarantine;
    }

    /** Returns the forced compactions of this replica, which are not replicated. Thread-safe. */
    public CompactionRequests compactionRequests() {
        return compactionRequests;
    }

    /** Returns the writes that this replica has admitted as leader, which are not replicated. Thread-safe. */
    @HotPath
    public PendingWrites pendingWrites() {
        return pendingWrites;
    }

    /** Returns the stores of the collections and the {@link StagingStores}, by ascending id. Thread-safe. */
    public Map<Integer, CollectionStore> storesById() {
        Map<Integer, CollectionStore> all = new TreeMap<>(staging.all());
        catalog.all().forEach(collection -> all.put(collection.id(), collection.store()));
        return all;
    }

    /** Returns the limits as of the last applied entry. Thread-safe. */
    public StateLimits limits() {
        return limits;
    }

    /** Returns the record of which entries changed the state. Any thread may query it for applied entries. */
    public AppliedEffects effects() {
        return deduplicator.effects();
    }

    /** Returns the versions that applied entries assigned. Thread-safe. */
    public VersionHistory versions() {
        return versions;
    }

    /** Returns the estimated storage used by all {@code Update} entries so far; see {@link StorageAllowance}. Thread-safe. */
    public long updatedBytes() {
        return updatedBytes.get();
    }

    public void addUpdatedBytes(long bytes) {
        updatedBytes.addAndGet(bytes);
    }

    /** Returns the group-specific state. Its methods document their own thread safety. */
    public GroupCommands commands() {
        return commands;
    }

    /** Returns the metadata log index of the last catalog change applied by this group. Thread-safe. */
    public long catalogRevision() {
        return catalog.revision();
    }

    /** Returns the number of clients in the deduplication table. Thread-safe. */
    public int clientCount() {
        return deduplicator.clientCount();
    }

    /** Serializes the state held outside the collection stores. Apply thread only. */
    public byte[] save() {
        return staging.appendTo(StateCodec.encode(
                featureVersion, catalog, commands.save(), deduplicator.clients(), updatedBytes.get(), limits));
    }

    /**
     * Like {@link #save}, for the first checkpoint of a new cluster, which has no clients or migrations.
     *
     * @param savedCommands replaces the group-specific state
     */
    public byte[] saveForRecovery(byte[] savedCommands) {
        var noClients = new DeduplicationTable(limits.maxClients());
        return new StagingStores(stores, () -> disposal)
                .appendTo(StateCodec.encode(featureVersion, catalog, savedCommands, noClients, 0, limits));
    }

    /**
     * Replaces the state with a checkpoint or snapshot, and discards the previous stores. Call on the apply thread or
     * before it starts.
     *
     * @param appliedIndex last log index included in the state
     * @param state output of {@link #save}
     * @param storesById returns the open store for each store id in the state
     */
    public void load(long appliedIndex, byte[] state, IntFunction<CollectionStore> storesById) {
        int savedFeatureVersion = requireSupported(StateCodec.featureVersion(state));
        ByteBuffer bytes = ByteBuffer.wrap(state);
        Catalog next = new Catalog(
                StateCodec.catalogRevision(state),
                StateCodec.nextCollectionId(state),
                StateCodec.decodeCollections(bytes).stream()
                        .map(definition -> new Collection(definition, storesById.apply(definition.id())))
                        .toList());
        List<Collection> replaced = catalog.all();
        replaced.forEach(collection -> disposal.beforeDiscard(collection.store()));
        version = 2 * appliedIndex - 1;
        deduplicator.effects().reset(appliedIndex);
        staging.load(state, storesById);
        commands.load(StateCodec.decodeCommands(bytes));
        IntStream.range(0, commands.shardCount()).forEach(shard -> versions.record(shard, appliedIndex));
        deduplicator.load(bytes);
        updatedBytes.set(bytes.getLong());
        setLimits(StateCodec.decodeLimits(bytes));
        featureVersion = savedFeatureVersion;
        install(next);
        version = 2 * appliedIndex;
        replaced.forEach(collection -> disposal.discard(collection.store()));
        commands.onLoaded();
    }

    @Override
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void apply(long entryIndex, short entryType, DirectBuffer payload, int offset, int length) {
        version++;
        index = entryIndex;
        deduplicator.effects().record(entryIndex, false);
        if (entryType == EntryType.COMMAND.value()) {
            if (FrameValidator.hasUnknownFields(payload, offset, length)) {
                throw unknownFields(payload, offset);
            }
            boolean isClientWrite = request.tryWrap(payload, offset, length)
                    && request.operation().kind() == Operation.Kind.WRITE;
            if (!isClientWrite) {
                applyInternalCommand(payload, offset, length);
            } else {
                applyWrite();
            }
        }
        if (task == null) {
            finishEntry();
        } else {
            resume();
        }
    }

    @HotPath
    private void applyWrite() {
        WriteHandler handler = handlers.get(request.operation());
        if (handler.isSliced()) {
            sampleAt(version, sampleBeforeEntry);
        }
        if (deduplicator.begin(index, request)) {
            handler.apply(request, index, this, deduplicator);
        }
    }

    /** Makes a task the remaining work of the entry being applied. Its first slice runs in the same duty cycle. */
    public void continueWith(EntryTask remainingWork) {
        task = remainingWork;
        StateSample copy = new StateSample();
        copy.copyFrom(sampleBeforeEntry);
        visibleSample = copy;
    }

    @Override
    @HotPath
    public boolean isApplying() {
        return task != null;
    }

    @Override
    public void resume() {
        if (Objects.requireNonNull(task, "no entry is being applied").runSlice()) {
            task = null;
            visibleSample = null;
            finishEntry();
        }
    }

    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void finishEntry() {
        assert deduplicator.isFinished() : "entry " + index + " recorded no outcome";
        version++;
    }

    /** Applies a command that a node proposed itself. Such commands have no client, deduplication or reply. */
    @HotPath
    private void applyInternalCommand(DirectBuffer payload, int offset, int length) {
        int templateId = header.wrap(payload, offset).templateId();
        switch (templateId) {
            case TimeAdvanceDecoder.TEMPLATE_ID -> onTimeAdvance(payload, offset);
            case SetCatalogDecoder.TEMPLATE_ID -> setCatalog(CatalogEntry.decode(payload, offset));
            case SetLimitsDecoder.TEMPLATE_ID -> setLimits(StateLimits.decode(payload, offset));
            case ActivateFeatureVersionDecoder.TEMPLATE_ID -> onActivate(payload, offset);
            default -> applyGroupCommand(templateId, payload, offset, length);
        }
    }

    private FaultException unknownFields(DirectBuffer payload, int offset) {
        return unsupported("entry " + index + " has fields of schema version "
                + header.wrap(payload, offset).version() + ", but this node knows only version "
                + MessageHeaderDecoder.SCHEMA_VERSION + "; run the same Grape release as the other members");
    }

    private void onActivate(DirectBuffer payload, int offset) {
        int next = new ActivateFeatureVersionDecoder()
                .wrapAndApplyHeader(payload, offset, header)
                .featureVersion();
        // An older node may have joined, or a member been rolled back, since the command was proposed.
        if (next > featureVersion && next <= commands.maxFeatureVersion()) {
            featureVersion = requireSupported(next);
        }
    }

    private int requireSupported(int active) {
        if (active > supportedFeatureVersion) {
            throw unsupported(FeatureVersion.describeUnsupported(active, supportedFeatureVersion));
        }
        return active;
    }

    private static FaultException unsupported(String message) {
        return new FaultException(FaultException.Severity.FAIL_NODE, ErrorCode.UNSUPPORTED_VERSION, message, null);
    }

    private void applyGroupCommand(int templateId, DirectBuffer payload, int offset, int length) {
        sampleAt(version, sampleBeforeEntry);
        if (commands.apply(templateId, index, payload, offset, length)) {
            migrationEvents.record(templateId, index, payload, offset, length);
            EntryTask remainingWork = commands.takeTask();
            continueWith(() -> {
                if (remainingWork != null && !remainingWork.runSlice()) {
                    return false;
                }
                deduplicator.effects().recordMigration(index, commands.migratedShards());
                commands.migratedShards().forEach(shard -> versions.record(shard, index));
                return true;
            });
            return;
        }
        // Skipping the command would make this replica diverge from replicas that support it.
        throw new IllegalStateException("entry " + index + " contains unknown command " + templateId
                + "; run the Grape version that wrote it, or a newer one");
    }

    /** Returns the checker for conditional writes. Apply thread only. */
    public ExpectedVersionChecker expectedVersions() {
        return versionChecker;
    }

    /**
     * Replaces a collection's store with one that holds the same points, and discards the old store. Call on the
     * apply thread between entries.
     */
    public void replaceStore(Collection collection, CollectionStore store) {
        publish(catalog.withStore(collection.id(), store), List.of(collection));
    }

    private void publish(Catalog next, List<Collection> discarded) {
        discarded.forEach(collection -> disposal.beforeDiscard(collection.store()));
        install(next);
        discarded.forEach(collection -> disposal.discard(collection.store()));
    }

    /** Creates, alters and drops collections to match a newer catalog revision. Readers see one step. Apply thread only. */
    public void setCatalog(CatalogEntry update) {
        if (update.revision() <= catalog.revision()) {
            return;
        }
        List<Collection> collections = new ArrayList<>();
        update.unchanged()
                .forEach(id -> collections.add(Objects.requireNonNull(catalog.byId(id), "unchanged collection")));
        for (CollectionDefinition definition : update.changed()) {
            Collection existing = catalog.byId(definition.id());
            List<Column> columns = WireConversions.columns(definition.schema());
            if (existing != null && !existing.columns().equals(columns)) {
                existing.store().setColumns(columns);
            }
            collections.add(new Collection(
                    definition, existing != null ? existing.store() : stores.create(definition.id(), columns)));
        }
        Catalog next = new Catalog(update.revision(), update.nextCollectionId(), collections);
        publish(
                next,
                catalog.all().stream()
                        .filter(old -> next.byId(old.id()) == null)
                        .toList());
    }

    private void install(Catalog next) {
        next.all().forEach(collection -> collection.store().setDamagePolicy(damagePolicy));
        next.all().forEach(collection -> collection.store().payloadIndex().define(collection.schema()));
        catalog = next;
    }

    /** Lowering a limit does not remove existing clients or collections. */
    private void setLimits(StateLimits next) {
        deduplicator.clients().setMaxClients(next.maxClients());
        limits = next;
    }

    /** Advances replicated time and evicts expired clients. */
    private void onTimeAdvance(DirectBuffer payload, int offset) {
        timeAdvance.wrapAndApplyHeader(payload, offset, header);
        deduplicator.advanceTime(timeAdvance.elapsedMs(), timeAdvance.expiryMs());
        timeAdvances++;
    }

    /** Returns the number of {@code TimeAdvance} entries that this instance has applied. Apply thread only. */
    public long timeAdvances() {
        return timeAdvances;
    }

    /**
     * Atomically reads the applied index and the state hash at that index. Does not wait for a sliced entry.
     *
     * @return false if every attempt overlapped with an apply; the caller should retry
     */
    public boolean sample(StateSample sample) {
        if (quarantine.isActive()) {
            // An entry may be partly applied, so the state has no meaningful hash.
            sample.set(version / 2, 0, catalog.points());
            return true;
        }
        for (int attempt = 0; attempt < 1_000; attempt++) {
            StateSample visible = visibleSample;
            if (visible != null) {
                sample.copyFrom(visible);
                return true;
            }
            long before = version;
            if ((before & 1) == 0) {
                sampleAt(before, sample);
                if (version == before) {
                    return true;
                }
            }
            Thread.onSpinWait();
        }
        return false;
    }

    private void sampleAt(long seqlockVersion, StateSample sample) {
        long hash = (commands.hash() + featureVersion) * 31 + limits.hash() + updatedBytes.get();
        sample.set(seqlockVersion / 2, catalog.hash() + deduplicator.clients().hash() + hash, catalog.points());
    }

    /** Closes the stores. The apply agent must have stopped. */
    @Override
    public void close() {
        storesById().values().forEach(CollectionStore::close);
    }
}
