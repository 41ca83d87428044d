package io.grape.simulation.node;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ExpirePointsDecoder;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.raft.pipeline.EntryApplier;
import io.grape.simulation.move.LoggedMigrationCommand;
import io.grape.simulation.move.ReplicaMoveTracker;
import io.grape.simulation.world.CatalogLoss;
import io.grape.simulation.world.ChunkLoss;
import io.grape.simulation.world.VirtualNetwork;
import io.grape.store.apply.Candidates;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.Replies;
import io.grape.store.request.UpdateCounts;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StateSample;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.search.StoreView;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Wraps a replica's state machine and reports applied entries, executed writes and state hashes to the observer. Also
 * injects the defects that affect the apply path.
 */
final class CheckedApplier implements EntryApplier, Replies {
    /** All write messages start with the same five fields, so the upsert offsets apply to each. */
    private static final int CLIENT_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + UpsertDecoder.clientIdEncodingOffset();

    private static final int SEQUENCE_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + UpsertDecoder.sequenceEncodingOffset();
    private static final int NO_TEMPLATE = -1;
    private static final int SKIP_INTERVAL = 100;
    private static final int SCAN_INTERVAL = 3;
    private static final long PRIME = 0x100_0000_01B3L;

    private final int nodeId;
    private final int groupId;
    private final Replies replies;
    private final NodeObserver observer;
    private final Defect defect;
    private final ChunkLoss chunkLoss;
    private final CatalogLoss catalogLoss;
    private StateMachine state;
    private long clientId;
    private long sequence;
    private Runnable pendingReport = () -> {};

    /**
     * Creates an applier.
     *
     * @param replies receives the state machine's responses
     * @param observer notified of each applied entry and executed write
     */
    @SuppressWarnings("NullAway.Init") // state is set later to break a circular dependency
    CheckedApplier(
            int nodeId, int groupId, Replies replies, NodeObserver observer, Defect defect, VirtualNetwork network) {
        this.nodeId = nodeId;
        this.groupId = groupId;
        this.replies = replies;
        this.observer = observer;
        this.defect = defect;
        this.chunkLoss = network.chunkLoss();
        this.catalogLoss = network.catalogLoss();
    }

    void state(StateMachine machine) {
        state = machine;
    }

    @Override
    public void apply(long index, short entryType, DirectBuffer payload, int offset, int length) {
        boolean isClientWrite = entryType == EntryType.COMMAND.value() && isWrite(payload, offset);
        if (isClientWrite) {
            clientId = payload.getLong(offset + CLIENT_OFFSET, ByteOrder.LITTLE_ENDIAN);
            sequence = payload.getLong(offset + SEQUENCE_OFFSET, ByteOrder.LITTLE_ENDIAN);
        }
        int template = entryType == EntryType.COMMAND.value()
                ? LoggedMigrationCommand.templateOf(payload, offset)
                : NO_TEMPLATE;
        if (isLost(template, index)) {
            state.apply(index, EntryType.NO_OP.value(), payload, offset, 0);
        } else if (isClientWrite && defect == Defect.SKIPPED_APPLY && (index + nodeId) % SKIP_INTERVAL == 0) {
            state.apply(index, EntryType.NO_OP.value(), payload, offset, 0);
        } else if (isClientWrite && defect == Defect.NO_DEDUPLICATION) {
            state.apply(index, entryType, withUniqueClientId(index, payload, offset, length), 0, length);
        } else if (template == UpdateDecoder.TEMPLATE_ID) {
            applyUpdate(index, payload, offset, length);
        } else if (template == ExpirePointsDecoder.TEMPLATE_ID && defect == Defect.EXPIRY_IGNORES_RENEWAL) {
            ExpiryBatch batch = ExpiryBatch.decode(payload, offset);
            DirectBuffer later = new ExpiryBatch(
                            batch.collectionId(), batch.schemaVersion(), 2 * batch.nowMs(), batch.points())
                    .encode();
            state.apply(index, entryType, later, 0, later.capacity());
        } else if (template == SetCatalogDecoder.TEMPLATE_ID && defect == Defect.DROP_LOSES_POINT) {
            state.apply(index, entryType, payload, offset, length);
            state.stores().collections().dropped().forEach(dropped -> deleteOnePoint(dropped.store()));
        } else {
            state.apply(index, entryType, payload, offset, length);
        }
        if (state.isApplying()) {
            UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
            copy.putBytes(0, payload, offset, length);
            pendingReport = () -> report(index, entryType, copy, 0, length);
        } else {
            report(index, entryType, payload, offset, length);
        }
    }

    private boolean isLost(int template, long index) {
        return (template == ImportChunkDecoder.TEMPLATE_ID && defect.losesChunks() && chunkLoss.isLost(groupId, index))
                || (template == SetCatalogDecoder.TEMPLATE_ID && catalogLoss.isLost(groupId, index));
    }

