package io.grape.client;

import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.ChangesReplyDecoder.ChangesDecoder;
import io.grape.codecs.sbe.GroupSizeEncodingDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Walks a page of changes where the reply lies; allocates nothing. Each change is the frame of the request that made it: the decoder of
 * {@link #templateId} reads it from {@link #buffer} at {@link #offset}.
 *
 * <p>Polling thread, during the callback only.
 */
public final class ChangeCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ChangesReplyDecoder reply = new ChangesReplyDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int entryLength;
    private int entryOffset;
    private int left;
    private int frameOffset;
    private int frameLength;

    /** Makes one for replies that its owner has; the client hands out its own. */
    public ChangeCursor() {}

    @HotPath
    void wrap(DirectBuffer source, int offset) {
        reply.wrapAndApplyHeader(source, offset, header);
        buffer = source;
        int entries = reply.limit();
        entryLength = source.getShort(entries + GroupSizeEncodingDecoder.blockLengthEncodingOffset(), ORDER) & 0xFFFF;
        left = source.getShort(entries + GroupSizeEncodingDecoder.numInGroupEncodingOffset(), ORDER) & 0xFFFF;
        entryOffset = entries + GroupSizeEncodingDecoder.ENCODED_LENGTH - entryLength;
        frameOffset = entryOffset + (left + 1) * entryLength + ChangesReplyDecoder.framesHeaderLength();
        frameLength = 0;
    }

    /**
     * Goes to the next change.
     *
     * @return false if there is none
     */
    @HotPath
    public boolean next() {
        if (left == 0) {
            return false;
        }
        left--;
        entryOffset += entryLength;
        frameOffset += frameLength;
        frameLength = buffer.getInt(entryOffset + ChangesDecoder.lengthEncodingOffset(), ORDER);
        return true;
    }

    /** Returns the log index of the change: the version of the points that it stored. */
    @HotPath
    public long changeIndex() {
        return buffer.getLong(entryOffset + ChangesDecoder.indexEncodingOffset(), ORDER);
    }

    /** Returns which request made the change: its template id. */
    @HotPath
    public int templateId() {
        return buffer.getShort(frameOffset + MessageHeaderDecoder.templateIdEncodingOffset(), ORDER) & 0xFFFF;
    }

    /** Returns what holds the request. */
    @HotPath
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns where the request's message header is. */
    @HotPath
    public int offset() {
        return frameOffset;
    }

    /** Returns the bytes of the request, header included. */
    @HotPath
    public int length() {
        return frameLength;
    }

    /** Returns what to ask for next. */
    public long nextIndex() {
        return reply.nextIndex();
    }

    /** Returns the group whose log was read. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the last entry applied there. */
    public long index() {
        return reply.index();
    }
}
