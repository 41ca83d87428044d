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
 * An allocation-free cursor over a page of changes. It starts before the first change.
 *
 * <p>Each change is the encoded request that caused it. To read it, wrap the SBE decoder for {@link #templateId}
 * around {@link #buffer} at {@link #offset}. Use {@link ChangeFeed} to receive decoded changes instead.
 *
 * <p>A cursor passed to a callback is valid only on the polling thread, until the callback returns. Copy any values
 * that are needed later.
 */
public final class ChangeCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ChangesReplyDecoder reply = new ChangesReplyDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int entryLength;
    private int entryOffset;
    private int remaining;
    private int frameOffset;
    private int frameLength;

    /** Creates an empty cursor. Applications normally use the cursor passed to their callback instead. */
    public ChangeCursor() {}

    @HotPath
    void wrap(DirectBuffer source, int offset) {
        reply.wrapAndApplyHeader(source, offset, header);
        buffer = source;
        int entriesOffset = reply.limit();
        entryLength =
                source.getShort(entriesOffset + GroupSizeEncodingDecoder.blockLengthEncodingOffset(), ORDER) & 0xFFFF;
        remaining =
                source.getShort(entriesOffset + GroupSizeEncodingDecoder.numInGroupEncodingOffset(), ORDER) & 0xFFFF;
        entryOffset = entriesOffset + GroupSizeEncodingDecoder.ENCODED_LENGTH - entryLength;
        frameOffset = entryOffset + (remaining + 1) * entryLength + ChangesReplyDecoder.framesHeaderLength();
        frameLength = 0;
    }

    /**
     * Advances to the next change.
     *
     * @return {@code false} if the page has no more changes
     */
    @HotPath
    public boolean next() {
        if (remaining == 0) {
            return false;
        }
        remaining--;
        entryOffset += entryLength;
        frameOffset += frameLength;
        frameLength = buffer.getInt(entryOffset + ChangesDecoder.lengthEncodingOffset(), ORDER);
        return true;
    }

    /** Returns the log index of the current change. */
    @HotPath
    public long changeIndex() {
        return buffer.getLong(entryOffset + ChangesDecoder.indexEncodingOffset(), ORDER);
    }

    /** Returns the SBE template id of the request that caused the current change. */
    @HotPath
    public int templateId() {
        return buffer.getShort(frameOffset + MessageHeaderDecoder.templateIdEncodingOffset(), ORDER) & 0xFFFF;
    }

    /** Returns the buffer that contains the encoded request. */
    @HotPath
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the offset of the request's message header in {@link #buffer}. */
    @HotPath
    public int offset() {
        return frameOffset;
    }

    /** Returns the length of the encoded request in bytes, including its header. */
    @HotPath
    public int length() {
        return frameLength;
    }

    /** Returns the log index at which the next page starts. */
    public long nextIndex() {
        return reply.nextIndex();
    }

    /** Returns the id of the Raft group whose log was read. */
    public int groupId() {
        return reply.groupId();
    }

    /** Returns the applied index of the replica that served the page. */
    public long index() {
        return reply.index();
    }
}
