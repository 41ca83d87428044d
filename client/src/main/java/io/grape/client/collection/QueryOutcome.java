package io.grape.client.collection;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.query.Hit;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of one query of {@link io.grape.client.CollectionClient#queryEach}.
 *
 * @param hits the hits, best first; empty if the query failed
 * @param error why the query failed, or null
 */
public record QueryOutcome(List<Hit> hits, @Nullable GrapeException error) {
    private static final Set<ErrorCode> FAULTS_OF_A_QUERY = Set.of(
            ErrorCode.BAD_REQUEST,
            ErrorCode.DIMENSION_MISMATCH,
            ErrorCode.INVALID_K,
            ErrorCode.NOT_FINITE,
            ErrorCode.UNKNOWN_COLLECTION,
            ErrorCode.UNKNOWN_POINT,
            ErrorCode.UNKNOWN_SHARD_KEY,
            ErrorCode.UNKNOWN_VECTOR,
            ErrorCode.VALIDATION_FAILED);

    /** Returns the outcome of a faulty query, or throws the error if it concerns the whole batch or the cluster. */
    public static QueryOutcome failed(GrapeException error) {
        if (!FAULTS_OF_A_QUERY.contains(error.code())) {
            throw error;
        }
        return new QueryOutcome(List.of(), error);
    }
}
