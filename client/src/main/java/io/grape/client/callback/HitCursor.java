package io.grape.client.callback;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder.HitsDecoder;
import io.grape.platform.HotPath;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An allocation-free cursor over the hits of a search, best first. It reads directly from the reply buffer, and
 * starts before the first hit.
 *
 * <pre>{@code
 * while (hits.next()) {
 *     process(hits.id(), hits.score());
 * }
 * }</pre>
 */
public final class HitCursor extends ReplyCursor {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SearchReplyDecoder reply = new SearchReplyDecoder();
    private @Nullable HitsDecoder hits;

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
        hits = reply.wrapAndApplyHeader(source, offset, header).hits();
        int firstHit = reply.limit();
        reply.limit(firstHit + hits.count() * hits.actingBlockLength());
        for (SearchReplyDecoder.IndexesDecoder indexes = reply.indexes(); indexes.hasNext(); ) {
            indexes.next().skipPath();
        }
        reply.skipSealedShards();
        wrapPayloads(reply.limit());
        reply.limit(firstHit);
        return this;
    }

    /**
     * Advances to the next hit.
     *
     * @return {@code false} if there are no more hits
     */
    @HotPath
    public boolean next() {
        if (hits == null || !hits.hasNext()) {
            return false;
        }
        nextPayload(hits.next().payloadLength());
        return true;
    }

    private HitsDecoder current() {
        return Objects.requireNonNull(hits);
    }

    /** Returns the total number of hits. */
    public int count() {
        return hits == null ? 0 : hits.count();
    }

    @Override
    PointIdDecoder currentId() {
        return current().id();
    }

    @Override
    public DirectBuffer buffer() {
        return reply.buffer();
    }

    /** Returns the current hit's {@linkplain io.grape.model.query.Hit#score() score}. */
    @HotPath
    public float score() {
        return current().score();
    }

    /** Returns the current hit's {@linkplain io.grape.model.query.Hit#version() point version}. */
    @HotPath
    public long version() {
        return current().version();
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
