package io.grape.query.index;

import io.grape.model.PayloadPath;
import io.grape.model.query.Query;
import io.grape.model.schema.PayloadIndex;
import io.grape.query.text.TextAnalyzer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.TermState;
import org.jspecify.annotations.Nullable;

/** The distinct tokens of a text query in ascending order, for one text index with scoring. Not thread-safe. */
public final class QueryTokens {
    final IndexedField field;
    final Query.Text query;
    final TextAnalyzer analyzer;
    final List<String> tokens;

    /** Where the tokens are in a segment's dictionary, or null for absent ones. It spares the search a second lookup. */
    final Map<IndexSegment, @Nullable TermState[]> termStates = new HashMap<>();

    /** Analyzes a query; throws {@link io.grape.model.ModelException} if it has too many tokens. */
    public QueryTokens(PayloadPath path, PayloadIndex index, Query.Text query) {
        this.field = IndexedField.of(path, index);
        this.query = query;
        this.analyzer = new TextAnalyzer(index.analysis());
        this.tokens = analyzer.rankingTokens(query.text()).stream()
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the number of tokens. */
    public int size() {
        return tokens.size();
    }
}
