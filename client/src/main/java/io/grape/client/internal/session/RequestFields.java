package io.grape.client.internal.session;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestField;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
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

    /** Marks a write as a bulk load does, so that the leader admits it whatever its indexing backlog. */
    @HotPath
    static void exemptFromIndexingBackpressure(MutableDirectBuffer request) {
        int body = MessageHeaderEncoder.ENCODED_LENGTH;
        byte yes = (byte) BooleanType.TRUE.value();
        switch (templateId(request)) {
            case UpsertEncoder.TEMPLATE_ID -> request.putByte(body + UpsertEncoder.isBulkEncodingOffset(), yes);
            case UpdateEncoder.TEMPLATE_ID -> request.putInt(body + UpdateEncoder.vectorPointsEncodingOffset(), 0);
            default -> {
                // No other request waits for indexing.
            }
        }
    }

    @HotPath
    private static int offsetOf(DirectBuffer request, RequestField field) {
        return Objects.requireNonNull(Operation.of(templateId(request)), "operation")
                .offsetOf(field);
    }

    @HotPath
    private static int templateId(DirectBuffer request) {
        return request.getChar(MessageHeaderEncoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
    }
}
