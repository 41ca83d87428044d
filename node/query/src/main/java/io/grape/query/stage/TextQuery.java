package io.grape.query.stage;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.stage.StageResult;
import io.grape.query.index.QueryTokens;
import io.grape.query.index.RowSelection;
import io.grape.query.index.ScoredRow;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A text query, prepared for the text index of one field. */
final class TextQuery implements PreparedQuery {
    private final StageContext context;
    private final QueryTokens tokens;
    private final Filter corpus;
    private StageResult.@Nullable Statistics statistics;

    TextQuery(StageContext context, QueryRequest request, Query.Text query) {
        if (request.using().isEmpty()) {
            throw ModelException.badRequest(
                    "a text query names no payload field; set 'using', or add a model to search a sparse vector");
        }
        PayloadPath path = PayloadPath.parse(request.using());
        PayloadIndex index = context.schema().indexes().get(path);
        if (index == null || !index.scoring()) {
            throw ModelException.badRequest(
                    "a text query needs a text index with scoring, but field " + Checks.quote(request.using())
                            + " has none; create one, or add a model to search a sparse vector");
        }
        this.context = context;
        this.tokens = new QueryTokens(path, index, query);
        this.corpus = Objects.requireNonNullElse(request.idfCorpus(), Filter.all());
    }

    @Override
    public boolean needsStatistics() {
        return true;
    }

    @Override
    public StageResult.Statistics localStatistics() {
        return context.searcher().textStatistics(tokens, corpus);
    }

    @Override
    public void applyIdf(StageResult.Statistics total) {
        total.requireCount(tokens.size() + 1);
        statistics = total;
    }

    List<ScoredRow> topK(int limit, RowSelection selection) {
        return context.searcher().textTopK(tokens, Objects.requireNonNull(statistics), limit, selection);
    }
}
