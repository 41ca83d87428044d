package io.grape.store.state;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.platform.HotPath;
import io.grape.vectors.model.VectorValidator;

/** Converts between wire protocol types and the types of the vectors module, which does not depend on the protocol. */
public final class WireConversions {
    private WireConversions() {}

    /** Converts a wire metric to the vectors module's metric. */
    @HotPath
    public static io.grape.vectors.model.Metric metric(Metric metric) {
        return switch (metric) {
            case DOT -> io.grape.vectors.model.Metric.DOT;
            case COSINE -> io.grape.vectors.model.Metric.COSINE;
            case EUCLIDEAN -> io.grape.vectors.model.Metric.EUCLIDEAN;
            default -> throw unknownMetric();
        };
    }

    /** Converts a vector validation result to an error code. */
    @HotPath
    public static ErrorCode errorCode(VectorValidator.Result verdict) {
        return switch (verdict) {
            case OK -> ErrorCode.OK;
            case ZERO_VECTOR -> ErrorCode.ZERO_VECTOR;
            default -> ErrorCode.NOT_FINITE;
        };
    }

    private static IllegalArgumentException unknownMetric() {
        return new IllegalArgumentException("unknown metric; request validation should have rejected it");
    }
}
