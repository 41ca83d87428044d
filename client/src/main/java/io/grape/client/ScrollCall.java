package io.grape.client;

import io.grape.client.gather.CoveringGather;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.shards.ShardCoverage;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a scroll. A scroll returns every point once, even if shards migrate between its pages.
 *
 * <p>The scroll proceeds in passes, each over one snapshot of one group. A pass returns the points of the shards in
 * that snapshot that no earlier pass has read. The next pass goes to a group that owns an unread shard, until none is
 * left.
 */
final class ScrollCall implements ScatterGather.GroupSelector {
    private final RequestRouter router;
    private final CollectionInfo collection;
    private final ScrollCursor cursor;
    private final BitSet completedShards;
    private ShardTable table;
    private int groupId;

    ScrollCall(RequestRouter router, CollectionInfo collection, ScrollCursor cursor) {
        this.router = router;
        this.collection = collection;
        this.cursor = cursor;
        this.completedShards = toBitSet(cursor.completedShards());
        this.table = router.table();
    }

    CompletableFuture<ScrollPage> send(int limit, boolean withVectors, Consistency consistency) {
        ClientRequest request = router.request()
                .scroll(
                        collection,
                        limit,
                        withVectors,
                        cursor.snapshotSequence(),
                        cursor.afterIdHigh(),
                        cursor.afterIdLow())
                .withConsistency(cursor.isStart() ? consistency : Consistency.atLeast(cursor.position()));
        return router.call(request, this, this::decodePage);
    }

    @Override
    public int select(ShardTable latest) {
        table = latest;
        groupId = cursor.isStart() ? nextGroup() : cursor.position().groupId();
        return groupId;
    }

    private int nextGroup() {
        return unreadShards()
                .map(table::groupOf)
                .min()
                .orElseThrow(
                        () -> new GrapeException(ErrorCode.MALFORMED_MESSAGE, "scroll cursor has no unread shards"));
    }

    private IntStream unreadShards() {
        return IntStream.range(0, table.shardCount()).filter(shard -> !completedShards.get(shard));
    }

    @Override
    public @Nullable String verify(DirectBuffer buffer, int offset) {
        GetReplyDecoder reply = new GetReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        ShardCoverage coverage = new ShardCoverage(reply.shardCount(), reply.shardsHash());
        return cursor.isStart() ? CoveringGather.mismatch(coverage, table, groupId) : null;
    }

    private ScrollPage decodePage(DirectBuffer buffer, int offset, List<Position> positions) {
        PointCursor reply = new PointCursor().wrap(buffer, offset);
        GetResult result = ReplyDecoder.get(buffer, offset, positions);
        BitSet passShards = cursor.isStart() ? new BitSet() : toBitSet(cursor.currentShards());
        if (cursor.isStart()) {
            unreadShards().filter(shard -> table.groupOf(shard) == groupId).forEach(passShards::set);
        }
        List<StoredPoint> points = new ArrayList<>(result.points());
        points.removeIf(point -> !passShards.get(table.shardOf(collection.id(), point.idHigh(), point.idLow())));
        if (!reply.hasMorePages()) {
            completedShards.or(passShards);
            if (completedShards.cardinality() < table.shardCount()) {
                return new ScrollPage(points, ScrollCursor.startOfPass(toWords(completedShards)), false);
            }
        }
        ScrollCursor next = new ScrollCursor(
                reply.snapshotSequence(),
                cursor.isStart() ? result.position() : cursor.position(),
                reply.count() == 0 ? cursor.afterIdHigh() : reply.lastIdHigh(),
                reply.count() == 0 ? cursor.afterIdLow() : reply.lastId(),
                cursor.completedShards(),
                toWords(passShards));
        return new ScrollPage(points, next, !reply.hasMorePages());
    }

    private static BitSet toBitSet(List<Long> words) {
        return BitSet.valueOf(words.stream().mapToLong(Long::longValue).toArray());
    }

    private static List<Long> toWords(BitSet bits) {
        return Arrays.stream(bits.toLongArray()).boxed().toList();
    }
}
