package io.grape.client.callback;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.GroupSizeEncodingDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder.HitsDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An allocation-free cursor over the hits of a search, best first. It reads directly from the reply buffer, and
 * starts before the first hit.
 *
 * <pre>{@code
 * while (hits.next()) {
 *     process(hits.id(), hits.score());
 * }
 * }</pre>
 *
 * <p>A cursor passed to a callback is valid only on the polling thread, until the callback returns. Copy any values
 * that are needed later.
 */
public final class HitCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int ID_HIGH_OFFSET = HitsDecoder.idEncodingOffset() + PointIdDecoder.highEncodingOffset();
    private static final int ID_LOW_OFFSET = HitsDecoder.idEncodingOffset() + PointIdDecoder.lowEncodingOffset();
    private static final int SCORE_OFFSET = HitsDecoder.scoreEncodingOffset();
    private static final int VERSION_OFFSET = HitsDecoder.versionEncodingOffset();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SearchReplyDecoder reply = new SearchReplyDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int hitOffset;
    private int hitLength;
    private int count;
    private int ordinal;

    /** Creates an empty cursor for use with {@link #wrap}. Callbacks receive a cursor from the client instead. */
    public HitCursor() {}

    /**
     * Positions this cursor before the first hit of a reply.
     *
     * @param source buffer that contains a validated {@code SearchReply} frame
     * @param offset offset of the frame's message header
     * @return this cursor
     */
    @HotPath
    public HitCursor wrap(DirectBuffer source, int offset) {
        reply.wrapAndApplyHeader(source, offset, header);
        buffer = source;
        int groupOffset = reply.limit();
        hitLength = source.getShort(groupOffset + GroupSizeEncodingDecoder.blockLengthEncodingOffset(), ORDER) & 0xFFFF;
        count = source.getShort(groupOffset + GroupSizeEncodingDecoder.numInGroupEncodingOffset(), ORDER) & 0xFFFF;
        hitOffset = groupOffset + GroupSizeEncodingDecoder.ENCODED_LENGTH - hitLength;
        ordinal = 0;
        return this;
    }

    /**
     * Advances to the next hit.
     *
     * @return {@code false} if there are no more hits
     */
    @HotPath
    public boolean next() {
        if (ordinal == count) {
            return false;
        }
        ordinal++;
        hitOffset += hitLength;
        return true;
    }

    /** Returns the total number of hits. */
    public int count() {
        return count;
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

    /** Returns the current hit's {@linkplain io.grape.model.query.Hit#score() score}. */
    @HotPath
    public float score() {
        return buffer.getFloat(hitOffset + SCORE_OFFSET, ORDER);
    }

    /** Returns the current hit's {@linkplain io.grape.model.query.Hit#version() point version}. */
    @HotPath
    public long version() {
        return buffer.getLong(hitOffset + VERSION_OFFSET, ORDER);
    }

    /** Returns the id of the Raft group that served the search, or of the last to respond if there were several. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the log index at which {@link #groupId} served the search. */
    public long index() {
        return reply.index();
    }

    /** Returns the number of points scanned. */
    public long scanned() {
        return reply.scanned();
    }

    /** Returns whether the hits are guaranteed to be the true nearest neighbors. */
    public boolean exact() {
        return reply.exact() == BooleanType.TRUE;
    }

    /** Returns the candidate list size of the graph search, or 0 if the graph index was not used. */
    public int ef() {
        return Math.max(0, reply.ef());
    }
}
