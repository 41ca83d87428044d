package io.grape.store.apply;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.update.WriteExpiry;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.DenseVector;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.ownership.ListedPoints;
import io.grape.store.request.Rejections;
import io.grape.store.request.UpsertView;
import io.grape.store.state.WriteHandler;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorValidator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Inserts or replaces a batch of points atomically. */
final class UpsertHandler implements WriteHandler<DataStateMachine> {
    private final ListedPoints points = new ListedPoints();
    private final UpsertView upsert = new UpsertView();
    private final Row row = new Row();
    private final VectorValidator vectorValidator = new VectorValidator();
    private final DatatypeCheck datatypes = new DatatypeCheck();

    @Override
    @HotPath
    public ErrorCode validate(RequestView request, DataStateMachine state, NodeLimits limits) {
        upsert.wrap(request.buffer(), request.offset());
        Collection collection = state.catalog().live(request.collectionId());
        if (collection == null) {
            return Rejections.unknownCollection(request);
        }
        DenseVector vector = findVector(collection);
        // The schema may have changed since a checked upsert was applied, and its retry must get the recorded outcome.
        if (upsert.dimension() < 1 || (vector == null && !request.isChecked())) {
            return Rejections.vectorMismatch(request, collection, upsert.vectorName(), upsert.dimension());
        }
        if (!upsert.isConsistent()) {
            return ErrorCode.MALFORMED_MESSAGE;
        }
        ErrorCode code = checkPoints(request, collection, limits);
        // Apply rejects a request for another schema.
        if (code == ErrorCode.OK && vector != null && collection.matchesName(request.nameHash())) {
            code = datatypes.check(request, upsert, vector.definition());
        }
        return code;
    }

    @Override
    @HotPath
    public void apply(RequestView request, long index, DataStateMachine state, WriteDeduplicator outcome) {
        Collection collection = PlainPreconditions.findTarget(request, points, state, outcome);
        if (collection == null) {
            return;
        }
        upsert.wrap(request.buffer(), request.offset());
        DenseVector vector = findVector(collection);
        Expiry expiry = state.expiryFor(request, collection);
        if (vector == null) {
            outcome.finishRejected(
                    Rejections.vectorMismatch(request, collection, upsert.vectorName(), upsert.dimension()));
        } else if (PlainPreconditions.checkPoints(request, points, collection, expiry, true, outcome)) {
            long sizeBefore = collection.store().size() - countExpired(collection, expiry);
            writePoints(state.beginWrite(collection, index), vector.column());
            int inserted = (int) (collection.store().size() - sizeBefore);
            outcome.finish(upsert.count(), upsert.count() - inserted);
        }
    }

    /** Counts the distinct listed points that have expired, which the upsert inserts instead of replacing. */
    private long countExpired(Collection collection, Expiry expiry) {
        if (collection.schema().expiryField() == null) {
            return 0;
        }
        return IntStream.range(0, points.count())
                .filter(i -> PlainPreconditions.isExpired(points, i, collection, expiry))
                .mapToObj(i -> new PointId(points.idHigh(i), points.idLow(i)))
                .distinct()
                .count();
    }

    /** Returns the vector with the name and the dimension of the upsert, or null. */
    @HotPath
    private @Nullable DenseVector findVector(Collection collection) {
        DenseVector vector = collection.denseVector(upsert.vectorName());
        return vector != null && vector.dimension() == upsert.dimension() ? vector : null;
    }

    @HotPath
    private ErrorCode checkPoints(RequestView request, Collection collection, NodeLimits limits) {
        int payloadOffset = upsert.payloadsOffset();
        for (int i = 0; i < upsert.count(); i++) {
            if (upsert.payloadLength(i) > limits.maxPayloadLength()) {
                return payloadTooLarge(request, i, limits);
            }
            ErrorCode code =
                    upsert.payloadLength(i) == 0 ? ErrorCode.OK : checkPayload(request, collection, i, payloadOffset);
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
    private void writePoints(PointWriter writer, Column column) {
        DirectBuffer message = upsert.buffer();
        int payloadOffset = upsert.payloadsOffset();
        for (int i = 0; i < upsert.count(); i++) {
            long idHigh = points.idHigh(i);
            long idLow = points.idLow(i);
            row.reset(idHigh, idLow, writer.versionOf(idHigh, idLow)).putDense(column, message, upsert.vectorOffset(i));
            if (points.key() != null) {
                row.putOpaque(Column.KEYED_ID, points.keyedId(i).toBytes());
            }
            writer.put(row.putPayload(message, payloadOffset, upsert.payloadLength(i)));
            payloadOffset += upsert.payloadLength(i);
        }
        writer.publish();
    }

    private ErrorCode checkPayload(RequestView request, Collection collection, int point, int offset) {
        byte[] json = new byte[upsert.payloadLength(point)];
        upsert.buffer().getBytes(offset, json);
        try {
            Payloads.checkText(json);
            PayloadPath expiryField = collection.schema().expiryField();
            if (expiryField != null && collection.matchesName(request.nameHash())) {
                WriteExpiry.check(Payloads.parse(json), expiryField);
            }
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
