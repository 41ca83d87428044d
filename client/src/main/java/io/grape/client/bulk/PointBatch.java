package io.grape.client.bulk;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupSizeEncodingEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.common.JvmFlags;
import io.grape.model.PointId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A reusable batch of points for {@link io.grape.client.BulkClient} and {@link io.grape.client.CallbackClient}.
 *
 * <pre>{@code
 * PointBatch batch = new PointBatch(3)
 *         .add(1, new float[] {0.9f, 0.1f, 0f})
 *         .add(2, new float[] {0f, 1f, 0f}).ifAbsent();
 * client.bulk().upsert(films, batch);
 * batch.clear();
 * }</pre>
 *
 * <p>The batch copies vectors and payloads when they are added, and the client copies the batch when it is submitted,
 * so both can be reused immediately. A reused batch allocates only when it needs to grow.
 *
 * <p>With one data group, a batch of up to 8 MiB is atomic. Above 65,534 points, its size is that of the
 * equivalent update. Any other batch is divided by Raft group, and
 * at {@link MessageLimits#PART_BYTES} or {@link io.grape.client.GrapeClient#maxBatchPoints()}. A group's parts are written
 * in order. Atomicity and conditions apply to each part, and a failed part ends the write.
 *
 * <p>Not thread-safe.
 */
public final class PointBatch {
    /** The maximum size of a batch in the client's memory, in bytes. */
    public static final int MAX_BYTES = 1 << 30;

    /** The expected version that makes a write unconditional. This is the default. */
    public static final long ANY_VERSION = UpsertEncoder.PointsEncoder.expectedVersionNullValue();

    /** The expected version that requires a point not to exist. */
    public static final long ABSENT_VERSION = -1;

    private static final int INITIAL_POINTS = 64;
    private static final VarHandle FLOATS =
            MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);

    private final int dimension;
    private int size;
    private long[] idsHigh = new long[INITIAL_POINTS];
    private long[] idsLow = new long[INITIAL_POINTS];
    private int[] payloadOffsets = new int[INITIAL_POINTS];
    private long[] expectedVersions = new long[INITIAL_POINTS];
    private final ExpandableArrayBuffer vectors;
    private final ExpandableArrayBuffer payloads;
    private int payloadBytes;

    /**
     * Creates an empty batch.
     *
     * @param dimension number of dimensions of each vector; must match the target collection
     * @throws GrapeException with {@code DIMENSION_MISMATCH} if {@code dimension} is less than 1
     */
    public PointBatch(int dimension) {
        JvmFlags.requireBufferAccess();
        if (dimension < 1) {
            throw new GrapeException(
                    ErrorCode.DIMENSION_MISMATCH, "dimension must be at least 1, but was " + dimension);
        }
        this.dimension = dimension;
        this.vectors = new ExpandableArrayBuffer(INITIAL_POINTS * dimension * Float.BYTES);
        this.payloads = new ExpandableArrayBuffer();
    }

    /**
     * Adds a point with a numeric id and no payload.
     *
     * @param id unsigned numeric id
     * @param vector vector with the batch's dimension
     * @return this batch
     * @throws GrapeException with {@code DIMENSION_MISMATCH} if the vector has the wrong length, or
     *     {@code BATCH_TOO_LARGE} if the batch would exceed {@link #MAX_BYTES}
     */
    public PointBatch add(long id, float[] vector) {
        return add(0, id, vector, null);
    }

    /**
     * Adds a point with a numeric id.
     *
     * @param id unsigned numeric id
     * @param vector vector with the batch's dimension
     * @param payload JSON object in UTF-8; {@code null} or empty for none
     * @return this batch
     * @throws GrapeException with {@code DIMENSION_MISMATCH} if the vector has the wrong length, or
     *     {@code BATCH_TOO_LARGE} if the batch would exceed {@link #MAX_BYTES}
     */
    public PointBatch add(long id, float[] vector, byte @Nullable [] payload) {
        return add(0, id, vector, payload);
    }

    /**
     * Adds a point with a UUID.
     *
     * @param id the point's id
     * @param vector vector with the batch's dimension
     * @param payload JSON object in UTF-8; {@code null} or empty for none
     * @return this batch
     * @throws GrapeException with {@code DIMENSION_MISMATCH} if the vector has the wrong length, or
     *     {@code BATCH_TOO_LARGE} if the batch would exceed {@link #MAX_BYTES}
     */
    public PointBatch add(UUID id, float[] vector, byte @Nullable [] payload) {
        return add(PointId.highOf(id), id.getLeastSignificantBits(), vector, payload);
    }

    /**
     * Adds a point with a 128-bit id. On failure, the batch is unchanged.
     *
     * @param idHigh {@link PointId#high()}, which is zero for a numeric id
     * @param idLow low 64 bits of the id
     * @param vector vector with the batch's dimension
     * @param payload JSON object in UTF-8; {@code null} or empty for none
     * @return this batch
     * @throws GrapeException with {@code DIMENSION_MISMATCH} if the vector has the wrong length, or
     *     {@code BATCH_TOO_LARGE} if the batch would exceed {@link #MAX_BYTES}
     */
    public PointBatch add(long idHigh, long idLow, float[] vector, byte @Nullable [] payload) {
        return add(idHigh, idLow, vector, payload, payload == null ? 0 : payload.length);
    }

    /** Like {@link #add(long, long, float[], byte[])}, with only the first {@code payloadLength} bytes of the payload. */
    public PointBatch add(long idHigh, long idLow, float[] vector, byte @Nullable [] payload, int payloadLength) {
        Objects.checkFromIndexSize(0, payloadLength, payload == null ? 0 : payload.length);
        if (vector.length != dimension) {
            throw new GrapeException(
                    ErrorCode.DIMENSION_MISMATCH,
                    ErrorDetails.NONE.withValues(dimension, vector.length),
                    "point " + Long.toUnsignedString(idLow) + " has " + vector.length
                            + " dimensions, but the batch expects " + dimension
                            + "; check that the same embedding model is used for all points");
        }
        checkBytes(encodedLength(size + 1, dimension, (long) payloadBytes + payloadLength));
        ensureCapacity();
        int offset = size * dimension * Float.BYTES;
        // Write directly to the array to avoid the buffer's bounds check on every element.
        byte[] bytes = vectors.byteArray();
        for (int i = 0; i < dimension; i++) {
            FLOATS.set(bytes, offset + i * Float.BYTES, vector[i]);
        }
        idsHigh[size] = idHigh;
        idsLow[size] = idLow;
        payloadOffsets[size] = payloadBytes;
        expectedVersions[size] = ANY_VERSION;
        if (payload != null && payloadLength > 0) {
            payloads.putBytes(payloadBytes, payload, 0, payloadLength);
            payloadBytes += payloadLength;
        }
        size++;
        return this;
    }

    /**
     * Makes the most recently added point conditional on its current version (compare-and-set).
     *
     * <p>Conditions are evaluated against the state before the batch. If one fails, the upsert fails with
     * {@code VERSION_MISMATCH} and the Raft group that owns the point writes none of its part of the batch. Other
     * groups may still commit their parts.
     *
     * @param version the expected {@link io.grape.model.query.Hit#version()}, {@link #ABSENT_VERSION} or {@link #ANY_VERSION}
     * @return this batch
     * @throws GrapeException with {@code MALFORMED_MESSAGE} if {@code version} is invalid
     * @throws IndexOutOfBoundsException if the batch is empty
     */
    public PointBatch ifVersion(long version) {
        checkExpectedVersion(version);
        expectedVersions[checkOrdinal(size - 1)] = version;
        return this;
    }

    /**
     * Requires that the most recently added point does not exist yet. Equivalent to
     * {@code ifVersion(ABSENT_VERSION)}.
     *
     * @return this batch
     * @throws IndexOutOfBoundsException if the batch is empty
     */
    public PointBatch ifAbsent() {
        return ifVersion(ABSENT_VERSION);
    }

    private void ensureCapacity() {
        if (size == idsLow.length) {
            int capacity = size * 2;
            idsHigh = Arrays.copyOf(idsHigh, capacity);
            idsLow = Arrays.copyOf(idsLow, capacity);
            payloadOffsets = Arrays.copyOf(payloadOffsets, capacity);
            expectedVersions = Arrays.copyOf(expectedVersions, capacity);
        }
        vectors.checkLimit(Math.multiplyExact(size + 1, dimension * Float.BYTES));
    }

    /**
     * Removes all points, retaining the allocated capacity.
     *
     * @return this batch
     */
    public PointBatch clear() {
        size = 0;
        payloadBytes = 0;
        return this;
    }

    /** Returns the number of points. */
    public int size() {
        return size;
    }

    /** Returns whether the batch contains no points. */
    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the number of dimensions of each vector. */
    public int dimension() {
        return dimension;
    }

    /**
     * Returns the low 64 bits of a point's id.
     *
     * @param ordinal the point's index in the batch, 0 to {@code size() - 1}
     * @return the unsigned numeric id, or the low half of a UUID
     */
    public long id(int ordinal) {
        return idsLow[checkOrdinal(ordinal)];
    }

    /**
     * Returns the high 64 bits of a point's id.
     *
     * @param ordinal the point's index in the batch, 0 to {@code size() - 1}
     * @return {@link PointId#high()}, which is zero for a numeric id
     */
    public long idHigh(int ordinal) {
        return idsHigh[checkOrdinal(ordinal)];
    }

    private int checkOrdinal(int ordinal) {
        return Objects.checkIndex(ordinal, size);
    }

    /**
     * Returns the size in bytes of an upsert request for this batch, before it is split.
     */
    public long encodedLength() {
        return encodedLength(size, dimension, payloadBytes);
    }

    /**
     * Computes the size of an upsert request.
     *
     * @param points number of points
     * @param dimension number of dimensions of each vector
     * @param payloadBytes total size of all payloads in bytes
     * @return the size in bytes, including the message header
     */
    public static long encodedLength(int points, int dimension, long payloadBytes) {
        return MessageHeaderEncoder.ENCODED_LENGTH
                + UpsertEncoder.BLOCK_LENGTH
                + GroupSizeEncodingEncoder.ENCODED_LENGTH
                + (long) points * UpsertEncoder.PointsEncoder.sbeBlockLength()
                + UpsertEncoder.shardKeyHeaderLength()
                + UpsertEncoder.vectorNameHeaderLength()
                + UpsertEncoder.vectorsHeaderLength()
                + (long) points * dimension * Float.BYTES
                + UpsertEncoder.payloadsHeaderLength()
                + payloadBytes;
    }

    /** Returns the version that the point at an index must have, which may be {@link #ANY_VERSION}. */
    public long expectedVersion(int ordinal) {
        return expectedVersions[checkOrdinal(ordinal)];
    }

    /** Returns the size in bytes of the payload of the point at an index. */
    public int payloadLength(int ordinal) {
        int end = checkOrdinal(ordinal) + 1 == size ? payloadBytes : payloadOffsets[ordinal + 1];
        return end - payloadOffsets[ordinal];
    }

    /** Returns the total size of all payloads in bytes. */
    public int payloadBytes() {
        return payloadBytes;
    }

    /** Copies the vector of the point at an index as little-endian floats, and returns the number of bytes. */
    public int copyVector(int ordinal, MutableDirectBuffer target, int offset) {
        int length = dimension * Float.BYTES;
        target.putBytes(offset, vectors, checkOrdinal(ordinal) * length, length);
        return length;
    }

    /** Copies the payload of the point at an index, and returns the number of bytes. */
    public int copyPayload(int ordinal, MutableDirectBuffer target, int offset) {
        int length = payloadLength(ordinal);
        target.putBytes(offset, payloads, payloadOffsets[ordinal], length);
        return length;
    }

    /** Throws {@code MALFORMED_MESSAGE} unless {@link #ifVersion} accepts the version. */
    public static void checkExpectedVersion(long version) {
        if (version < ABSENT_VERSION && version != ANY_VERSION) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE,
                    "invalid expected version " + version
                            + "; use a version returned by a read, ABSENT_VERSION or ANY_VERSION");
        }
    }

    private static void checkBytes(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new GrapeException(
                    ErrorCode.BATCH_TOO_LARGE,
                    "the batch needs " + bytes + " bytes of memory, but the maximum is " + MAX_BYTES
                            + "; use smaller batches");
        }
    }
}
