package io.grape.model.log;

import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.rules.UpdateRules;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes, measures and validates the body of an {@code Update} message, which enters the log unchanged. An operation may
 * have at most one shard key. Thread-safe.
 */
public final class UpdateBatches {
    // The bounds exceed the encodings, so that a part of many small items also fits BatchHeap.MIN_SHARE_BYTES when
    // decoded.
    private static final int ALLOWANCE_BYTES = 32;
    private static final int NUMBER_ID_BYTES = 12;
    private static final int UUID_BYTES = 38;

    private UpdateBatches() {}

    /** Returns an upper bound on the bytes of a body that holds the operation. */
    public static long maxSize(Update update) {
        return size(update, UpdateFormat::write)
                + ALLOWANCE_BYTES * (1L + Updates.points(update).size());
    }

    /** Returns an upper bound on the bytes that a point adds to an operation. */
    public static int maxSize(Point point) {
        return Math.clamp(size(point, PointFormat::write) + ALLOWANCE_BYTES, 0, Integer.MAX_VALUE);
    }

    /** Returns an upper bound on the bytes that a listed id adds to an operation. */
    public static int maxSize(PointId id) {
        return id.isUuid() ? UUID_BYTES : NUMBER_ID_BYTES;
    }

    /** Returns the bytes of a body that holds the operations, or stops at some value above {@code limitBytes}. */
    public static long sizeWithin(List<Update> operations, long limitBytes) {
        BodyWriter counter = new BodyWriter(null, 0).u8(UpdateFormat.VERSION).varint(operations.size());
        for (int i = 0; i < operations.size() && counter.position() <= limitBytes; i++) {
            UpdateFormat.write(counter, operations.get(i));
        }
        return counter.position();
    }

    private static <T> long size(T value, BiConsumer<BodyWriter, T> format) {
        return new BodyWriter(null, 0).put(value, format).position();
    }

    /** Encodes a body into a buffer that is expandable or large enough, and returns its length in bytes. */
    public static int write(List<? extends Update> operations, MutableDirectBuffer target, int offset) {
        BodyWriter out = new BodyWriter(target, offset).u8(UpdateFormat.VERSION).list(operations, UpdateFormat::write);
        return (int) out.position() - offset;
    }

    /** Returns the body that holds the operations. */
    public static byte[] encode(List<? extends Update> operations) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = write(operations, buffer, 0);
        return Arrays.copyOf(buffer.byteArray(), length);
    }

    /**
     * Decodes the body of a request and runs the {@link UpdateRules}. Committed entries need {@link LogDecoder} instead.
     *
     * @throws io.grape.codecs.GrapeException if the body is invalid, or needs more than the limit of {@code heap}
     */
    public static List<Update> decode(DirectBuffer body, @Nullable BatchHeap heap) {
        List<Update> operations = new ArrayList<>();
        UpdateFormat.readBody(new BodyReader(body, heap), operation -> operations.add(UpdateRules.check(operation)));
        return operations;
    }
}
