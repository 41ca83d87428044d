package io.grape.client;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CountEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadChangesEncoder;
import io.grape.codecs.sbe.RenameCollectionEncoder;
import io.grape.codecs.sbe.ScrollEncoder;
import io.grape.codecs.sbe.SearchBatchEncoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the requests of {@link CollectionClient} and {@link GroupCallbacks}; one thread at a time. What only the polling thread
 * knows is written over later. Every method returns the length of the message in bytes.
 */
final class CollectionRequests {
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final CountEncoder count = new CountEncoder();
    private final ScrollEncoder scroll = new ScrollEncoder();
    private final SearchBatchEncoder search = new SearchBatchEncoder();
    private final RenameCollectionEncoder rename = new RenameCollectionEncoder();
    private final ReadChangesEncoder changes = new ReadChangesEncoder();

    @HotPath
    int count(MutableDirectBuffer buffer, int collectionId, Consistency consistency, long minPosition) {
        count.wrapAndApplyHeader(buffer, 0, header)
                .minPosition(minPosition)
                .collectionId(collectionId)
                .groupId(CountEncoder.groupIdNullValue())
                .consistency(RequestEncoder.wire(consistency));
        return count.limit();
    }

    int scroll(
            MutableDirectBuffer buffer,
            int collectionId,
            ScrollCursor cursor,
            int limit,
            boolean withVectors,
            Consistency consistency) {
        scroll(buffer, collectionId, cursor.isStart(), limit, withVectors, consistency, consistency.minPosition());
        return scrollFrom(cursor.moment(), cursor.afterMost(), cursor.afterLeast());
    }

    /** The part of a scroll that stays from page to page; {@link #scrollFrom} completes it. */
    @HotPath
    void scroll(
            MutableDirectBuffer buffer,
            int collectionId,
            boolean isStart,
            int limit,
            boolean withVectors,
            Consistency consistency,
            long minPosition) {
        scroll.wrapAndApplyHeader(buffer, 0, header)
                .minPosition(minPosition)
                .collectionId(collectionId)
                .groupId(ScrollEncoder.groupIdNullValue())
                .pageSize(limit)
                .fromStart(isStart ? BooleanType.TRUE : BooleanType.FALSE)
                .consistency(RequestEncoder.wire(consistency))
                .withVectors(withVectors ? BooleanType.TRUE : BooleanType.FALSE);
    }

    @HotPath
    int scrollFrom(long moment, long afterMost, long afterLeast) {
        scroll.moment(moment).after().most(afterMost).least(afterLeast);
        return scroll.limit();
    }

    @HotPath
    int searchBatch(
            MutableDirectBuffer buffer,
            CollectionInfo collection,
            float[][] queries,
            int k,
            SearchOptions options,
            Consistency consistency,
            long minPosition) {
        search.wrapAndApplyHeader(buffer, 0, header)
                .minPosition(minPosition)
                .collectionId(collection.id())
                .groupId(SearchBatchEncoder.groupIdNullValue())
                .k(k)
                .dimension(collection.dimension())
                .consistency(RequestEncoder.wire(consistency))
                .exact(options.isExact() ? BooleanType.TRUE : BooleanType.FALSE)
                .ef(options.ef())
                .filter(options.filter())
                .scoreLimit(options.scoreLimit());
        int at = search.limit();
        buffer.putInt(at, queries.length * collection.dimension() * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
        at += SearchBatchEncoder.vectorsHeaderLength();
        for (int i = 0; i < queries.length; i++) {
            for (int j = 0; j < queries[i].length; j++) {
                buffer.putFloat(at, queries[i][j], ByteOrder.LITTLE_ENDIAN);
                at += Float.BYTES;
            }
        }
        return options.encodeIds(buffer, at);
    }

    int rename(MutableDirectBuffer buffer, int collectionId, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        rename.wrapAndApplyHeader(buffer, 0, header).collectionId(collectionId).putName(bytes, 0, bytes.length);
        return rename.limit();
    }

    @HotPath
    int changes(MutableDirectBuffer buffer, int groupId, long fromIndex, int maxBytes) {
        changes.wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .fromIndex(fromIndex)
                .maxBytes(maxBytes);
        return changes.limit();
    }
}
