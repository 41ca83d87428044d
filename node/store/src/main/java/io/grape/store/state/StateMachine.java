package io.grape.store.state;

import io.grape.codecs.HandlerRegistry;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.Metric;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.codecs.sbe.SetLimitsDecoder;
import io.grape.codecs.sbe.TimeAdvanceDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.EntryApplier;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;

/**
 * Applies committed commands: exactly once for each (client, sequence), each batch as a whole.
 *
 * <p>A command that the state refuses is still remembered, so that its repetition gets the same answer. Thread: the apply
 * agent's; {@link #catalog()} and {@link #sample} may be used by any.
 */
public final class StateMachine implements EntryApplier, AutoCloseable {
    private final ClientWrites writes;
    private final ExpectedVersions expected = new ExpectedVersions();
    private final StoreFactory stores;
    private final GroupCommands commands;
    private final HandoffSteps steps = new HandoffSteps();
    private final HandlerRegistry<WriteHandler> handlers = WriteHandlers.create();
    private final RequestView request = new RequestView();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final TimeAdvanceDecoder advance = new TimeAdvanceDecoder();

    private volatile Catalog catalog = Catalog.EMPTY;
    private volatile StateLimits limits;
    /** Odd while an entry is being applied; every index is applied once and in order, so half of it is the index. */
    private volatile long version;

    private volatile int nextCollectionId = 1;
    /** Index of the entry of group 0 that changed the collections last, as far as this group knows. */
    private volatile long catalogRevision;

    private long index;
    private long timeAdvances;
    private StoreDisposal disposal = StoreDisposal.AT_ONCE;

    /**
     * @param stores         makes the stores of new collections
     * @param replies        hears what became of each write
     * @param maxClients     clients whose sequences are remembered until the log says otherwise; the same for all replicas
     * @param maxCollections collections that may live at once, likewise
     */
    public StateMachine(StoreFactory stores, Replies replies, int maxClients, int maxCollections) {
        this(stores, replies, maxClients, maxCollections, GroupCommands.NONE);
    }

    /** As given, for a group that replicates more than points. */
    public StateMachine(
            StoreFactory stores, Replies replies, int maxClients, int maxCollections, GroupCommands commands) {
        this.commands = commands;
        this.stores = stores;
        this.writes = new ClientWrites(new ClientTable(maxClients), replies);
        this.limits = new StateLimits(maxClients, maxCollections);
        commands.bind(new StateRows(this::catalog, writes));
    }

    /** Leaves to somebody else the stores that are dropped or replaced. Before the apply agent runs. */
    public void disposeBy(StoreDisposal other) {
        disposal = other;
    }

    /** Returns the collections as of the last applied entry. Any thread. */
    public Catalog catalog() {
        return catalog;
    }

    /** Returns the limits as of the last applied entry. Any thread. */
    public StateLimits limits() {
        return limits;
    }

    /** Returns which entries changed something. Any thread, for what is applied. */
    public AppliedEffects effects() {
        return writes.effects();
    }

    /** Returns what the group replicates beside points. Its methods say which thread may use them. */
    public GroupCommands commands() {
        return commands;
    }

    /** Returns the index of the entry of group 0 that changed the collections last, as far as this group knows. Any thread. */
    public long catalogRevision() {
        return catalogRevision;
    }

    /**
     * Returns the collections as a data group is told of them. Any thread; in group 0, changes that are being applied are
     * either in it as a whole or not at all, and a revision never comes with fewer changes than it stands for.
     */
    public CatalogEntry catalogEntry() {
        // Written in the opposite order.
        long revision = catalogRevision;
        List<CollectionShape> shapes =
                catalog.all().stream().map(CollectionShape::of).toList();
        return new CatalogEntry(revision, nextCollectionId, shapes);
    }

    /** Returns the number of clients whose writes are remembered. Any thread. */
    public int clientCount() {
        return writes.clientCount();
    }

    /** Returns all of the state that is not in stores, as bytes. Thread: the apply agent's. */
    public byte[] save() {
        return StateCodec.encode(nextCollectionId, catalogRevision, catalog, commands.save(), writes.clients(), limits);
    }

    /**
     * Takes the state of an index in place of what there is, and discards the stores that it replaces. Thread: the apply
     * agent's, or before it runs.
     *
     * @param appliedIndex last entry that is part of the state
     * @param state        what {@link #save} returned
     * @param opened       the stores of that state by collection id
     */
    public void load(long appliedIndex, byte[] state, IntFunction<CollectionStore> opened) {
        ByteBuffer bytes = ByteBuffer.wrap(state);
        Catalog next = Catalog.EMPTY;
        for (CollectionShape found : StateCodec.decodeCollections(bytes)) {
            next = next.with(found.on(opened.apply(found.id())));
        }
        List<Collection> replaced = catalog.all();
        replaced.forEach(collection -> disposal.announce(collection.store()));
        expected.close();
        version = 2 * appliedIndex - 1;
        writes.effects().reset(appliedIndex);
        commands.load(StateCodec.decodeCommands(bytes));
        writes.load(bytes);
        limit(StateCodec.decodeLimits(bytes));
        nextCollectionId = StateCodec.nextCollectionId(state);
        catalog = next;
        catalogRevision = StateCodec.catalogRevision(state);
        version = 2 * appliedIndex;
        replaced.forEach(collection -> disposal.discard(collection.store()));
        commands.loaded();
    }

