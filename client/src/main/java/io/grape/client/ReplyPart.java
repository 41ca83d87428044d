package io.grape.client;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The reply to one part of a split read, linked to the reply to the next. Cursors follow the links, because the 16-bit
 * counts of a single frame could not describe all results.
 */
final class ReplyPart extends UnsafeBuffer {
    private @Nullable ReplyPart next;

    /** Copies a reply and links it after {@code previous}. */
    static ReplyPart after(@Nullable ReplyPart previous, DirectBuffer buffer, int offset, int length) {
        ReplyPart part = new ReplyPart();
        part.wrap(new byte[length]);
        part.putBytes(0, buffer, offset, length);
        if (previous != null) {
            previous.next = part;
        }
        return part;
    }

    /** Returns the part that follows a reply, with its frame at offset 0, or null if there is none. */
    static @Nullable DirectBuffer next(DirectBuffer reply) {
        return reply instanceof ReplyPart part ? part.next : null;
    }
}
