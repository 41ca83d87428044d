package io.grape.model.json;

import io.grape.model.ModelException;
import io.grape.model.Parsers;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;
import tools.jackson.databind.JsonNode;

/** The body of an {@code Update} message: a CBOR array of operations in the form of {@link UpdateCodec}. */
public final class UpdateBatches {
    // An array of indefinite length; see RFC 8949, section 3.2.2.
    private static final int ARRAY_START = 0x9F;
    private static final int ARRAY_END = 0xFF;

    /** The longest array whose header is one byte. */
    private static final int MAX_SHORT_ARRAY = 23;

    // Upper bounds on the encoding of the parts of an operation.
    private static final int HEADER_BYTES = 5;
    private static final int NUMBER_ID_BYTES = 12;
    private static final int UUID_BYTES = 38;
    private static final int MEMBER_NAMES_BYTES = 32;
    private static final int BYTES_PER_CHAR = 3;

    private static final Parsers REQUESTS = Trees.CBOR_PARSERS.rejectingDuplicates();

    private UpdateBatches() {}

    /** Returns an upper bound on the bytes of a body that holds the operation, without encoding its vectors. */
    public static long maxSize(Update update) {
        List<Point> points = Updates.points(update);
        if (points.isEmpty()) {
            // The number of operations and of points each have a header of variable length.
            return 2L * HEADER_BYTES + encode(update).length;
        }
        long bytes = Updates.unkeyed(update) instanceof Update.IfVersion ? MEMBER_NAMES_BYTES : 0;
        for (Point point : points) {
            bytes += maxSize(point);
        }
        return bytes + maxSize(Updates.subset(Updates.unconditional(update), List.of()));
    }

    /**
     * Returns an upper bound on the bytes of a body that holds the operations, or some value above {@code limitBytes} if
     * their encoding exceeds that. Encodes vectors only if {@link #maxSize(Update)} leaves this open, one point at a time.
     */
    public static long sizeWithin(List<Update> operations, long limitBytes) {
        long estimate = operations.stream().mapToLong(UpdateBatches::maxSize).sum();
        if (estimate <= limitBytes) {
            return estimate;
        }
        long bytes = HEADER_BYTES;
        for (int i = 0; i < operations.size() && bytes <= limitBytes; i++) {
            bytes += measure(operations.get(i), limitBytes - bytes);
        }
        return bytes;
    }

    private static long measure(Update operation, long limitBytes) {
        List<Point> points = Updates.points(operation);
        if (points.size() <= 1) {
            return encode(operation).length;
        }
        int frameBytes = encode(Update.upsert(List.of())).length;
        long bytes = (points.size() > MAX_SHORT_ARRAY ? HEADER_BYTES : 0L)
                + encode(Updates.subset(operation, List.of())).length;
        for (int i = 0; i < points.size() && bytes <= limitBytes; i++) {
            bytes += encode(Update.upsert(points.get(i))).length - frameBytes;
        }
        return bytes;
    }

    /** Returns an upper bound on the bytes that a point adds to an operation, without encoding its vectors. */
    public static int maxSize(Point point) {
        long bytes = (long) MEMBER_NAMES_BYTES + maxSize(point.id()) + Payloads.size(point.payload());
        for (Map.Entry<String, Vector> named : point.vectors().entrySet()) {
            bytes += HEADER_BYTES + (long) BYTES_PER_CHAR * named.getKey().length() + maxSize(named.getValue());
        }
        return Math.clamp(bytes, 0, Integer.MAX_VALUE);
    }

    /** Returns an upper bound on the bytes that a listed id adds to an operation. */
    public static int maxSize(PointId id) {
        return id.isUuid() ? UUID_BYTES : NUMBER_ID_BYTES;
    }

    private static long maxSize(Vector vector) {
        return switch (vector) {
            case Vector.Dense dense -> maxSize(dense.values());
            case Vector.Sparse sparse -> MEMBER_NAMES_BYTES + 2 * maxSize(sparse.values());
            case Vector.Multi multi -> HEADER_BYTES + multi.rows().length * maxSize(multi.rows()[0]);
            case Vector.Text text -> Trees.toCbor(PointCodec.encodeVector(text)).length;
        };
    }

    private static long maxSize(float[] components) {
        long bytes = (long) Float.BYTES * components.length;
        // Headers matter in a multi-vector with many short rows.
        return bytes + (bytes <= 0xFF ? 2 : HEADER_BYTES);
    }

    /** Encodes a whole body into a buffer that is expandable or large enough, and returns its length in bytes. */
    public static int write(List<Update> operations, MutableDirectBuffer target, int offset) {
        var out = new OutputStream() {
            int position = offset;

            @Override
            public void write(int b) {
                target.putByte(position++, (byte) b);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                target.putBytes(position, bytes, from, length);
                position += length;
            }
        };
        Trees.writeCbor(Trees.array(operations, UpdateCodec::encode), out);
        return out.position - offset;
    }

    /** Encodes one operation. */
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
        return parse(body, 0, body.length)
                .valueStream()
                .map(operation -> UpdateRequests.nativeOperation(Input.of(operation)))
                .toList();
    }

    /** Parses the body of a request to an array; throws {@link ModelException} if it is none, or repeats a member. */
    public static JsonNode parse(byte[] bytes, int offset, int length) {
        JsonNode operations = REQUESTS.parse(bytes, offset, length, RequestReader::read);
        if (!operations.isArray()) {
            throw ModelException.malformed(
                    "the operations are of type " + operations.getNodeType() + ", but must be an array");
        }
        return operations;
    }
}
