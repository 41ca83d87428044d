package io.grape.client;

import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.Position;
import io.grape.client.feed.Change;
import io.grape.client.feed.ChangesPage;
import io.grape.client.internal.call.KeyedWrites;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.FutureReply;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.sbe.AlterCollectionDecoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.DropCollectionDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.ImportRowsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PublishCollectionDecoder;
import io.grape.codecs.sbe.RecordModelDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.UndropCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.log.LogDecoder;
import io.grape.model.query.Hit;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;

/**
 * Reads the committed changes of one Raft group, across all collections that the API key may access. Each write that modified data is returned
 * once, in log order.
 *
 * <pre>{@code
 * ChangeFeed feed = client.changes(savedPosition);
 * while (running) {
 *     feed.poll(Duration.ofSeconds(1)).forEach(this::process);
 *     save(feed.next());
 * }
 * }</pre>
 *
 * <p>The feed is pull-based and any replica can serve it, so a slow consumer uses no cluster resources. A consumer
 * that falls behind log compaction receives {@code COMPACTED}. Persist {@link #next()} to resume after a restart.
 *
 * <p>Not thread-safe.
 */
public final class ChangeFeed {
    /** The page size that the feed requests, in bytes. */
    public static final int PAGE_BYTES = 64 * 1024;

    private static final long MIN_BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RequestRouter router;
    private Position next;

