package io.grape.model.log;

import io.grape.codecs.MessageLimits;
import io.grape.model.update.Update;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes {@code Update} entries from off-heap memory through a reused array. Not thread-safe. */
public final class UpdateReader {
    private byte[] scratch = {};

    /** Decodes a body. The result does not refer to the buffer. */
    public List<Update> read(DirectBuffer body) {
        if (scratch.length == 0) {
            scratch = new byte[MessageLimits.PART_BYTES];
        }
        int length = body.capacity();
        byte[] bytes = length <= scratch.length ? scratch : new byte[length];
        // The body ends with the array, so that no parser can read on into the remains of an earlier entry.
        int offset = bytes.length - length;
        body.getBytes(0, bytes, offset, length);
        return LogDecoder.updates(bytes, offset, length);
    }
}
