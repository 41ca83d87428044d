package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.AlterCollectionDecoder;
import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.DropCollectionDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.ImportRowsDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.log.LogDecoder;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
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

    private final GrapeClient client;
    private final RequestRouter router;
    private Position next;

    ChangeFeed(GrapeClient client, RequestRouter router, Position from) {
        if (from.index() < 1) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "log index must be at least 1, but was " + from.index());
        }
        this.client = client;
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
        client.checkNotPollingThread();
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        long backoffNs = MIN_BACKOFF_NS;
        while (true) {
            ChangesPage page = GrapeClient.await(readAsync(next));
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
        ClientRequest request = router.request().readChanges(from.groupId(), from.index());
        return router.call(request, (buffer, offset, positions) -> decodePage(buffer, offset));
    }

    private static ChangesPage decodePage(DirectBuffer buffer, int offset) {
        ChangesReplyDecoder reply =
                new ChangesReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        ChangesReplyDecoder.ChangesDecoder entries = reply.changes();
        int count = entries.count();
        long[] indices = new long[count];
        int[] lengths = new int[count];
        for (int i = 0; i < count; i++) {
            entries.next();
            indices[i] = entries.index();
            lengths[i] = entries.length();
        }
        int frameOffset = reply.limit() + ChangesReplyDecoder.framesHeaderLength();
        List<Change> changes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            changes.add(decodeChange(buffer, frameOffset, new Position(reply.groupId(), indices[i])));
            frameOffset += lengths[i];
        }
        return new ChangesPage(
                changes, new Position(reply.groupId(), reply.nextIndex()), reply.nextIndex() > reply.index());
    }

    private static Change decodeChange(DirectBuffer buffer, int frameOffset, Position position) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, frameOffset);
        return switch (header.templateId()) {
            case UpsertDecoder.TEMPLATE_ID -> decodeUpsert(buffer, frameOffset, header, position);
            case UpdateDecoder.TEMPLATE_ID ->
                decodeUpdate(new UpdateDecoder().wrapAndApplyHeader(buffer, frameOffset, header), position);
            case ImportRowsDecoder.TEMPLATE_ID ->
                decodeImport(new ImportRowsDecoder().wrapAndApplyHeader(buffer, frameOffset, header), position);
            case DeleteDecoder.TEMPLATE_ID -> {
                DeleteDecoder delete = new DeleteDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                int collectionId = delete.collectionId();
                List<StoredPoint> points = new ArrayList<>();
                for (DeleteDecoder.PointsDecoder point : delete.points()) {
                    points.add(new StoredPoint(point.id().high(), point.id().low(), StoredPoint.ABSENT, null, null));
                }
                yield new Change(position, Change.Kind.DELETED, collectionId, "", points);
            }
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
            case AlterCollectionDecoder.TEMPLATE_ID ->
                new Change(
                        position,
                        Change.Kind.ALTERED,
                        new AlterCollectionDecoder()
                                .wrapAndApplyHeader(buffer, frameOffset, header)
                                .collectionId(),
                        "",
                        List.of());
            case UpdateAliasesDecoder.TEMPLATE_ID ->
                new Change(position, Change.Kind.ALIASES_CHANGED, -1, "", List.of());
            case RenameCollectionDecoder.TEMPLATE_ID -> {
                RenameCollectionDecoder rename =
                        new RenameCollectionDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
                yield new Change(position, Change.Kind.RENAMED, rename.collectionId(), rename.name(), List.of());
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

    private static Change decodeImport(ImportRowsDecoder request, Position position) {
        byte[] rows = new byte[request.rowsLength()];
        request.getRows(rows, 0, rows.length);
        List<StoredPoint> points = EncodedRow.split(ByteBuffer.wrap(rows)).stream()
                .map(row -> new StoredPoint(row.id().high(), row.id().low(), StoredPoint.ABSENT, null, null))
                .toList();
        return new Change(position, Change.Kind.RESTORED, request.collectionId(), "", points);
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

    private static Change decodeUpsert(
            DirectBuffer buffer, int frameOffset, MessageHeaderDecoder header, Position position) {
        UpsertDecoder upsert = new UpsertDecoder().wrapAndApplyHeader(buffer, frameOffset, header);
        int dimension = upsert.dimension();
        UpsertDecoder.PointsDecoder point = upsert.points();
        int count = point.count();
        long[] idsHigh = new long[count];
        long[] idsLow = new long[count];
        long[] versions = new long[count];
        int[] payloadLengths = new int[count];
        for (int i = 0; i < count; i++) {
            point.next();
            idsHigh[i] = point.id().high();
            idsLow[i] = point.id().low();
            versions[i] = point.expectedVersion(); // The node puts the assigned version here.
            payloadLengths[i] = point.payloadLength();
        }
        int vectorsOffset = upsert.limit() + UpsertDecoder.vectorsHeaderLength();
        int payloadOffset = vectorsOffset + upsert.vectorsLength() + UpsertDecoder.payloadsHeaderLength();
        List<StoredPoint> points = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            float[] vector = new float[dimension];
            for (int j = 0; j < dimension; j++) {
                vector[j] = buffer.getFloat(vectorsOffset + (i * dimension + j) * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
            }
            byte[] payload = null;
            if (payloadLengths[i] > 0) {
                payload = new byte[payloadLengths[i]];
                buffer.getBytes(payloadOffset, payload);
                payloadOffset += payloadLengths[i];
            }
            points.add(new StoredPoint(idsHigh[i], idsLow[i], versions[i], vector, payload));
        }
        return new Change(position, Change.Kind.UPSERTED, upsert.collectionId(), "", points);
    }
}
