package io.grape.reads.points;

import io.grape.codecs.BackPressure;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ExportPastRowsDecoder;
import io.grape.codecs.sbe.ExportPinnedRowsDecoder;
import io.grape.codecs.sbe.ExportRowsDecoder;
import io.grape.codecs.sbe.ExportedRowsEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.QueryReplyEncoder;
import io.grape.common.security.Principal;
import io.grape.engine.stage.StageExecutor;
import io.grape.model.Checks;
import io.grape.model.PointId;
import io.grape.model.schema.VectorColumn;
import io.grape.shards.ShardCoverage;
import io.grape.store.backup.BackupPins;
import io.grape.store.backup.PinnedState;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.history.PastView;
import io.grape.store.history.ReplicaHistory;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import io.grape.store.request.ResponseSender;
import io.grape.vectors.PastRows;
import io.grape.vectors.RowArchive;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.RowCursor;
import io.grape.vectors.search.StoreView;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;

/** Returns the stored rows of a range of ids, or only their digest, from the latest, a pinned or an earlier state. */
public final class ExportHandler implements ReadHandler {
    private static final int MAX_PAGE_BYTES = 16 << 20;

    /** The first group to fill its share ends the page, so no share is less than 1 / this. */
    private static final int MIN_SHARE_DIVISOR = 16;

    private static final int HEADROOM_BYTES = 64 << 10;
    private static final PointId NO_END = PointId.of(0);

    private final QueryContext context;
    private final ResponseSender replies;
    private final ResultReservation reservation;
    private final CollectionRead read;
    private final ExportRowsDecoder export = new ExportRowsDecoder();

    public ExportHandler(QueryContext context, ResponseSender replies) {
        this.context = context;
        this.replies = replies;
        this.reservation = new ResultReservation(context.resultBudget());
        this.read = new CollectionRead(context);
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        Checks.range("pageBytes", request.decode(export).pageBytes(), 1, MAX_PAGE_BYTES);
        if (request.operation() == Operation.EXPORT_PINNED_ROWS) {
            return exportPinned(request, group, meter);
        }
        if (request.operation() == Operation.EXPORT_PAST_ROWS) {
            return exportPast(request, group, meter);
        }
        try {
            ErrorCode code = read.find(request, group);
            code = code == ErrorCode.OK ? read.begin() : code;
            if (code == ErrorCode.OK) {
                PointId from = new PointId(export.from().high(), export.from().low());
                RowCursor rows = read.ownership()
                        .visibleRows(read.collection(), read.view(), meter)
                        .ascendingIdsWithKeyRecords(from);
                reply(
                        group.groupId(),
                        read.index(),
                        read.ownership().coverage(),
                        new PastRows(read.view(), rows),
                        _ -> true,
                        meter);
            }
            return code;
        } finally {
            read.end(meter);
            reservation.release();
        }
    }

    private ErrorCode exportPinned(RequestView request, HostedGroup group, ReadMeter meter) {
        ExportPinnedRowsDecoder message = request.decode(new ExportPinnedRowsDecoder());
        PinnedState state = group.state().stores().pins().find(message.pinId(), message.pinIndex());
        if (state == null) {
            throw BackupPins.lost();
        }
        PinnedState.Store pinned = state.stores().get(request.collectionId());
        if (pinned == null) {
            return Rejections.unknownCollection(request);
        }
        // The authorizer has checked the current name, if there is one. A collection may have had another owner when it
        // was pinned.
        Principal caller = replies.principal(request.sessionId());
        if (caller.isScoped() && !pinned.collection().isAccessibleTo(caller)) {
            return ErrorCode.FORBIDDEN;
        }
        byte[] omitted = new byte[message.omittedShardsLength()];
        message.getOmittedShards(omitted, 0, omitted.length);
        try (StoreView view = pinned.store().newView()) {
            pinned.begin().accept(view);
            replyWithin(without(state.version().shards(), omitted), group, state.index(), view, List.of(), meter);
            return ErrorCode.OK;
        } catch (VectorsException failure) {
            throw failure.reason() == Reason.STORE_CLOSED ? BackupPins.lost() : failure;
        }
    }

    private ErrorCode exportPast(RequestView request, HostedGroup group, ReadMeter meter) {
        ExportPastRowsDecoder message = request.decode(new ExportPastRowsDecoder());
        Collection collection = group.data().catalog().live(request.collectionId());
        if (collection == null) {
            return context.missingCollectionError(request, group);
        }
        byte[] omitted = new byte[message.omittedShardsLength()];
        message.getOmittedShards(omitted, 0, omitted.length);
        ReplicaHistory history = group.state().stores().history();
        Principal caller = replies.principal(request.sessionId());
        try (PastView past = history.openAt(collection, group.data().shards().owned(), caller, message.second())) {
            if (past != null) {
                Optional<VectorColumn> dropped = past.droppedVector();
                if (dropped.isPresent() && message.needsAllVectors() == BooleanType.TRUE) {
                    return request.reject(
                            ErrorCode.BAD_REQUEST,
                            "the vector '" + dropped.get().name() + "' of that time has been dropped, and history does"
                                    + " not keep its values; rewind the rest, choose a time without it, or restore a backup");
                }
                replyWithin(without(past.shards(), omitted), group, 0, past.view(), past.archives(), meter);
                return ErrorCode.OK;
            }
        } catch (PastRows.ArchiveException damage) {
            history.discardDamaged(collection.id(), damage);
        } catch (VectorsException failure) {
            if (failure.reason() != Reason.STORE_CLOSED) {
                throw failure;
            }
            return BackPressure.REPLICA_BUSY.reject(request);
        }
        return request.reject(ErrorCode.COMPACTED, "this replica does not have that time; ask another one");
    }

