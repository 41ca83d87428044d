package io.grape.client.internal.routing;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;

/** Client-side validation, which rejects invalid requests before they are sent. */
public final class RequestValidator {
    private RequestValidator() {}

    public static void checkBatch(CollectionInfo collection, PointBatch batch) {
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
                            + "' has no dense default vector; use client.collection(collection) and name a vector");
        }
        if (dimension != collection.dimension()) {
            throw new GrapeException(
                    ErrorCode.DIMENSION_MISMATCH,
                    ErrorDetails.NONE.withValues(collection.dimension(), dimension),
                    subject + " has " + dimension + " dimensions, but collection '" + collection.name() + "' expects "
                            + collection.dimension()
                            + "; check that the same embedding model is used for the whole collection");
        }
    }

    public static void checkPointCount(int points, int maxBatchPoints) {
        if (points > maxBatchPoints) {
            throw new GrapeException(
                    ErrorCode.BATCH_TOO_LARGE,
                    ErrorDetails.NONE.withValues(maxBatchPoints, points),
                    "request has " + points + " points, but the maximum is " + maxBatchPoints
                            + "; use smaller batches");
        }
    }

    public static void checkIds(long[] ids) {
        if (ids.length == 0) {
            throw new GrapeException(ErrorCode.EMPTY_BATCH, "at least one id is required");
        }
    }

    public static void checkExpectedVersions(long[] ids, long[] versions) {
        checkIds(ids);
        if (versions.length != ids.length) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE,
                    "expected one version per id, but got " + versions.length + " versions for " + ids.length + " ids");
        }
        for (long version : versions) {
            PointBatch.checkExpectedVersion(version);
        }
    }

    public static void checkOneGroup(boolean hasOneOwner) {
        if (!hasOneOwner) {
            throw new GrapeException(
                    ErrorCode.NOT_OWNER,
                    "a sequenced write must target one group, but its points span several; split them by group");
        }
    }
}
