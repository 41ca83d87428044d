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
 * Walks what several searches found, query by query and hit by hit, where the reply lies; allocates nothing.
 *
 * <pre>{@code
 * while (cursor.nextQuery()) {
 *     while (cursor.nextHit()) { ... cursor.id() ... }
 * }
 * }</pre>
 *
 * <p>Polling thread, during the callback only.
 */
public final class BatchHitCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int ID_MOST = HitsDecoder.idEncodingOffset() + PointIdDecoder.mostEncodingOffset();
    private static final int ID_LEAST = HitsDecoder.idEncodingOffset() + PointIdDecoder.leastEncodingOffset();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SearchBatchReplyDecoder reply = new SearchBatchReplyDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int queryLength;
    private int queryOffset;
    private int queriesLeft;
    private int hitLength;
    private int hitOffset;
    private int hitsLeft;
    private int hitsOfQuery;

    /** Makes one for replies that its owner has; the client hands out its own. */
    public BatchHitCursor() {}

    @HotPath
    void wrap(DirectBuffer source, int offset) {
        reply.wrapAndApplyHeader(source, offset, header);
        buffer = source;
        int queries = reply.limit();
        queryLength = blockLength(queries);
        queriesLeft = count(queries);
        queryOffset = queries + GroupSizeEncodingDecoder.ENCODED_LENGTH - queryLength;
        int hits = queryOffset + (queriesLeft + 1) * queryLength;
        hitLength = blockLength(hits);
        hitsLeft = count(hits);
        hitOffset = hits + GroupSizeEncodingDecoder.ENCODED_LENGTH - hitLength;
        hitsOfQuery = 0;
    }

    @HotPath
    private int blockLength(int group) {
        return buffer.getShort(group + GroupSizeEncodingDecoder.blockLengthEncodingOffset(), ORDER) & 0xFFFF;
    }

    @HotPath
    private int count(int group) {
        return buffer.getShort(group + GroupSizeEncodingDecoder.numInGroupEncodingOffset(), ORDER) & 0xFFFF;
    }

    /**
     * Goes to the next query, past the hits of the one before that were not looked at.
     *
     * @return false if there is none
     */
    @HotPath
    public boolean nextQuery() {
        while (nextHit()) {
            // The hits of all queries stand one after the other.
        }
        if (queriesLeft == 0) {
            return false;
        }
        queriesLeft--;
        queryOffset += queryLength;
        hitsOfQuery =
                Math.clamp(buffer.getInt(queryOffset + QueriesDecoder.hitCountEncodingOffset(), ORDER), 0, hitsLeft);
        return true;
    }

    /**
     * Goes to the query's next hit, nearest first.
     *
     * @return false if there is none
     */
    @HotPath
    public boolean nextHit() {
        if (hitsOfQuery == 0) {
            return false;
        }
        hitsOfQuery--;
        hitsLeft--;
        hitOffset += hitLength;
        return true;
    }

    /** Returns whether the hits of the query that the cursor stands on are certain to be the nearest of the group. */
    public boolean exact() {
        return buffer.getInt(queryOffset + QueriesDecoder.exactEncodingOffset(), ORDER) == 1;
    }

    /** Returns the points compared for that query. */
    public long scanned() {
        return buffer.getLong(queryOffset + QueriesDecoder.scannedEncodingOffset(), ORDER);
    }

    /** Returns the lower 64 bits of the id of the hit that the cursor stands on. */
    @HotPath
    public long id() {
        return buffer.getLong(hitOffset + ID_LEAST, ORDER);
    }

    /** Returns the upper 64 bits of that id; zero for numeric ids. */
    @HotPath
    public long idMost() {
        return buffer.getLong(hitOffset + ID_MOST, ORDER);
    }

    /** Returns the inner product, cosine or distance of that hit, by the collection's metric. */
    @HotPath
    public float score() {
        return buffer.getFloat(hitOffset + HitsDecoder.scoreEncodingOffset(), ORDER);
    }

    /** Returns the log index of the write that stored that hit's point. */
    @HotPath
    public long version() {
        return buffer.getLong(hitOffset + HitsDecoder.versionEncodingOffset(), ORDER);
    }

    /** Returns the group that answered. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the index that the answer saw. */
    public long index() {
        return reply.index();
    }
}
