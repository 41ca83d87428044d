package io.grape.model.json;

import io.grape.model.ModelException;
import io.grape.model.Parsers;
import io.grape.model.update.Update;
import java.io.ByteArrayOutputStream;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The body of an {@code Update} message: a CBOR array of operations in the form of {@link UpdateCodec}. */
public final class UpdateBatches {
    // An array of indefinite length; see RFC 8949, section 3.2.2.
    private static final int ARRAY_START = 0x9F;
    private static final int ARRAY_END = 0xFF;

    private static final Parsers REQUESTS = Trees.CBOR_PARSERS.rejectingDuplicates();

    private UpdateBatches() {}

    /** Encodes one operation, so that its size is known before it is assigned to a message. */
    public static byte[] encode(Update update) {
        return Trees.toCbor(UpdateCodec.encode(update));
    }

    /** Returns the body that holds the given results of {@link #encode}. */
    public static byte[] join(List<byte[]> operations) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(ARRAY_START);
        operations.forEach(body::writeBytes);
        body.write(ARRAY_END);
        return body.toByteArray();
    }

    /** Decodes the body of a request, not of a log entry; throws {@link ModelException} if it is invalid. */
    public static List<Update> decode(byte[] body) {
        JsonNode operations = REQUESTS.parse(body);
        if (!operations.isArray()) {
            throw ModelException.malformed(
                    "the operations are of type " + operations.getNodeType() + ", but must be an array");
        }
        return operations.valueStream().map(UpdateRequests::decode).toList();
    }
}
