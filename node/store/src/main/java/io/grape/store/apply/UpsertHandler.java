package io.grape.store.apply;

import io.grape.codecs.BackPressure;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import io.grape.store.request.UpsertView;
import io.grape.store.state.WriteHandler;
import io.grape.store.state.WriteLimits;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorValidator;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Inserts or replaces a batch of points atomically. */
final class UpsertHandler implements WriteHandler<DataStateMachine> {
    private final ExpectedVersionChecker expected = new ExpectedVersionChecker();
    private final UpsertView upsert = new UpsertView();
    private final Row row = new Row();
    private final VectorValidator vectorValidator = new VectorValidator();
    private final DatatypeCheck datatypes = new DatatypeCheck();

    @Override
    @HotPath
    public ErrorCode validate(RequestView request, DataStateMachine state, WriteLimits limits) {
        upsert.wrap(request.buffer(), request.offset());
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            return Rejections.unknownCollection(request);
        }
        // The schema may have changed since a named upsert was applied, and its retry must get the recorded outcome.
        boolean isCheckedInApply = request.has(RequestField.NAME_HASH);
        if (upsert.dimension() < 1 || (upsert.dimension() != collection.dimension() && !isCheckedInApply)) {
            return Rejections.dimensionMismatch(request, upsert.dimension(), collection);
        }
        if (!upsert.isConsistent()) {
            return ErrorCode.MALFORMED_MESSAGE;
        }
        ErrorCode code = StorageAdmission.check(
                request, state, limits, collection, StorageAdmission.plainPointBytes(collection));
        if (code != ErrorCode.OK) {
            return code;
        }
        code = checkPoints(request, limits.node());
        if (code == ErrorCode.OK) {
            code = datatypes.check(request, upsert, collection);
        }
        if (code == ErrorCode.OK) {
            code = Ownership.checkBeforeAppend(request, state.shards());
        }
        // Back-pressure is checked last, because points that pass it are counted as written.
        return code == ErrorCode.OK && !upsert.isBulk() && collection.store().shouldThrottle(upsert.count())
                ? BackPressure.INDEXING.reject(request)
                : code;
    }

    @Override
    @HotPath
    public void apply(RequestView request, long index, DataStateMachine state, WriteDeduplicator outcome) {
        upsert.wrap(request.buffer(), request.offset());
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return;
        }
        if (!collection.matchesName(request.nameHash())) {
            outcome.finishRejected(ErrorCode.STALE_CATALOG);
            return;
        }
        if (collection.dimension() != upsert.dimension()) {
            outcome.finishRejected(Rejections.dimensionMismatch(request, upsert.dimension(), collection));
            return;
        }
        OwnedShards owned = state.shards();
        ErrorCode ownership = Ownership.check(request, owned);
        if (ownership != ErrorCode.OK) {
            outcome.finishOwnershipError(ownership);
            return;
        }
        int count = upsert.count();
        for (int i = 0; i < count; i++) {
            int bytes = upsert.dimension() * Float.BYTES + upsert.payloadLength(i);
            owned.recordWrite(collection.id(), upsert.idHigh(i), upsert.idLow(i), bytes);
        }
        if (!expected.allMatch(collection, upsert)) {
            outcome.finishVersionMismatch(expected.mismatchPosition(), expected.actualVersion());
            return;
        }
        long sizeBefore = collection.store().size();
        writePoints(collection, owned, index);
        outcome.finish(count, count - (int) (collection.store().size() - sizeBefore));
    }

    @HotPath
    private ErrorCode checkPoints(RequestView request, NodeLimits limits) {
        int payloadOffset = upsert.payloadsOffset();
        for (int i = 0; i < upsert.count(); i++) {
            if (upsert.payloadLength(i) > limits.maxPayloadLength()) {
                return payloadTooLarge(request, i, limits);
            }
            ErrorCode code = upsert.payloadLength(i) == 0 ? ErrorCode.OK : checkPayload(request, i, payloadOffset);
            if (code != ErrorCode.OK) {
                return code;
            }
            payloadOffset += upsert.payloadLength(i);
            boolean isValid = vectorValidator.isValid(upsert.buffer(), upsert.vectorOffset(i), upsert.dimension());
            if (!isValid) {
                return Rejections.invalidVector(
                        request, Rejections.describePoint(request, i), upsert.vectorOffset(i), upsert.dimension());
            }
        }
        return ErrorCode.OK;
    }

    @HotPath
    private void writePoints(Collection collection, OwnedShards owned, long index) {
        DirectBuffer message = upsert.buffer();
        CollectionStore store = collection.store();
        int payloadOffset = upsert.payloadsOffset();
        int count = upsert.count();

        for (int i = 0; i < count; i++) {
            int payloadLength = upsert.payloadLength(i);
            long version = owned.versionOf(collection.id(), upsert.idHigh(i), upsert.idLow(i), index);
            store.put(row.reset(upsert.idHigh(i), upsert.idLow(i), version)
                    .putDense(Objects.requireNonNull(collection.defaultColumn()), message, upsert.vectorOffset(i))
                    .putPayload(message, payloadOffset, payloadLength));
            payloadOffset += payloadLength;
        }
        store.publish();
        if (owned.tracksChanges()) {
            for (int i = 0; i < count; i++) {
                owned.onPointChanged(collection.id(), upsert.idHigh(i), upsert.idLow(i), index);
            }
        }
    }

    private ErrorCode checkPayload(RequestView request, int point, int offset) {
        byte[] json = new byte[upsert.payloadLength(point)];
        upsert.buffer().getBytes(offset, json);
        try {
            Payloads.checkText(json);
            return ErrorCode.OK;
        } catch (ModelException invalid) {
            return request.reject(
                    invalid.code(), Rejections.describePoint(request, point) + ": " + invalid.getMessage());
        }
    }

    private ErrorCode payloadTooLarge(RequestView request, int point, NodeLimits limits) {
        return request.reject(
                ErrorCode.PAYLOAD_TOO_LARGE,
                Rejections.describePoint(request, point) + " has a payload of " + upsert.payloadLength(point)
                        + " bytes, but the maximum is " + limits.maxPayloadLength()
                        + "; store large documents elsewhere and put a reference in the payload");
    }
}
