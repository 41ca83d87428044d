package io.grape.client.session;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestField;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Overwrites the common fields of an encoded request, which must start at offset 0 of its buffer. */
public final class RequestFields {
    private RequestFields() {}

    /** Sets a 64-bit field, if the request has it. */
    @HotPath
    public static void putLong(MutableDirectBuffer request, RequestField field, long value) {
        int offset = offsetOf(request, field);
        if (offset != Operation.NO_FIELD) {
            request.putLong(offset, value, ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** Sets a 32-bit field, if the request has it. */
    @HotPath
    public static void putInt(MutableDirectBuffer request, RequestField field, int value) {
        int offset = offsetOf(request, field);
        if (offset != Operation.NO_FIELD) {
            request.putInt(offset, value, ByteOrder.LITTLE_ENDIAN);
        }
    }

    @HotPath
    private static int offsetOf(DirectBuffer request, RequestField field) {
        int templateId = request.getChar(MessageHeaderEncoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        return Objects.requireNonNull(Operation.of(templateId), "operation").offsetOf(field);
    }
}
