package io.grape.store.state;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ActivateFeatureVersionDecoder;
import io.grape.codecs.sbe.ChangePinDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MarkTimeDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.codecs.sbe.SetLimitsDecoder;
import io.grape.codecs.sbe.TimeAdvanceDecoder;
import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.EntryApplier;
import io.grape.store.backup.PinnedState;
import io.grape.store.backup.WriteHold;
import io.grape.store.capacity.PendingWrites;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.deduplication.AppliedEffects;
import io.grape.store.deduplication.DeduplicationTable;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.request.Replies;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.Quarantine;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a group's committed commands. Each batch is atomic and is applied once per client and sequence number.
 * Rejections are also recorded, so that a retry gets the same response.
 *
 * <p>This class holds what every group replicates: client sessions, limits and the feature version. A subclass adds
 * the state of a data group or of the metadata group.
 *
 * <p>Only the apply thread modifies the state. {@link #catalog()} and {@link #sample} are thread-safe.
 */
public abstract class StateMachine implements EntryApplier, AutoCloseable {
    /** The number of points that could be stored in the time of a full slice of an {@link EntryTask}. */
    private static final int WORK_PER_SLICE = 200;

    private static final long NO_SESSION = -1;

    private static final Logger LOG = LoggerFactory.getLogger(StateMachine.class);

    private final WriteDeduplicator deduplicator;
    private final ReplicaStores stores;
    private final Replies replies;
    private final WriteHold writeHold = new WriteHold();
    private final CatalogTrials catalogTrials = new CatalogTrials();
    private final Quarantine quarantine;
    private final PendingWrites pendingWrites = new PendingWrites();
    private final RequestView request = new RequestView();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final TimeAdvanceDecoder timeAdvance = new TimeAdvanceDecoder();

    private volatile StateLimits limits;
    private volatile int featureVersion = FeatureVersion.BASELINE;
    private int supportedFeatureVersion = FeatureVersion.LATEST;
    /** Seqlock version: odd while an entry is being applied, otherwise twice the applied index. */
    private volatile long version;

    /** The state before the unfinished entry, which is what readers see. Null if no entry is unfinished. */
    private volatile @Nullable StateSample visibleSample;

    private volatile @Nullable String skippedEntry;

    private @Nullable StateSample sampleBeforeEntry;
    private @Nullable EntryTask task;
    private long index;
    private long timeAdvances;
    private long appliedWork;
    private long lastWriteIndex;
    private long markedIndex = -1;
    private long activationIndex;

    /** Creates the state before the first entry. {@code replies} receives the outcome of each write. */
    protected StateMachine(ReplicaStores stores, Replies replies, StateLimits limits) {
        this.stores = stores;
        this.quarantine = new Quarantine(stores.damagedDrops());
        this.replies = replies;
        this.deduplicator = new WriteDeduplicator(new DeduplicationTable(limits.maxClients()), replies);
        this.limits = limits;
    }

    /** Returns the collections as of the last applied entry. Thread-safe. */
    public abstract Catalog<?> catalog();

    /** Returns the handlers of the writes that clients send to this group. Thread-safe. */
    public abstract WriteHandlers<?> handlers();

    /** Advances the catalog to a newer revision. */
    protected abstract void updateCatalog(CatalogEntry update);

    /** Returns whether a committed command to activate a higher feature version takes effect. */
    protected abstract boolean mayActivate(int version);

    /** Applies an internal command that is specific to this kind of group, or returns false if it is unknown. */
    protected abstract boolean applyCommand(int templateId, long index, DirectBuffer payload, int offset, int length);

    /** Serializes the state that {@link #applyCommand} changes, deterministically. */
    protected abstract byte[] saveGroupState();

    /** Replaces the catalog and the output of {@link #saveGroupState}, as part of {@link #load}. */
    protected abstract void loadGroupState(
            long index, CatalogEntry catalog, byte[] groupState, IntFunction<CollectionStore> storesById);

    /** Returns a hash of the catalog and the subclass's state. It must be the same in every release. Thread-safe. */
    protected abstract long groupHash();

    /** Returns the version of the state that a backup would copy. A group that owns shards must add them. */
    protected PinnedState.Version backupVersion(long writeIndex) {
        return new PinnedState.Version(writeIndex, catalogRevision(), 0, new BitSet());
    }

    /** Makes backups treat the command that is being applied like a client's write. */
    protected final void markAsWrite() {
        lastWriteIndex = index;
    }

    /** Returns the client sessions. */
    protected final WriteDeduplicator deduplicator() {
        return deduplicator;
    }

    /** Returns the open stores. Thread-safe. */
    @HotPath
    public final ReplicaStores stores() {
        return stores;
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

    /** Returns a log index after which the feature version has not changed. Apply thread only. */
    public long activationIndex() {
        return activationIndex;
    }

    /** Returns the corruption status, which is not replicated. Thread-safe. */
    public Quarantine quarantine() {
        return quarantine;
    }

    /** Returns the writes that this replica has admitted as leader, which are not replicated. Thread-safe. */
    @HotPath
    public PendingWrites pendingWrites() {
        return pendingWrites;
    }

    /** Returns the holds that this replica has proposed as leader, which are not replicated. Ingress thread only. */
    @HotPath
    public WriteHold writeHold() {
        return writeHold;
    }

    /** Returns the leader's trials of catalog changes. Thread-safe. */
    public CatalogTrials catalogTrials() {
        return catalogTrials;
    }

    /** Returns the limits as of the last applied entry. Thread-safe. */
    public StateLimits limits() {
        return limits;
    }

    /** Returns the record of which entries changed the state. Any thread may query it for applied entries. */
    public AppliedEffects effects() {
        return deduplicator.effects();
    }

    /** Returns the metadata log index of the last catalog change applied by this group. Thread-safe. */
    public long catalogRevision() {
        return catalog().revision();
    }

    /** Returns the number of clients in the deduplication table. Thread-safe. */
    public int clientCount() {
        return deduplicator.clientCount();
    }

    /** Serializes the state held outside the collection stores. Apply thread only. */
    public byte[] save() {
        return stores.spills()
                .appendTo(StateCodec.encode(
                        featureVersion,
                        catalog(),
                        saveGroupState(),
                        deduplicator.clients(),
                        stores.updatedBytes().get(),
                        limits));
    }

    /**
     * Like {@link #save}, for the first checkpoint of a new cluster, which has no clients or migrations.
     *
     * @param savedCommands replaces the group-specific state
     */
    public byte[] saveForRecovery(byte[] savedCommands) {
        var noClients = new DeduplicationTable(limits.maxClients());
        return ReplicaStores.none()
                .spills()
                .appendTo(StateCodec.encode(featureVersion, catalog(), savedCommands, noClients, 0, limits));
    }

    /** Like {@link #load(long, byte[], IntFunction)}, with stores that are already open. */
    public void load(long appliedIndex, byte[] state, Map<Integer, CollectionStore> storesById) {
        load(appliedIndex, state, id -> Objects.requireNonNull(storesById.get(id), "the state lacks a store"));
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
        var catalog = new CatalogEntry(
                StateCodec.catalogRevision(state),
                StateCodec.nextCollectionId(state),
                StateCodec.decodeCollections(bytes));
        version = 2 * appliedIndex - 1;
        deduplicator.effects().reset(appliedIndex);
        stores.setIndex(appliedIndex);
        stores.history().timeline().onSnapshot();
        stores.spills().load(state, storesById);
        loadGroupState(appliedIndex, catalog, StateCodec.decodeCommands(bytes), storesById);
        deduplicator.load(bytes);
        stores.updatedBytes().set(bytes.getLong());
        setLimits(StateCodec.decodeLimits(bytes));
        featureVersion = savedFeatureVersion;
        activationIndex = appliedIndex;
        version = 2 * appliedIndex;
    }

    @Override
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void apply(long entryIndex, short entryType, DirectBuffer payload, int offset, int length) {
        version++;
        index = entryIndex;
        stores.setIndex(entryIndex);
        appliedWork++;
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
        lastWriteIndex = index;
        if (request.has(RequestField.TABLE_EPOCH)) {
            stores.history().timeline().onTime(request.acceptedAtMs());
        }
        if (handlers().isSliced(request.operation())) {
            sampleBeforeEntry = sampleAt(version);
        }
        if (deduplicator.begin(index, request)) {
            handlers().apply(request, index, deduplicator);
        }
    }

    /**
     * Rejects the write that is being applied, which cannot be decoded or has hit a bug before changing anything. Every replica
     * of this release fails alike, so stopping would stop them all, again at each restart. But an earlier release may have
     * acknowledged the write, so it is logged and reported in health. Any exception that a handler throws stops the node.
     */
    public void skipWrite(RuntimeException cause) {
        LOG.error(
                "Committed entry cannot be applied and is skipped: index={} operation={} collectionId={}",
                index,
                request.operation(),
                request.collectionId(),
                cause);
        recordSkipped("(" + request.operation() + "): " + cause);
        deduplicator.finishRejected(
                cause instanceof GrapeException rejection
                        ? rejection
                        : new GrapeException(ErrorCode.INTERNAL, "cannot apply the write: " + cause));
    }

    /** Reports that the write being applied has left a damaged point unchanged. */
    public void skipPoint(GrapeException damage) {
        LOG.error(
                "Committed entry is applied without a damaged point: index={} error=\"{}\"",
                index,
                damage.getMessage());
        recordSkipped("for " + damage.details().subject() + ", which is damaged");
    }

    private void recordSkipped(String description) {
        if (skippedEntry == null) {
            skippedEntry = "entry " + index + " " + description;
        }
    }

    /** Describes the first write that this instance has {@linkplain #skipWrite skipped}, or returns null. Thread-safe. */
    public @Nullable String skippedEntry() {
        return skippedEntry;
    }

    /** Makes a task the remaining work of the entry being applied. Its first slice runs in the same duty cycle. */
    public void continueWith(EntryTask remainingWork) {
        task = remainingWork;
        visibleSample = sampleBeforeEntry;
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
        } else {
            appliedWork += WORK_PER_SLICE;
        }
    }

    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void finishEntry() {
        assert deduplicator.isFinished() : "entry " + index + " recorded no outcome";
        version++;
    }

    /** Applies a command that is not a client write, and therefore needs no deduplication. */
    @HotPath
    private void applyInternalCommand(DirectBuffer payload, int offset, int length) {
        int templateId = header.wrap(payload, offset).templateId();
        switch (templateId) {
            case TimeAdvanceDecoder.TEMPLATE_ID -> onTimeAdvance(payload, offset);
            case MarkTimeDecoder.TEMPLATE_ID -> onMarkTime(payload, offset);
            case SetCatalogDecoder.TEMPLATE_ID -> setCatalog(CatalogEntry.decode(payload, offset));
            case SetLimitsDecoder.TEMPLATE_ID -> setLimits(StateLimits.decode(payload, offset));
            case ActivateFeatureVersionDecoder.TEMPLATE_ID -> onActivate(payload, offset);
            case ChangePinDecoder.TEMPLATE_ID -> onChangePin(payload, offset);
            default -> applyGroupCommand(templateId, payload, offset, length);
        }
    }

    private FaultException unknownFields(DirectBuffer payload, int offset) {
        return unsupported("entry " + index + " has fields of schema version "
                + header.wrap(payload, offset).version() + ", but this node knows only version "
                + MessageHeaderDecoder.SCHEMA_VERSION + "; run the same Grape release as the other members");
    }

    private void onChangePin(DirectBuffer payload, int offset) {
        ChangePinDecoder change = new ChangePinDecoder().wrapAndApplyHeader(payload, offset, header);
        stores.pins()
                .apply(
                        change,
                        index,
                        backupVersion(lastWriteIndex),
                        stores.collections().live(),
                        replies);
    }

    private void onMarkTime(DirectBuffer payload, int offset) {
        MarkTimeDecoder mark = new MarkTimeDecoder().wrapAndApplyHeader(payload, offset, header);
        stores.history().timeline().onTime(mark.timeMs());
        markedIndex = index;
        timeAdvances++;
        if (mark.sessionId() != NO_SESSION) {
            replies.written(mark.sessionId(), mark.correlationId(), index, 0, false);
        }
    }

    /** Call before a command changes the catalog or the shards. Only a leader of release 0.5 proposes one without marking its time. */
    protected final void beforeTimedCommand() {
        if (featureVersion < FeatureVersion.V6 && markedIndex != index - 1) {
            stores.history().timeline().onUnknownTime();
        }
    }

    private void onActivate(DirectBuffer payload, int offset) {
        int next = new ActivateFeatureVersionDecoder()
                .wrapAndApplyHeader(payload, offset, header)
                .featureVersion();
        if (next > featureVersion && mayActivate(next)) {
            featureVersion = requireSupported(next);
            activationIndex = index;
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
        sampleBeforeEntry = sampleAt(version);
        if (!applyCommand(templateId, index, payload, offset, length)) {
            // Skipping the command would make this replica diverge from replicas that support it.
            throw new IllegalStateException("entry " + index + " contains unknown command " + templateId
                    + "; run the Grape version that wrote it, or a newer one");
        }
    }

    /** Creates, alters and drops collections to match a newer catalog revision. Readers see one step. Apply thread only. */
    public void setCatalog(CatalogEntry update) {
        if (update.revision() > catalogRevision()) {
            updateCatalog(update);
        }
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

    /** Estimates the cost of the entries that this instance has applied, in units of one stored point. Apply thread only. */
    public long appliedWork() {
        return appliedWork;
    }

    /** Returns the number of {@code TimeAdvance} and {@code MarkTime} entries that this instance has applied. Apply thread only. */
    public long timeAdvances() {
        return timeAdvances;
    }

    /**
     * Atomically reads the applied index and the state hash at that index. Does not wait for a sliced entry.
     *
     * @return null if every attempt overlapped with an apply; the caller should retry
     */
    public @Nullable StateSample sample() {
        if (quarantine.isActive()) {
            // An entry may be partly applied, so the state has no meaningful hash.
            return new StateSample(version / 2, 0, stores.points());
        }
        for (int attempt = 0; attempt < 1_000; attempt++) {
            StateSample visible = visibleSample;
            if (visible != null) {
                return visible;
            }
            long before = version;
            if ((before & 1) == 0) {
                StateSample sample = sampleAt(before);
                if (version == before) {
                    return sample;
                }
            }
            Thread.onSpinWait();
        }
        return null;
    }

    private StateSample sampleAt(long seqlockVersion) {
        long hash = groupHash()
                + 31L * featureVersion
                + limits.hash()
                + stores.updatedBytes().get();
        return new StateSample(seqlockVersion / 2, deduplicator.clients().hash() + hash, stores.points());
    }

    /** Closes the stores. The apply agent must have stopped. */
    @Override
    public void close() {
        stores.pins().clear();
        stores.byId().values().forEach(CollectionStore::close);
    }
}
