package io.grape.client.internal.routing;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.Vector;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.List;

/** Client-side validation, which rejects invalid requests before they are sent. */
public final class RequestValidator {
    private RequestValidator() {}

    public static void checkBatch(CollectionInfo collection, PointBatch batch) {
        if (batch.isEmpty()) {
            throw new GrapeException(ErrorCode.EMPTY_BATCH, "batch contains no points; add at least one");
        }
        checkVector("batch", batch.dimension(), collection, Vector.DEFAULT_NAME);
    }

    /** Returns the definition of a dense vector, after checking that it has the dimension of the request. */
    public static VectorSpec checkVector(String subject, int dimension, CollectionInfo collection, String name) {
        VectorColumn vector = collection.schema().findColumn(name);
        if (vector == null || vector.spec().kind() != VectorSpec.Kind.DENSE) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_VECTOR,
                    ErrorDetails.about(name),
                    "collection '" + collection.name() + "' has no dense "
                            + (name.isEmpty() ? "default vector" : "vector named " + Checks.quote(name))
                            + "; its dense vectors are " + denseNames(collection)
                            + ". Name one of them, get a current CollectionInfo, or use the collection API");
        }
        int expected = vector.spec().dimension();
        if (dimension != expected) {
            throw new GrapeException(
                    ErrorCode.DIMENSION_MISMATCH,
                    ErrorDetails.NONE.withValues(expected, dimension),
                    subject + " has " + dimension + " dimensions, but collection '" + collection.name() + "' expects "
                            + expected + (name.isEmpty() ? "" : " for vector " + Checks.quote(name))
                            + "; check that the same embedding model is used for the whole collection");
        }
        return vector.spec();
    }

    private static List<String> denseNames(CollectionInfo collection) {
        return collection.schema().columns().stream()
                .filter(column -> column.spec().kind() == VectorSpec.Kind.DENSE)
                .map(column -> Checks.quote(column.name()))
                .toList();
    }

    public static void checkPointCount(int points, int maxBatchPoints) {
        if (points > maxBatchPoints) {
            throw new GrapeException(
                    ErrorCode.BATCH_TOO_LARGE,
                    ErrorDetails.NONE.withValues(maxBatchPoints, points),
                    "request has " + points + " points, but the maximum is " + maxBatchPoints
                            + "; use smaller batches, or raise limits.max-batch-points");
        }
    }

    public static void checkLookup(int ids, int maxBatchPoints) {
        checkHasIds(ids);
        checkPointCount(ids, maxBatchPoints);
    }

    public static void checkIds(long[] ids) {
        checkHasIds(ids.length);
    }

    private static void checkHasIds(int count) {
        if (count == 0) {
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
