package io.grape.model.strict;

import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import io.grape.model.query.Query;
import io.grape.model.stage.Stage;
import java.util.Map;

/** The tokens that reads take from the read rate limit. Thread-safe. */
public final class ReadCost {
    private static final int SPARSE_INDICES_PER_TOKEN = 64;

    private ReadCost() {}

    /** Returns the tokens for one stage. Has no default case, so that a new stage must be given a cost. */
    public static long of(Stage stage) {
        return switch (stage) {
            case Stage.Points points -> ofPoints(points);
            case Stage.Count count -> of(count.filter());
            case Stage.Facet facet -> of(facet.request().filter());
            case Stage.Keys keys -> 0;
            case Stage.IndexedPoints indexedPoints -> 0;
        };
    }

    /** Returns the tokens for a count, a facet or a search of one dense vector. */
    public static long of(Filter filter) {
        return 1 + StrictRules.conditions(filter);
    }

    private static long ofPoints(Stage.Points stage) {
        Query query = stage.request().query();
        if (!stage.prefetched().isEmpty()) {
            // Rescoring is included in the cost of its prefetches.
            return query instanceof Query.IdOrder
                    ? stage.prefetched().stream().mapToLong(Map::size).sum()
                    : 0;
        }
        long vectors = query.inputs().stream().mapToLong(ReadCost::ofVector).sum();
        Filter corpus = stage.request().idfCorpus();
        long corpusConditions = corpus == null ? 0 : StrictRules.conditions(corpus);
        return Math.max(1, vectors)
                + corpusConditions
                + StrictRules.conditions(stage.request().filter());
    }

    private static long ofVector(VectorInput vector) {
        return switch (vector) {
            case Vector.Multi multi -> multi.rows().length;
            case Vector.Sparse sparse -> Math.ceilDiv(sparse.indices().length, SPARSE_INDICES_PER_TOKEN);
            default -> 1;
        };
    }
}
