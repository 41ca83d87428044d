package io.grape.store.apply;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.model.Validation;
import io.grape.model.log.LogDecoder;
import io.grape.query.trace.RequestTrace;
import io.grape.query.update.CompiledBatch;
import io.grape.query.update.PointDraft;
import io.grape.store.catalog.Collection;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.request.Rejections;
import io.grape.store.state.WriteHandler;
import io.grape.store.state.WriteLimits;
import java.util.BitSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies a list of general write operations atomically.
 *
 * <p>Validation reads only the envelope, because decoding the operations on the ingress thread would delay replication
 * for all groups. {@code UpdateValidator} checks them on another thread.
 */
final class UpdateHandler implements WriteHandler<DataStateMachine> {
    private final UpdateDecoder decoder = new UpdateDecoder();

    @Override
    public boolean isSliced() {
        return true;
    }

    /** Also points the request at a copy of its frame that carries the leader's {@link StorageAllowance}. */
    @Override
    public ErrorCode validate(RequestView request, DataStateMachine state, WriteLimits limits) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            return Rejections.unknownCollection(request);
        }
        BitSet shards = readShards(request);
        if (state.shards().throttled().containsAny(shards)) {
            return BackPressure.MIGRATION.reject(request);
        }
        ErrorCode code = Ownership.check(request, shards, state.shards());
        // After NOT_OWNER the client sends the operations with a new sequence number. That outcome must therefore be
        // recorded through the log, or another attempt that is still in transit could be applied as well.
        if (code != ErrorCode.OK && code != ErrorCode.NOT_OWNER) {
            return code;
        }
        int points = Math.min(decoder.vectorPoints(), request.length());
        ErrorCode space =
                StorageAdmission.checkDisk(request, state, collection, PointDraft.fixedRowBytes(collection.schema()));
        // An update without vectors may need no space, which its allowance decides.
        if (space == ErrorCode.BACK_PRESSURE || (space != ErrorCode.OK && points > 0)) {
            return space;
        }
        if (points > 0 && collection.store().shouldThrottle(points)) {
            return BackPressure.INDEXING.reject(request);
        }
        StorageAllowance allowance =
                StorageAllowance.measure(state, collection, request.length(), limits.maxInFlightBytes());
        new UpdateEncoder()
                .wrap(request.detach(), MessageHeaderEncoder.ENCODED_LENGTH)
                .storageLimit(allowance.limit())
                .isDiskLimit(allowance.isDiskLimit() ? BooleanType.TRUE : BooleanType.FALSE);
        return ErrorCode.OK;
    }

    @Override
    public void apply(RequestView request, long index, DataStateMachine state, WriteDeduplicator outcome) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return;
        }
        BitSet shards = readShards(request);
        ErrorCode ownership = Ownership.check(request, shards, state.shards());
        if (ownership != ErrorCode.OK) {
            outcome.finishOwnershipError(ownership);
            return;
        }
        // Checked here and not before the append, so that a retry of an applied update gets its recorded outcome.
        if (!collection.matchesName(decoder.nameHash())) {
            outcome.finishRejected(ErrorCode.STALE_CATALOG);
            return;
        }
        RequestTrace trace = state.beginTrace(request);
        trace.resume();
        UnsafeBuffer body = new UnsafeBuffer();
        decoder.wrapOperations(body);
        CompiledBatch batch;
        try {
            batch = Validation.skippedIn(() -> new CompiledBatch(LogDecoder.updates(body), collection.schema()));
        } catch (GrapeException invalid) {
            outcome.finishRejected(invalid);
            return;
        } catch (RuntimeException bug) {
            // Nothing has changed, and every replica fails alike. Stopping would stop them all, again at each restart.
            outcome.finishRejected(new GrapeException(ErrorCode.INTERNAL, "cannot decode the operations: " + bug));
            return;
        }
        var allowance = new StorageAllowance(decoder.storageLimit(), decoder.isDiskLimit() == BooleanType.TRUE);
        trace.pause();
        state.continueWith(new UpdateTask(batch, shards, allowance, collection, index, state, outcome, trace));
    }

    private BitSet readShards(RequestView request) {
        byte[] bits = new byte[request.decode(decoder).shardsLength()];
        decoder.getShards(bits, 0, bits.length);
        return BitSet.valueOf(bits);
    }
}
