package io.grape.client;

import io.grape.codecs.sbe.GroupSizeEncodingDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder.HitsDecoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder.QueriesDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An allocation-free cursor over the results of a batch search. It reads directly from the reply buffer, and starts
 * before the first query.
 *
 * <pre>{@code
 * while (cursor.nextQuery()) {
 *     while (cursor.nextHit()) {
 *         process(cursor.id(), cursor.score());
 *     }
 * }
 * }</pre>
 *
 * <p>A cursor passed to a callback is valid only on the polling thread, until the callback returns. Copy any values
 * that are needed later.
 */
public final class BatchHitCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int ID_HIGH_OFFSET = HitsDecoder.idEncodingOffset() + PointIdDecoder.highEncodingOffset();
    private static final int ID_LOW_OFFSET = HitsDecoder.idEncodingOffset() + PointIdDecoder.lowEncodingOffset();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SearchBatchReplyDecoder reply = new SearchBatchReplyDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int queryLength;
    private int queryOffset;
    private int remainingQueries;
    private int hitLength;
    private int hitOffset;
    private int remainingHits;
    private int remainingQueryHits;

    /** Creates an empty cursor. Applications normally use the cursor passed to their callback instead. */
    public BatchHitCursor() {}

    @HotPath
    void wrap(DirectBuffer source, int offset) {
        reply.wrapAndApplyHeader(source, offset, header);
        buffer = source;
        int queriesOffset = reply.limit();
        queryLength = blockLength(queriesOffset);
        remainingQueries = count(queriesOffset);
        queryOffset = queriesOffset + GroupSizeEncodingDecoder.ENCODED_LENGTH - queryLength;
        int hitsOffset = queryOffset + (remainingQueries + 1) * queryLength;
        hitLength = blockLength(hitsOffset);
        remainingHits = count(hitsOffset);
        hitOffset = hitsOffset + GroupSizeEncodingDecoder.ENCODED_LENGTH - hitLength;
        remainingQueryHits = 0;
    }

    @HotPath
    private int blockLength(int groupOffset) {
        return buffer.getShort(groupOffset + GroupSizeEncodingDecoder.blockLengthEncodingOffset(), ORDER) & 0xFFFF;
    }

    @HotPath
    private int count(int groupOffset) {
        return buffer.getShort(groupOffset + GroupSizeEncodingDecoder.numInGroupEncodingOffset(), ORDER) & 0xFFFF;
    }

    /**
     * Advances to the next query, skipping any unread hits of the current one.
     *
     * @return {@code false} if there are no more queries
     */
    @HotPath
    public boolean nextQuery() {
        while (nextHit()) {
            // Skip unread hits: the hits of all queries are stored contiguously.
        }
        while (remainingQueries == 0) {
            DirectBuffer part = ReplyPart.next(buffer);
            if (part == null) {
                return false;
            }
            wrap(part, 0);
        }
        remainingQueries--;
        queryOffset += queryLength;
        remainingQueryHits = Math.clamp(
                buffer.getInt(queryOffset + QueriesDecoder.hitCountEncodingOffset(), ORDER), 0, remainingHits);
        return true;
    }

    /**
     * Advances to the next hit of the current query. Hits are ordered best first.
     *
     * @return {@code false} if the query has no more hits
     */
    @HotPath
    public boolean nextHit() {
        if (remainingQueryHits == 0) {
            return false;
        }
        remainingQueryHits--;
        remainingHits--;
        hitOffset += hitLength;
        return true;
    }

    /** Returns whether the current query's hits are guaranteed to be its true nearest neighbors within the group. */
    public boolean exact() {
        return buffer.getInt(queryOffset + QueriesDecoder.exactEncodingOffset(), ORDER) == 1;
    }

    /** Returns the number of points scanned for the current query. */
    public long scanned() {
        return buffer.getLong(queryOffset + QueriesDecoder.scannedEncodingOffset(), ORDER);
    }

    /** Returns the current hit's unsigned numeric id, or the low 64 bits of its UUID. */
    @HotPath
    public long id() {
        return buffer.getLong(hitOffset + ID_LOW_OFFSET, ORDER);
    }

    /** Returns the high 64 bits of the current hit's id, which are zero for a numeric id. */
    @HotPath
    public long idHigh() {
        return buffer.getLong(hitOffset + ID_HIGH_OFFSET, ORDER);
    }

    /** Returns the current hit's {@linkplain SearchHit#score() score}. */
    @HotPath
    public float score() {
        return buffer.getFloat(hitOffset + HitsDecoder.scoreEncodingOffset(), ORDER);
    }

    /** Returns the current hit's {@linkplain StoredPoint#version() point version}. */
    @HotPath
    public long version() {
        return buffer.getLong(hitOffset + HitsDecoder.versionEncodingOffset(), ORDER);
    }

    /** Returns the id of the Raft group that served the search. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the log index at which the search was served. */
    public long index() {
        return reply.index();
    }
}
