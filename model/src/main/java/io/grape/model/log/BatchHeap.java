package io.grape.model.log;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.Parsers;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.core.JsonParser;

/**
 * Estimates and limits the heap that the body of an {@code Update} message takes, while it is decoded. One byte can become
 * hundreds of bytes of objects. The sizes assume compressed pointers. Not thread-safe.
 */
public final class BatchHeap {
    /** The heap that every leader allows one update: enough for an entry of vectors, or for the longest text condition. */
    public static final long MIN_SHARE_BYTES = 32L << 20;

    static final int ELEMENT_BYTES = 70;
    static final int ARRAY_BYTES = 64;

    // These include the objects that apply derives from them.
    static final int OPERATION_BYTES = 256;
    static final int POINT_BYTES = 192;
    static final int CONDITION_BYTES = 384;

    // The nodes of a payload.
    private static final int REFERENCE_BYTES = 6;
    private static final int NUMBER_BYTES = 24;
    private static final int CONTAINER_BYTES = 128;
    private static final int MEMBER_BYTES = 80;

    private static final Parsers JSON = Parsers.json();

    private final long limitBytes;
    private long bytes;

    /** Creates an estimate of zero. */
    public BatchHeap(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns the estimate for a body in bytes, or throws like {@link #add}. Holds only one operation at a time. */
    public static long estimate(byte[] frame, int offset, int length, long limitBytes) {
        BatchHeap heap = new BatchHeap(limitBytes);
        UpdateFormat.readBody(new BodyReader(new UnsafeBuffer(frame, offset, length), heap), operation -> {});
        return heap.bytes;
    }

    /** Returns the estimate so far. */
    public long bytes() {
        return bytes;
    }

    /** Adds to the estimate; throws {@link GrapeException} with {@code WRITE_TOO_EXPENSIVE} if it exceeds the limit. */
    public void add(long addedBytes) {
        bytes += addedBytes;
        if (bytes > limitBytes) {
            throw new GrapeException(
                    ErrorCode.WRITE_TOO_EXPENSIVE,
                    "the update needs at least " + bytes + " bytes of heap, but the limit is " + limitBytes
                            + "; send fewer points, ids or values at once, or enlarge the heap of every node");
        }
    }

    /** Adds the tree of a JSON text without building it. */
    void addJson(byte[] text) {
        long treeBytes = 0;
        try (JsonParser parser = JSON.open(text, 0, text.length)) {
            while (bytes + treeBytes <= limitBytes && parser.nextToken() != null) {
                treeBytes += REFERENCE_BYTES + tokenBytes(parser);
            }
        } catch (RuntimeException cause) {
            throw ModelException.malformed("the operations do not parse: " + cause.getMessage());
        }
        add(treeBytes);
    }

    private static long tokenBytes(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT, START_ARRAY -> CONTAINER_BYTES;
            case PROPERTY_NAME -> (long) MEMBER_BYTES + parser.currentName().length();
            case VALUE_STRING -> ARRAY_BYTES + (long) Character.BYTES * parser.getStringLength();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> {
                if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
                    yield (long) CONTAINER_BYTES + parser.getStringLength();
                }
                // Jackson shares the nodes of single digits.
                yield parser.getStringLength() == 1 ? 0 : NUMBER_BYTES;
            }
            default -> 0;
        };
    }
}
