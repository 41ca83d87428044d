package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;

/** Client-side validation, which rejects invalid requests before they are sent. */
final class RequestValidator {
    private RequestValidator() {}

    static void checkBatch(CollectionInfo collection, PointBatch batch, int maxBatchPoints, int maxMessageLength) {
        if (batch.isEmpty()) {
            throw new GrapeException(ErrorCode.EMPTY_BATCH, "batch contains no points; add at least one");
        }
        checkDimension("batch", batch.dimension(), collection);
        checkPointCount(batch.size(), maxBatchPoints);
        if (batch.encodedLength() > maxMessageLength) {
            throw new GrapeException(
                    ErrorCode.BATCH_TOO_LARGE,
                    "batch is " + batch.encodedLength() + " bytes long, but the maximum message length is "
                            + maxMessageLength + "; send fewer points per batch");
        }
    }

    static void checkDimension(String subject, int dimension, CollectionInfo collection) {
        if (dimension != collection.dimension()) {
            throw new GrapeException(
                    ErrorCode.DIMENSION_MISMATCH,
                    subject + " has " + dimension + " dimensions, but collection '" + collection.name() + "' expects "
                            + collection.dimension()
                            + "; check that the same embedding model is used for the whole collection");
        }
    }

    static void checkPointCount(int points, int maxBatchPoints) {
        if (points > maxBatchPoints) {
            throw new GrapeException(
                    ErrorCode.BATCH_TOO_LARGE,
                    "request has " + points + " points, but the maximum is " + maxBatchPoints
                            + "; use smaller batches");
        }
    }

    static void checkOptions(SearchOptions options) {
        if (options.idCount() > SearchOptions.MAX_IDS) {
            throw new GrapeException(
                    ErrorCode.INVALID_FILTER,
                    "search filter has " + options.idCount() + " ids, but the maximum is " + SearchOptions.MAX_IDS
                            + "; use fewer ids");
        }
    }

    static void checkIds(long[] ids) {
        if (ids.length == 0) {
            throw new GrapeException(ErrorCode.EMPTY_BATCH, "at least one id is required");
        }
        checkPointCount(ids.length, PointBatch.MAX_POINTS);
    }

    static void checkExpectedVersions(long[] ids, long[] versions) {
        checkIds(ids);
        if (versions.length != ids.length) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE,
                    "expected one version per id, but got " + versions.length + " versions for " + ids.length + " ids");
        }
        for (long version : versions) {
            checkExpectedVersion(version);
        }
    }

    static void checkExpectedVersion(long version) {
        if (version < PointBatch.ABSENT_VERSION && version != PointBatch.ANY_VERSION) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE,
                    "invalid expected version " + version
                            + "; use a version returned by a read, ABSENT_VERSION or ANY_VERSION");
        }
    }

    static void checkMessageLength(int length, int maxMessageLength) {
        if (length > maxMessageLength) {
            throw new GrapeException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "request is " + length + " bytes long, but the maximum is " + maxMessageLength
                            + "; use smaller batches");
        }
    }

    /** Rejects the placeholder constants of the generated enum. */
    static void checkMetric(Metric metric) {
        if (metric == Metric.NULL_VAL || metric == Metric.SBE_UNKNOWN) {
            throw new GrapeException(
                    ErrorCode.INVALID_COLLECTION, "the metric is a protocol placeholder; use DOT, COSINE or EUCLIDEAN");
        }
    }
}
