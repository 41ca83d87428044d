package io.grape.transport;

import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.common.MemoryBudget;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Joins the {@code Fragment}s that one sender splits a large message into.
 *
 * <p>The first fragment reserves memory for the whole message, so that an accepted message can always be completed. A
 * message with a missing fragment is discarded; the sender's retry starts again. Not thread-safe.
 */
public final class MessageAssembler {
    /** The effect of a fragment. */
    public enum Result {
        /** The fragment was stored, and more must follow. */
        INCOMPLETE,
        /** The message is available from {@link MessageAssembler#message}. */
        COMPLETE,
        /** The fragment does not continue the current message. */
        IGNORED,
        /** The message exceeds the maximum length. Its other fragments will be ignored. */
        TOO_LONG,
        /** The budget cannot hold the message now. Its other fragments will be ignored. */
        NO_MEMORY
    }

    private static final byte[] EMPTY = {};

    private final int maxLength;
    private final MemoryBudget budget;
    private final UnsafeBuffer message = new UnsafeBuffer(EMPTY);
    private int receivedBytes;

    /** Creates an assembler for messages of up to {@code maxLength} bytes, which it charges to {@code budget}. */
    public MessageAssembler(int maxLength, MemoryBudget budget) {
        this.maxLength = maxLength;
        this.budget = budget;
    }

    /** Adds a fragment whose frame has been validated. Adding the last fragment again repeats {@code COMPLETE}. */
    public Result add(FragmentDecoder fragment) {
        int totalLength = fragment.totalLength();
        int offset = fragment.dataOffset();
        int length = fragment.dataLength();
        if (length == 0 || offset < 0 || (long) offset + length > totalLength) {
            return Result.IGNORED;
        }
        if (offset == 0) {
            reset();
            if (totalLength > maxLength) {
                return Result.TOO_LONG;
            }
            if (!budget.tryAcquire(totalLength)) {
                return Result.NO_MEMORY;
            }
            message.wrap(new byte[totalLength]);
        }
        boolean isLast = offset + length == totalLength;
        boolean isRedelivered = isLast && receivedBytes == totalLength;
        if (totalLength != message.capacity() || (offset != receivedBytes && !isRedelivered)) {
            reset();
            return Result.IGNORED;
        }
        fragment.getData(message, offset, length);
        receivedBytes = offset + length;
        return isLast ? Result.COMPLETE : Result.INCOMPLETE;
    }

    /** Returns the completed message, which fills the buffer and is not validated. Valid until {@link #reset}. */
    public DirectBuffer message() {
        return message;
    }

    /** Discards the current message, if any, and releases its memory. */
    public void reset() {
        if (message.capacity() > 0) {
            budget.release(message.capacity());
            message.wrap(EMPTY);
            receivedBytes = 0;
        }
    }
}
