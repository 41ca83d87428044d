package io.grape.store.request;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.Sequences;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.PointId;
import io.grape.shards.ShardHash;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.DenseVector;
import io.grape.vectors.model.VectorValidator;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Builds the rejections that several handlers share. Each method {@linkplain RequestView#reject records a message} on
 * the request and returns the error code. The methods allocate, so call them only after a check has failed.
 */
public final class Rejections {
    private Rejections() {}

    /** Rejects a request for a collection that does not exist. */
    public static ErrorCode unknownCollection(RequestView request) {
        return request.reject(ErrorCode.UNKNOWN_COLLECTION, Catalog.describeUnknown(request.collectionId()));
    }

    /** Rejects a plain message for which the collection has no dense vector of that name and dimension. */
    public static ErrorCode vectorMismatch(
            RequestView request, Collection collection, DirectBuffer name, int dimension) {
        if (request.isChecked() && request.operation().kind() == Operation.Kind.READ) {
            // The client's schema has such a vector.
            return ErrorCode.STALE_CATALOG;
        }
        DenseVector vector = collection.denseVector(name);
        String vectorName = name.getStringWithoutLengthUtf8(0, name.capacity());
        if (vector == null) {
            String missing = vectorName.isEmpty() ? "default vector" : "vector named " + Checks.quote(vectorName);
            return request.reject(
                    ErrorCode.UNKNOWN_VECTOR,
                    ErrorDetails.about(vectorName),
                    "collection '" + collection.name() + "' has no dense " + missing
                            + "; name a dense vector of its schema, or use the collection API");
        }
        return request.reject(
                ErrorCode.DIMENSION_MISMATCH,
                ErrorDetails.about(vectorName).withValues(vector.dimension(), dimension),
                "the request has vectors of " + dimension + " dimensions, but collection '" + collection.name()
                        + "' expects " + vector.dimension()
                        + "; check that the same embedding model is used for the whole collection");
    }

    /** Rejects a number of search results that is out of range. */
    public static ErrorCode invalidK(RequestView request, int k, int maxK) {
        return request.reject(
                ErrorCode.INVALID_K,
                ErrorDetails.NONE.withValues(maxK, k),
                "k is " + k + ", but must be between 1 and " + maxK
                        + (k < 1
                                ? "; request at least one result"
                                : maxK < MessageLimits.MAX_K
                                        ? "; lower k or raise limits.max-k"
                                        : "; lower k, or scroll to read more points"));
    }

    /** Rejects an empty or oversized batch of {@code items}, such as "points". */
    public static ErrorCode invalidBatchSize(RequestView request, int count, String items, int max) {
        String actual = "the request is for " + count + " " + items;
        if (count < 1) {
            return request.reject(ErrorCode.EMPTY_BATCH, actual + "; specify between 1 and " + max);
        }
        return request.reject(
                ErrorCode.BATCH_TOO_LARGE,
                ErrorDetails.NONE.withValues(max, count),
                actual + ", but the maximum is " + max + "; use smaller batches or raise limits.max-batch-points");
    }

    /** Rejects a read of points that do not fit in one reply. */
    public static ErrorCode replyTooLarge(RequestView request, int points, int length, int maxLength) {
        return request.reject(
                ErrorCode.BATCH_TOO_LARGE,
                "the response for " + points + " points needs at least " + length + " bytes, but the maximum is "
                        + maxLength + "; request fewer points or omit their vectors");
    }

    /** Rejects a value that the wire protocol does not allow. */
    public static ErrorCode fieldTooSmall(RequestView request, String field, long value, long min) {
        return request.reject(
                ErrorCode.MALFORMED_MESSAGE,
                field + " is " + value + ", but must be at least " + min + "; correct the client's encoder");
    }

    /** Rejects a write from a client that has too many unacknowledged writes. */
    public static ErrorCode sequenceOutOfWindow(RequestView request) {
        return request.reject(
                ErrorCode.SEQUENCE_OUT_OF_WINDOW,
                "sequence " + request.sequence() + " is more than " + Sequences.WINDOW
                        + " ahead of acknowledgedThrough " + request.acknowledgedThrough()
                        + "; wait for earlier writes and acknowledge them");
    }

    /**
     * Rejects a vector that failed {@linkplain VectorValidator validation}.
     *
     * @param subject identifies the vector to the user, such as "point 17"
     * @param offset offset of the vector in the request's buffer
     */
    public static ErrorCode invalidVector(RequestView request, String subject, int offset, int dimension) {
        for (int i = 0; i < dimension; i++) {
            float value = request.buffer().getFloat(offset + i * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
            if (!Float.isFinite(value)) {
                return request.reject(
                        ErrorCode.NOT_FINITE,
                        subject + " has " + value + " at index " + i
                                + ", but all components must be finite; check the source of the vector");
            }
        }
        double squaredNorm = new VectorValidator().squaredNorm(request.buffer(), offset, dimension);
        return request.reject(
                ErrorCode.NOT_FINITE,
                subject + " has norm " + norm(squaredNorm) + ", but the maximum is "
                        + norm(VectorValidator.MAX_SQUARED_NORM) + "; scale it down");
    }

    /** Names a point by id. Its position would mislead, because the client splits batches between groups. */
    public static String describePoint(RequestView request, int point) {
        long high = request.idHigh(point);
        long low = request.idLow(point);
        return "point " + new PointId(high, low);
    }

    private static float norm(double squaredNorm) {
        return (float) Math.sqrt(squaredNorm);
    }

    /** Rejects a plain message that lacks a shard key under custom sharding, or has one without it. */
    public static ErrorCode shardingMismatch(RequestView request) {
        return request.reject(
                ErrorCode.BAD_REQUEST,
                ShardHash.isByKey(request.collectionId())
                        ? "Shard key not specified: the collection has custom sharding; name a key with withShardKey"
                        : "the request has a shard key, but the collection does not have custom sharding; remove the key");
    }

    /** Rejects a request that depends on the time, which a node learns within a moment of reaching a majority. */
    public static ErrorCode unknownTime(RequestView request) {
        return request.reject(
                ErrorCode.BACK_PRESSURE, "this node has yet to hear the time from a majority of the nodes; try again");
    }
}