    /** Deletes the point with the lowest id, so that all replicas still agree. */
    private static void deleteOnePoint(CollectionStore store) {
        StoreView view = store.writerView();
        IntStream.range(0, view.rowCount())
                .filter(view::isLive)
                .mapToLong(view::idLow)
                .min()
                .ifPresent(id -> store.delete(0, id));
        store.publish();
    }

    /** One replica in three ignores the candidates and scans, so the state hashes compare the two ways at every entry. */
    private void applyUpdate(long index, DirectBuffer payload, int offset, int length) {
        RequestView update = new RequestView();
        update.tryWrap(payload, offset, length);
        MutableDirectBuffer copy = update.detach();
        int candidateBytes = Candidates.length(update);
        if (defect == Defect.STALE_CANDIDATES && candidateBytes > 0) {
            copy.putLong(length - candidateBytes, index - 1, ByteOrder.LITTLE_ENDIAN);
        }
        int appliedLength = (index + nodeId) % SCAN_INTERVAL == 0 ? Candidates.remove(update) : length;
        DataStateMachine data = (DataStateMachine) state;
        long writesBefore = data.filteredWrites();
        long scansBefore = data.filteredWriteScans();
        state.apply(index, EntryType.COMMAND.value(), copy, 0, appliedLength);
        if (data.filteredWrites() > writesBefore) {
            observer.onFilteredWrite(data.filteredWriteScans() > scansBefore);
        }
    }

    @Override
    public boolean isApplying() {
        return state.isApplying();
    }

    @Override
    public void resume() {
        state.resume();
        if (!state.isApplying()) {
            pendingReport.run();
        }
    }

    private void report(long index, short entryType, DirectBuffer payload, int offset, int length) {
        StateSample sample = state.sample();
        if (sample == null) {
            throw new IllegalStateException(
                    "cannot sample the state of node " + nodeId + ": entry " + index + " is still being applied");
        }
        if (entryType == EntryType.COMMAND.value()
                && LoggedMigrationCommand.isMigrationTemplate(LoggedMigrationCommand.templateOf(payload, offset))) {
            observer.onMigrationCommand(nodeId, groupId, index, payload, offset, length, state);
        }
        if (entryType == EntryType.COMMAND.value() && !isWrite(payload, offset)) {
            observer.onInternalCommand(groupId, index, state);
        }
        if (groupId == HostedGroups.METADATA) {
            observer.onCatalog(state.catalog());
        }
        if (ReplicaMoveTracker.isPlacementEntry(entryType, payload, offset)) {
            observer.onPlacementEntry(
                    new ReplicaMoveTracker.ReplicaEntry(nodeId, groupId, index, entryType, payload, offset, length));
        }
        // A quarantined replica has no state hash. NodeProcess fails the run unless the corruption was injected.
        if (!state.quarantine().isActive()) {
            observer.onApplied(nodeId, groupId, index, hash(entryType, payload, offset, length), sample.hash());
        }
    }

    /** Returns whether a command is a client write rather than an internal proposal. */
    private static boolean isWrite(DirectBuffer payload, int offset) {
        int template =
                payload.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                        & 0xFFFF;
        Operation operation = Operation.of(template);
        return operation != null && operation.kind() == Operation.Kind.WRITE;
    }

    private static DirectBuffer withUniqueClientId(long index, DirectBuffer payload, int offset, int length) {
        UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        copy.putBytes(0, payload, offset, length);
        copy.putLong(CLIENT_OFFSET, -index, ByteOrder.LITTLE_ENDIAN);
        return copy;
    }

    static long hash(short entryType, DirectBuffer payload, int offset, int length) {
        long hash = entryType + PRIME;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ payload.getByte(offset + i)) * PRIME;
        }
        return hash;
    }

    @Override
    public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {
        written(sessionId, correlationId, index, changed, 0, duplicate);
    }

    @Override
    public void written(long sessionId, long correlationId, long index, int changed, int replaced, boolean duplicate) {
        if (!duplicate) {
            observer.onExecuted(nodeId, groupId, index, clientId, sequence);
        }
        replies.written(sessionId, correlationId, index, changed, replaced, duplicate);
    }

    @Override
    public void updated(long sessionId, long correlationId, long index, UpdateCounts counts, boolean duplicate) {
        if (!duplicate) {
            observer.onExecuted(nodeId, groupId, index, clientId, sequence);
        }
        replies.updated(sessionId, correlationId, index, counts, duplicate);
    }

    @Override
    public void rejected(long sessionId, long correlationId, ErrorCode code) {
        replies.rejected(sessionId, correlationId, code);
    }

    @Override
    public void versionMismatch(long sessionId, long correlationId, int point, long currentVersion) {
        replies.versionMismatch(sessionId, correlationId, point, currentVersion);
    }
}
