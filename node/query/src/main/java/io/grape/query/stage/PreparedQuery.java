package io.grape.query.stage;

import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.stage.StageResult;
import org.jspecify.annotations.Nullable;

/** A query by vectors or text, which may need statistics of the whole collection before it can score rows. */
sealed interface PreparedQuery permits TextQuery, VectorQuery {
    /** Returns null if the request compares neither vectors nor text. */
    static @Nullable PreparedQuery of(StageContext context, QueryRequest request) {
        return request.query() instanceof Query.Text text
                ? new TextQuery(context, request, text)
                : VectorQuery.of(context, request);
    }

    boolean needsStatistics();

    /** Returns this group's share of the statistics. */
    StageResult.Statistics localStatistics();

    /** Weights the query by the statistics of all groups. */
    void applyIdf(StageResult.Statistics statistics);
}