    @Override
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void apply(long entryIndex, short entryType, DirectBuffer payload, int offset, int length) {
        version++;
        index = entryIndex;
        writes.effects().note(entryIndex, false);
        if (entryType == EntryType.COMMAND.value()) {
            boolean isClientWrite = request.tryWrap(payload, offset, length) && request.operation().kind() == Operation.Kind.WRITE;
            if (!isClientWrite) {
                applyInternalCommand(payload, offset, length);
            } else if (writes.begin(index, request)) {
                handlers.get(request.operation()).apply(request, index, this, writes);
                assert writes.isFinished() : "The handler of " + request.operation() + " recorded no outcome";
            }
        }
        version++;
    }

    /** Applies a command that a node proposed itself. Such commands have no client, deduplication or reply. */
    @HotPath
    private void applyInternalCommand(DirectBuffer payload, int offset, int length) {
        int templateId = header.wrap(payload, offset).templateId();
        switch (templateId) {
            case TimeAdvanceDecoder.TEMPLATE_ID -> onTimeAdvance(payload, offset);
            case SetCatalogDecoder.TEMPLATE_ID -> onSetCatalog(CatalogEntry.decode(payload, offset));
            case SetLimitsDecoder.TEMPLATE_ID -> limit(StateLimits.decode(payload, offset));
            default -> onOther(templateId, payload, offset, length);
        }
    }

    private void onOther(int templateId, DirectBuffer payload, int offset, int length) {
        if (commands.apply(templateId, index, payload, offset, length)) {
            writes.effects().noteMoved(index, commands.movedShards());
            steps.record(templateId, index, payload, offset, length);
            return;
        }
        // Skipping it would let this replica's state differ from that of a replica that knows the command.
        throw new IllegalStateException("entry " + index + " holds command " + templateId
                + ", which this version does not know: run the version that wrote it, or a newer one");
    }

    /** Returns the checker for conditional writes. Apply thread only. */
    ExpectedVersions expectedVersions() {
        return expected;
    }

    /** Adds a collection as part of the entry being applied, and returns its id. */
    int createCollection(String name, int dimension, Metric metric) {
        int id = nextCollectionId;
        nextCollectionId = id + 1;
        catalog = catalog.with(new Collection(id, name, dimension, metric, stores.create(id, dimension, metric)));
        catalogRevision = index;
        return id;
    }

    /** Removes a collection as part of the entry being applied. */
    void dropCollection(Collection collection) {
        discard(collection, catalog.without(collection));
        catalogRevision = index;
    }

    /** Renames a collection as part of the entry being applied. */
    void renameCollection(Collection collection, String name) {
        catalog = catalog.without(collection).with(collection.named(name));
        catalogRevision = index;
    }

    /** Has a store that holds the same points take the place of a collection's, which is discarded. Thread: the apply agent's, between entries. */
    public void renew(Collection collection, CollectionStore store) {
        discard(collection, catalog.with(CollectionShape.of(collection).on(store)));
    }

    private void discard(Collection collection, Catalog next) {
        disposal.announce(collection.store());
        catalog = next;
        expected.forget(collection.id());
        disposal.discard(collection.store());
    }

    /** A data group learns of the collections: those that it does not have are made, those that are gone are removed. */
    private void onSetCatalog(CatalogEntry told) {
        if (told.revision() <= catalogRevision) {
            return;
        }
        Set<Integer> live = new HashSet<>();
        told.collections().forEach(shape -> live.add(shape.id()));
        for (Collection collection : catalog.all()) {
            if (!live.contains(collection.id())) {
                discard(collection, catalog.without(collection));
            }
        }
        Catalog next = catalog.renamed(told.collections());
        for (CollectionShape shape : told.collections()) {
            if (next.byId(shape.id()) == null) {
                next = next.with(shape.on(stores.create(shape.id(), shape.dimension(), shape.metric())));
            }
        }
        catalog = next;
        nextCollectionId = told.nextCollectionId();
        catalogRevision = told.revision();
    }

    /** Lower limits take nothing away that is there. */
    private void limit(StateLimits next) {
        writes.clients().maxClients(next.maxClients());
        limits = next;
    }

    /** Time passes for all replicas alike, and clients that wrote nothing for long are forgotten. */
    private void onTimeAdvance(DirectBuffer payload, int offset) {
        advance.wrapAndApplyHeader(payload, offset, header);
        writes.advance(advance.elapsedMs(), advance.expiryMs());
        timeAdvances++;
    }

    /** Returns how many of the entries that this object has applied only let time pass. Thread: the apply agent's. */
    public long timeAdvances() {
        return timeAdvances;
    }

    /**
     * Reads the applied index and the hash of the state at that index as one pair.
     *
     * @return false when entries were being applied all the while; try again
     */
    public boolean sample(StateSample sample) {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            long before = version;
            if ((before & 1) == 0) {
                long hash = commands.hash() * 31 + catalogRevision * 0xBF58_476D_1CE4_E5B9L + limits.hash();
                sample.set(before / 2, catalog.hash() + writes.clients().hash() + hash, catalog.points());
                if (version == before) {
                    return true;
                }
            }
            Thread.onSpinWait();
        }
        return false;
    }

    /** Closes the stores. The apply agent must have stopped. */
    @Override
    public void close() {
        expected.close();
        catalog.all().forEach(collection -> collection.store().close());
    }
}
