package io.grape.store.state;

import io.grape.codecs.sbe.Metric;
import io.grape.platform.HotPath;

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

    private static IllegalArgumentException unknownMetric() {
        return new IllegalArgumentException("unknown metric; request validation should have rejected it");
    }
}
