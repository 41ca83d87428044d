package io.grape.store.apply;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportRowsDecoder;
import io.grape.engine.filter.KeyedRows;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.Sharding;
import io.grape.store.catalog.Collection;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import io.grape.store.state.WriteHandler;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes rows in their stored form, atomically and without indexing back-pressure. A client can compute checksums, so
 * the values are checked like any other input.
 */
final class ImportHandler implements WriteHandler<DataStateMachine> {
    private final ImportRowsDecoder decoder = new ImportRowsDecoder();

    @Override
    public ErrorCode validate(RequestView request, DataStateMachine state, NodeLimits limits) {
        int count = request.decode(decoder).rowCount();
        int max = limits.maxBatchPoints();
        if (count < 1 || count > max) {
            return Rejections.invalidBatchSize(request, count, "rows", max);
        }
        DirectBuffer rows = new UnsafeBuffer();
        decoder.wrapRows(rows);
        int end = decodableBytes(rows);
        return end == rows.capacity() ? ErrorCode.OK : request.reject(undecodable(end));
    }

    @Override
    public void apply(RequestView request, long index, DataStateMachine state, WriteDeduplicator outcome) {
        Collection collection = state.catalog().live(request.collectionId());
        if (collection == null) {
            outcome.finishRejected(Rejections.unknownCollection(request));
            return;
        }
        DirectBuffer rows = new UnsafeBuffer();
        request.decode(decoder).wrapRows(rows);
        ErrorCode ownership;
        try {
            ownership = check(rows, collection, state.shards());
        } catch (GrapeException invalid) {
            if (decodableBytes(rows) < rows.capacity()) {
                state.skipWrite(invalid);
            } else {
                outcome.finishRejected(invalid);
            }
            return;
        }
        if (ownership != ErrorCode.OK) {
            outcome.finishOwnershipError(ownership);
            return;
        }
        long sizeBefore = collection.store().size();
        write(rows, state.beginWrite(collection, index));
        outcome.finish(
                decoder.rowCount(),
                decoder.rowCount() - (int) (collection.store().size() - sizeBefore));
    }

    /** Returns whether the group may write the rows, or throws if one is invalid. */
    private ErrorCode check(DirectBuffer rows, Collection collection, OwnedShards owned) {
        RowValidator validator = new RowValidator(collection.columns());
        Row row = new Row();
        Row stored = new Row();
        int count = 0;
        for (int offset = 0; offset < rows.capacity(); offset += row.encodedLength()) {
            if (!row.decode(rows, offset, rows.capacity() - offset)) {
                throw undecodable(offset);
            }
            validator.check(row);
            ErrorCode code = owned.checkOwnership(collection.id(), row.idHigh(), row.idLow());
            if (code != ErrorCode.OK) {
                return code;
            }
            if (collection.schema().sharding() == Sharding.BY_KEY) {
                checkCollisions(row, collection.store().writerView(), stored);
            }
            count++;
        }
        Checks.range("rowCount", decoder.rowCount(), count, count);
        return ErrorCode.OK;
    }

    /** A restore sends its rows in parallel, so a point may arrive before its key's record. */
    private static void checkCollisions(Row row, StoreView view, Row scratch) {
        KeyedId point = row.has(Column.KEYED_ID.id()) ? KeyedRows.identity(row) : null;
        ShardKey key = point == null ? KeyedRows.key(row) : point.key();
        int keyRecord = view.find(row.idHigh() & StoredIds.PREFIX_MASK, 0);
        if (keyRecord != StoreView.NO_ROW
                && !KeyedRows.holds(view, keyRecord, Column.SHARD_KEY, key.toBytes(), scratch)) {
            throw KeyedRows.collision("shard key " + key);
        }
        int existing = view.find(row.idHigh(), row.idLow());
        if (point != null
                && existing != StoreView.NO_ROW
                && !KeyedRows.holds(view, existing, Column.KEYED_ID, point.toBytes(), scratch)) {
            throw KeyedRows.collision("point " + point);
        }
    }

    /** Returns the offset of the first row that cannot be decoded, or the length of the rows. */
    private static int decodableBytes(DirectBuffer rows) {
        Row row = new Row();
        int offset = 0;
        while (row.decode(rows, offset, rows.capacity() - offset)) {
            offset += row.encodedLength();
        }
        return offset;
    }

    private static ModelException undecodable(int offset) {
        return ModelException.badRequest(
                "the row at offset " + offset + " is truncated or fails its checksum; verify the backup");
    }

    private static void write(DirectBuffer rows, PointWriter writer) {
        Row row = new Row();
        for (int offset = 0; row.decode(rows, offset, rows.capacity() - offset); offset += row.encodedLength()) {
            // The source's versions could exceed those that this group assigns later.
            writer.put(row.version(writer.versionOf(row.idHigh(), row.idLow())));
        }
        writer.publish();
    }
}
