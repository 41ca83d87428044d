package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.ErrorCode;

/** Client-side validation, which rejects invalid requests before they are sent. */
final class RequestValidator {
    private RequestValidator() {}

    static void checkBatch(CollectionInfo collection, PointBatch batch) {
        if (batch.isEmpty()) {
            throw new GrapeException(ErrorCode.EMPTY_BATCH, "batch contains no points; add at least one");
        }
        checkDimension("batch", batch.dimension(), collection);
    }

    static void checkDimension(String subject, int dimension, CollectionInfo collection) {
        if (collection.dimension() == 0) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_VECTOR,
                    "collection '" + collection.name()
                            + "' has no dense default vector; use client.on(collection) and name a vector");
        }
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

    static void checkIds(long[] ids) {
        if (ids.length == 0) {
            throw new GrapeException(ErrorCode.EMPTY_BATCH, "at least one id is required");
        }
        checkBatchBytes((long) ids.length * DeleteEncoder.PointsEncoder.sbeBlockLength());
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

    static void checkBatchBytes(long bytes) {
        if (bytes > PointBatch.MAX_BYTES) {
            throw new GrapeException(
                    ErrorCode.BATCH_TOO_LARGE,
                    "the batch needs " + bytes + " bytes of memory, but the maximum is " + PointBatch.MAX_BYTES
                            + "; use smaller batches");
        }
    }
}
