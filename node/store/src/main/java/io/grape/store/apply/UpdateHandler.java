package io.grape.store.apply;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.engine.trace.RequestTrace;
import io.grape.engine.update.CompiledBatch;
import io.grape.model.log.LogDecoder;
import io.grape.model.update.Update;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.request.Rejections;
import io.grape.store.state.WriteHandler;
import java.util.BitSet;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Applies a list of general write operations atomically. */
final class UpdateHandler implements WriteHandler<DataStateMachine> {
    private final UpdateDecoder decoder = new UpdateDecoder();

    @Override
    public boolean isSliced() {
        return true;
    }

    /** {@code WriteAdmission} checks the operations on another thread. */
    @Override
    public ErrorCode validate(RequestView request, DataStateMachine state, NodeLimits limits) {
        return ErrorCode.OK;
    }

    @Override
    public void apply(RequestView request, long index, DataStateMachine state, WriteDeduplicator outcome) {
        Collection collection = state.catalog().live(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return;
        }
        BitSet shards = Ownership.shardsOf(request);
        ErrorCode ownership = Ownership.check(request, shards, state.shards());
        if (ownership != ErrorCode.OK) {
            outcome.finishOwnershipError(ownership);
            return;
        }
        // Checked here and not before the append, so that a retry of an applied update gets its recorded outcome.
        if (!collection.matchesName(request.nameHash())) {
            outcome.finishRejected(ErrorCode.STALE_CATALOG);
            return;
        }
        RequestTrace trace = state.beginTrace(request);
        trace.resume();
        UnsafeBuffer body = new UnsafeBuffer();
        request.decode(decoder).skipShards();
        decoder.wrapOperations(body);
        List<Update> operations;
        try {
            operations = LogDecoder.updates(body);
        } catch (RuntimeException unreadable) {
            state.skipWrite(unreadable);
            return;
        }
        CompiledBatch batch;
        try {
            batch = new CompiledBatch(operations, collection.schema(), state.featureVersion());
        } catch (GrapeException invalid) {
            outcome.finishRejected(invalid);
            return;
        } catch (RuntimeException bug) {
            state.skipWrite(bug);
            return;
        }
        var allowance = new StorageAllowance(decoder.storageLimit(), decoder.isDiskLimit() == BooleanType.TRUE);
        var examined = new ExaminedRows(batch, collection);
        if (batch.hasConditionalScan()) {
            Candidates candidates = Candidates.of(request);
            // Before an activation, the leader may have evaluated the filters with another meaning.
            boolean usesCandidates =
                    candidates != null && candidates.index() >= state.activationIndex() && examined.tryUse(candidates);
            state.onFilteredWrite(!usesCandidates);
        }
        trace.pause();
        state.continueWith(
                new UpdateTask(batch, examined, request, allowance, collection, index, state, outcome, trace));
    }
}