    ChangeFeed(RequestRouter router, Position from) {
        if (from.index() < 1) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "log index must be at least 1, but was " + from.index());
        }
        this.router = router;
        this.next = from;
    }

    /** Returns the position of the next entry to read. Pass it to {@link GrapeClient#changes} to resume the feed. */
    public Position next() {
        return next;
    }

    /**
     * Returns the next page of changes and advances the feed, waiting if none are available.
     *
     * @param timeout maximum time to wait for a change once the feed has reached the end of the log
     * @return the changes in log order; empty if the wait timed out
     * @throws GrapeException with {@code COMPACTED} if the log no longer contains the next entry; scroll the
     *     collections to resynchronize, then start a new feed from the scroll's position
     */
    public List<Change> poll(Duration timeout) {
        router.checkNotPollingThread();
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        long backoffNs = MIN_BACKOFF_NS;
        while (true) {
            ChangesPage page = FutureReply.await(readAsync(next));
            next = page.next();
            if (!page.changes().isEmpty()) {
                return page.changes();
            }
            long remainingNs = deadlineNs - System.nanoTime();
            if (page.isLast()) {
                if (remainingNs <= 0 || Thread.currentThread().isInterrupted()) {
                    return page.changes();
                }
                LockSupport.parkNanos(Math.min(backoffNs, remainingNs));
                backoffNs = Math.min(MAX_BACKOFF_NS, backoffNs * 2);
            }
        }
    }

    /**
     * Reads one page asynchronously, without advancing this feed.
     *
     * @param from position of the first entry to read
     * @return a future for the page, which may be empty; fails with {@code COMPACTED} if the log no longer contains
     *     {@code from}
     */
    public CompletableFuture<ChangesPage> readAsync(Position from) {
        ClientRequest request = router.request().readChanges(from, PAGE_BYTES);
        return router.call(request, (buffer, offset, positions) -> decodePage(buffer, offset));
    }

    private ChangesPage decodePage(DirectBuffer buffer, int offset) {
        ChangesReplyDecoder reply =
                new ChangesReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        ChangesReplyDecoder.ChangesDecoder entries = reply.changes();
        int frameOffset = reply.limit()
                + entries.count() * entries.actingBlockLength()
                + ChangesReplyDecoder.framesHeaderLength();
        List<Change> changes = new ArrayList<>(entries.count());
        for (ChangesReplyDecoder.ChangesDecoder entry : entries) {
            changes.add(decodeChange(buffer, frameOffset, new Position(reply.groupId(), entry.index())));
            frameOffset += entry.length();
        }
        return new ChangesPage(
                changes, new Position(reply.groupId(), reply.nextIndex()), reply.nextIndex() > reply.index());
    }

    /** Reports a write of the collection API as an {@code Update}, so that the choice of its message does not show. */
    private Change present(Change plain, BooleanType isChecked, byte[] shardKey) {
        if (isChecked != BooleanType.TRUE && shardKey.length == 0) {
            return plain;
        }
        Update operation = plain.kind() == Change.Kind.DELETED
                ? Update.delete(
                        Selector.ids(plain.points().stream().map(Hit::id).toList()))
                : Update.upsert(plain.points().stream()
                        .map(hit -> new Point(hit.id(), hit.vectors(), hit.payload()))
                        .toList());
        if (shardKey.length > 0) {
            operation = operation.shardKey(ShardKey.fromBytes(shardKey, 0, shardKey.length));
        }
        BitSet shards = new BitSet();
        for (PointId id : KeyedWrites.routingIds(operation)) {
            shards.set(router.table().shardOf(plain.collectionId(), id.high(), id.low()));
        }
        Change.Batch batch = new Change.Batch(List.of(operation), shards);
        return new Change(plain.position(), Change.Kind.UPDATED, plain.collectionId(), "", List.of(), null, batch);
    }

    private static Hit idOnly(PointId id) {
        return new Hit(id, 0, 1, Payloads.empty(), Map.of(), null);
    }

    private Change decodeChange(DirectBuffer buffer, int frameOffset, Position position) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, frameOffset);
        return switch (header.templateId()) {
            case UpsertDecoder.TEMPLATE_ID ->
                decodeUpsert(new UpsertDecoder().wrapAndApplyHeader(buffer, frameOffset, header), position);
            case UpdateDecoder.TEMPLATE_ID ->
                decodeUpdate(new UpdateDecoder().wrapAndApplyHeader(buffer, frameOffset, header), position);
            case ImportRowsDecoder.TEMPLATE_ID ->
                decodeImport(new ImportRowsDecoder().wrapAndApplyHeader(buffer, frameOffset, header), position);
            case DeleteDecoder.TEMPLATE_ID ->
                decodeDelete(new DeleteDecoder().wrapAndApplyHeader(buffer, frameOffset, header), position);
            case CreateCollectionDecoder.TEMPLATE_ID -> {
                CreateCollectionDecoder create =
                        new CreateCollectionDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                yield new Change(position, Change.Kind.CREATED, -1, create.name(), List.of());
            }
            case DropCollectionDecoder.TEMPLATE_ID -> {
                DropCollectionDecoder drop =
                        new DropCollectionDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                yield new Change(position, Change.Kind.DROPPED, drop.collectionId(), "", List.of());
            }
            case UndropCollectionDecoder.TEMPLATE_ID -> {
                var undrop = new UndropCollectionDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                yield new Change(position, Change.Kind.UNDROPPED, undrop.collectionId(), undrop.name(), List.of());
            }
            case AlterCollectionDecoder.TEMPLATE_ID -> {
                var alter = new AlterCollectionDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                yield new Change(position, Change.Kind.ALTERED, alter.collectionId(), "", List.of());
            }
            case RecordModelDecoder.TEMPLATE_ID -> {
                var message = new RecordModelDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                yield new Change(position, Change.Kind.ALTERED, message.collectionId(), "", List.of());
            }
            case UpdateAliasesDecoder.TEMPLATE_ID ->
                new Change(position, Change.Kind.ALIASES_CHANGED, -1, "", List.of());
            case RenameCollectionDecoder.TEMPLATE_ID -> {
                RenameCollectionDecoder rename =
                        new RenameCollectionDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                yield new Change(position, Change.Kind.RENAMED, rename.collectionId(), rename.name(), List.of());
            }
            case PublishCollectionDecoder.TEMPLATE_ID -> {
                var publish = new PublishCollectionDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                String name = PublishRequest.of(publish).name();
                yield new Change(position, Change.Kind.PUBLISHED, publish.collectionId(), name, List.of());
            }
            case GroupMigrationCommandDecoder.TEMPLATE_ID -> {
                GroupMigrationCommandDecoder migration =
                        new GroupMigrationCommandDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                boolean isIncoming = migration.action() == GroupMigrationAction.OWN;
                yield new Change(
                        position,
                        isIncoming ? Change.Kind.SHARD_ADDED : Change.Kind.SHARD_REMOVED,
                        -1,
                        "",
                        List.of(),
                        new Change.ShardMove(migration.shard(), migration.shardEpoch(), migration.otherGroup()),
                        null);
            }
            default -> throw new IllegalArgumentException("unknown change template " + header.templateId());
        };
    }

    private Change decodeImport(ImportRowsDecoder request, Position position) {
        byte[] rows = new byte[request.rowsLength()];
        request.getRows(rows, 0, rows.length);
        List<Hit> points = new ArrayList<>();
        List<Update> keys = new ArrayList<>();
        BitSet shards = new BitSet();
        for (EncodedRow row : EncodedRow.split(ByteBuffer.wrap(rows))) {
            ShardKey key = row.recordedKey();
            KeyedId point = row.keyedId();
            if (key != null) {
                keys.add(Update.KeyChange.CREATE_IF_ABSENT.shardKey(key));
                shards.set(
                        router.table().shardOf(request.collectionId(), row.id().high(), 0));
            } else if (point != null) {
                points.add(new Hit(point.id(), 0, 1, Payloads.empty(), Map.of(), null, point.key(), List.of()));
            } else {
                points.add(idOnly(row.id()));
            }
        }
        Change.Batch batch = keys.isEmpty() ? null : new Change.Batch(keys, shards);
        return new Change(position, Change.Kind.RESTORED, request.collectionId(), "", points, null, batch);
    }

    private static Change decodeUpdate(UpdateDecoder update, Position position) {
        byte[] shards = new byte[update.shardsLength()];
        update.getShards(shards, 0, shards.length);
        byte[] body = new byte[update.operationsLength()];
        update.getOperations(body, 0, body.length);
        List<Update> operations =
                LogDecoder.updates(body).stream().map(Updates::unconditional).toList();
        Change.Batch batch = new Change.Batch(operations, BitSet.valueOf(shards));
        return new Change(position, Change.Kind.UPDATED, update.collectionId(), "", List.of(), null, batch);
    }

    private Change decodeDelete(DeleteDecoder delete, Position position) {
        List<Hit> points = new ArrayList<>();
        for (DeleteDecoder.PointsDecoder point : delete.points()) {
            points.add(idOnly(new PointId(point.id().high(), point.id().low())));
        }
        byte[] key = new byte[delete.shardKeyLength()];
        delete.getShardKey(key, 0, key.length);
        Change change = new Change(position, Change.Kind.DELETED, delete.collectionId(), "", points);
        return present(change, delete.isChecked(), key);
    }

    private Change decodeUpsert(UpsertDecoder upsert, Position position) {
        int dimension = upsert.dimension();
        // The key, the vectors and the payloads follow the points.
        upsert.points().forEach(UpsertDecoder.PointsDecoder::sbeSkip);
        byte[] key = new byte[upsert.shardKeyLength()];
        upsert.getShardKey(key, 0, key.length);
        String vectorName = upsert.vectorName();
        DirectBuffer buffer = upsert.buffer();
        int vectorOffset = upsert.limit() + UpsertDecoder.vectorsHeaderLength();
        int payloadOffset = vectorOffset + upsert.vectorsLength() + UpsertDecoder.payloadsHeaderLength();
        List<Hit> points = new ArrayList<>();
        for (UpsertDecoder.PointsDecoder point : upsert.sbeRewind().points()) {
            float[] vector = new float[dimension];
            for (int j = 0; j < dimension; j++) {
                vector[j] = buffer.getFloat(vectorOffset + j * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
            }
            vectorOffset += dimension * Float.BYTES;
            byte[] payload = new byte[point.payloadLength()];
            buffer.getBytes(payloadOffset, payload);
            payloadOffset += payload.length;
            Map<String, Vector> vectors = Map.of(vectorName, Vector.dense(vector));
            PointId id = new PointId(point.id().high(), point.id().low());
            long version = point.expectedVersion(); // The node puts the assigned version here.
            points.add(new Hit(id, version, 1, Payloads.lazy(payload), vectors, null));
        }
        Change change = new Change(position, Change.Kind.UPSERTED, upsert.collectionId(), "", points);
        return present(change, upsert.isChecked(), key);
    }
}