    private static BitSet without(BitSet shards, byte[] omitted) {
        BitSet rest = (BitSet) shards.clone();
        rest.andNot(BitSet.valueOf(omitted));
        return rest;
    }

    /** Skips the rows of other shards, such as those that the group was receiving or deleting. */
    private void replyWithin(
            BitSet shards, HostedGroup group, long index, StoreView view, List<RowArchive> archives, ReadMeter meter) {
        OwnedShards router = group.data().shards();
        Predicate<PointId> isSelected = id -> shards.get(router.shardOf(export.collectionId(), id.high(), id.low()));
        RowCursor all = view.ascendingIds(export.from().high(), export.from().low(), meter);
        // Leaving them out here already keeps their values from being prefetched.
        Predicate<PointId> isStop = isSelected.or(this::isPastEnd);
        PastRows rows = new PastRows(view, () -> {
            int row = all.next();
            while (row != StoreView.NO_ROW && !isStop.test(new PointId(view.idHigh(row), view.idLow(row)))) {
                row = all.next();
            }
            return row;
        });
        archives.forEach(archive ->
                rows.addArchive(archive, export.from().high(), export.from().low(), meter));
        var coverage = new ShardCoverage(
                shards.cardinality(),
                shards.stream().mapToLong(ShardCoverage::hashOf).sum());
        try {
            reply(group.groupId(), index, coverage, rows, isSelected, meter);
            meter.trace().addRowsRead(view.rowsRead());
        } finally {
            reservation.release();
        }
    }

    private boolean isPastEnd(PointId id) {
        PointId until = new PointId(export.until().high(), export.until().low());
        return !until.equals(NO_END) && id.compareTo(until) >= 0;
    }

    private void reply(
            int groupId,
            long index,
            ShardCoverage coverage,
            PastRows rows,
            Predicate<PointId> isSelected,
            ReadMeter meter) {
        long ownedBytes = (long) export.pageBytes()
                * coverage.count()
                / context.groups().router().table().shardCount();
        int maxBytes = (int) Math.max(ownedBytes, Math.ceilDiv(export.pageBytes(), MIN_SHARE_DIVISOR));
        int capacity = HEADROOM_BYTES + (export.withRows() == BooleanType.TRUE ? maxBytes : 0);
        reservation.growTo(capacity);
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer(capacity);
        // Without sealed shards in the reply, the client retries until each shard is served exactly once.
        QueryReplyEncoder reply = new QueryReplyEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(export.sessionId())
                .correlationId(export.correlationId())
                .groupId(groupId)
                .index(index)
                .shardCount(coverage.count())
                .shardsHash(coverage.hash())
                .putSealedShards(new byte[0], 0, 0);
        int body = reply.limit() + QueryReplyEncoder.bodyHeaderLength();
        int end = putRows(
                new ExportedRowsEncoder().wrapAndApplyHeader(frame, body, new MessageHeaderEncoder()),
                rows,
                isSelected,
                maxBytes,
                meter);
        if (end > context.maxReplyLength()) {
            throw StageExecutor.tooLarge(end, context.maxReplyLength());
        }
        frame.putInt(reply.limit(), end - body, ByteOrder.LITTLE_ENDIAN);
        replies.send(export.sessionId(), frame, end);
    }

    /** Adds rows until they reach {@code maxBytes}, and returns the end of the message. */
    private int putRows(
            ExportedRowsEncoder page, PastRows rows, Predicate<PointId> isSelected, int maxBytes, ReadMeter meter) {
        int start = page.limit() + ExportedRowsEncoder.rowsHeaderLength();
        int end = start;
        int bytes = 0;
        int count = 0;
        long digest = 0;
        Row row = new Row();
        while (rows.next()) {
            PointId id = new PointId(rows.idHigh(), rows.idLow());
            if (isPastEnd(id)) {
                break;
            }
            if (!isSelected.test(id)) {
                continue;
            }
            if (bytes >= maxBytes) {
                page.next().high(id.high()).low(id.low());
                break;
            }
            meter.charge(rows.read(row).encodedLength());
            bytes += row.encodedLength();
            digest += row.digest();
            count++;
            if (export.withRows() == BooleanType.TRUE) {
                reservation.growTo(bytes);
                end += row.encode(page.buffer(), end);
            }
        }
        page.digest(digest).rowCount(count).buffer().putInt(page.limit(), end - start, ByteOrder.LITTLE_ENDIAN);
        return end;
    }
}
