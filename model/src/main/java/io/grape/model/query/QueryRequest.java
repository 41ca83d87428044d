package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.schema.CollectionSchema;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A query, or one prefetch stage of a query.
 *
 * {@snippet :
 * nearest(1f, 0f, 0.1f).where(field("year").lt(2000)).limit(5);
 * rrf(nearest(embedding).limit(50), text("space horror").using("words").limit(50));
 * }
 *
 * <p>The factory methods return 10 hits with their payloads and without vectors. Points that the request refers to by
 * id are excluded from the results, unless they belong to another collection.
 *
 * @param query how points are ranked
 * @param prefetch if not empty, only the union of these queries' results is ranked; their selectors are unused
 * @param using name of the vector to compare, or path of the field that a {@link Query.Text} searches
 * @param filter condition on the results, which also applies to every prefetch
 * @param ef search breadth; 0 for the collection's default; unused by an exact search
 * @param exact whether to compare with every candidate instead of using the graph index
 * @param scoreThreshold score that hits must beat, or null; inclusive after fusion and formulas
 * @param limit maximum number of hits, at least 1
 * @param offset number of best hits to skip
 * @param withPayload payload fields to return
 * @param withVectors vectors to return
 * @param lookupFrom where point ids in the query are resolved; null for this collection and {@code using}
 * @param shardKey the shard keys to read; null for those of the client's view, which by default are all; only the outermost query has them
 * @param idfCorpus the points that IDF is computed over, or null for all; needs a {@link Query.Text} or a vector with IDF weighting
 * @param maxSparseDims number of components of a sparse query to search with, the largest by absolute value; 0 for all
 * @param withPrefetchScores whether each hit reports its score in every prefetch; unused in a prefetch and for groups
 */
public record QueryRequest(
        Query query,
        List<QueryRequest> prefetch,
        String using,
        Filter filter,
        int ef,
        boolean exact,
        @Nullable Float scoreThreshold,
        int limit,
        int offset,
        PayloadSelector withPayload,
        VectorSelector withVectors,
        @Nullable LookupFrom lookupFrom,
        @Nullable ShardKeySelector shardKey,
        @Nullable Filter idfCorpus,
        int maxSparseDims,
        boolean withPrefetchScores) {

    /** Default number of results of every kind of read. */
    public static final int DEFAULT_LIMIT = 10;
    /** Maximum nesting of prefetches. */
    public static final int MAX_DEPTH = 64;
    /** Maximum total number of stages. */
    public static final int MAX_STAGES = 1024;

    public QueryRequest {
        prefetch = List.copyOf(prefetch);
        Checks.range("limit", limit, 1, Integer.MAX_VALUE);
        Checks.range("offset", offset, 0, Integer.MAX_VALUE - (long) limit);
        Checks.range("ef", ef, 0, CollectionSchema.MAX_EF);
        Checks.finite("score_threshold", scoreThreshold);
        Checks.range("number of query stages", countStages(prefetch, 0), 1, MAX_STAGES);
        boolean fusion = query instanceof Query.Fusion;
        reject(
                query instanceof Query.IdOrder && !prefetch.isEmpty(),
                "a prefetch needs a query that ranks its results");
        reject(
                (fusion || query instanceof Query.Formula) && prefetch.isEmpty(),
                "fusion and formulas need at least one prefetch");
        reject(fusion && !using.isEmpty(), "fusion compares no vectors; set 'using' on the prefetches instead");
        reject(
                idfCorpus != null && query.inputs().isEmpty() && !(query instanceof Query.Text),
                "params.idf needs a query that compares sparse vectors or ranks text; set it on that query or prefetch");
        reject(
                scoreThreshold != null && (query instanceof Query.IdOrder || query instanceof Query.OrderBy),
                "score_threshold needs a query that computes scores; use a filter instead");
        for (QueryRequest stage : prefetch) {
            reject(stage.offset != 0, "a prefetch cannot have an offset; set it on the outermost query");
            reject(stage.shardKey != null, "a prefetch cannot have a shard key; set it on the outermost query");
        }
        Checks.range("max_sparse_dims", maxSparseDims, 0, Integer.MAX_VALUE);
        reject(exact && maxSparseDims > 0, "max_sparse_dims makes a search approximate; omit it or exact");
        if (query instanceof Query.Fusion fused && !fused.weights().isEmpty()) {
            reject(
                    fused.weights().size() != prefetch.size(),
                    "the fusion has " + fused.weights().size() + " weights for " + prefetch.size()
                            + " prefetches; give one weight per prefetch");
        }
    }

    /** Ranks by {@code query} the results of {@code prefetch}, or the whole collection if there is none. */
    public static QueryRequest of(Query query, QueryRequest... prefetch) {
        Draft draft = new Draft(query);
        draft.prefetch = List.of(prefetch);
        return draft.build();
    }
    /** Finds the points nearest to a dense vector. */
    public static QueryRequest nearest(float... vector) {
        return nearest(Vector.dense(vector));
    }
    /** Finds the points nearest to a {@link Vector}, or to the point with a {@link PointId}. */
    public static QueryRequest nearest(VectorInput vector) {
        return of(new Query.Nearest(vector, null));
    }
    /** Searches by keywords with BM25; name the sparse vector with {@link #using(String)}. */
    public static QueryRequest text(String text) {
        return nearest(Vector.text(text));
    }
    /** Searches a payload field by keywords with BM25. The field needs a text index with scoring; see {@link Query.Text}. */
    public static QueryRequest fullText(String path, String text) {
        return of(new Query.Text(text)).using(path);
    }

    /** Finds points like the positive examples and unlike the negative ones, by their average vector. */
    public static QueryRequest recommend(List<? extends VectorInput> positive, List<? extends VectorInput> negative) {
        return recommend(positive, negative, Query.Strategy.AVERAGE_VECTOR);
    }
    /** Finds points like the positive examples and unlike the negative ones. */
    public static QueryRequest recommend(
            List<? extends VectorInput> positive, List<? extends VectorInput> negative, Query.Strategy strategy) {
        return of(new Query.Recommend(List.copyOf(positive), List.copyOf(negative), strategy));
    }
    /** Finds points near {@code target} that are on the positive side of the most pairs. */
    public static QueryRequest discover(VectorInput target, Query.Pair... context) {
        return of(new Query.Discover(target, List.of(context)));
    }
    /** Returns random points. */
    public static QueryRequest sample() {
        return of(new Query.Sample());
    }
    /** Fuses the results of several queries by rank. */
    public static QueryRequest rrf(QueryRequest... prefetch) {
        return of(Query.Rrf.DEFAULT, prefetch);
    }
    /** Fuses the results of several queries by standardised score. */
    public static QueryRequest dbsf(QueryRequest... prefetch) {
        return of(Query.Dbsf.DEFAULT, prefetch);
    }
    /** Rescores the results of other queries. */
    public static QueryRequest formula(Expression score, QueryRequest... prefetch) {
        return of(new Query.Formula(score, Map.of()), prefetch);
    }
    /** Returns a copy whose results must also match {@code condition}. */
    public QueryRequest where(Filter condition) {
        return filter(filter.and(condition));
    }
    /** Returns a copy of a nearest search that picks diverse results; see {@link Query.Mmr}. */
    public QueryRequest mmr(float diversity, int candidatesLimit) {
        if (query instanceof Query.Nearest nearest) {
            return query(new Query.Nearest(nearest.vector(), new Query.Mmr(diversity, candidatesLimit)));
        }
        throw ModelException.badRequest("MMR applies only to a nearest search");
    }
    /** Groups the hits by a payload field, 3 to a group. This request's limit becomes the number of groups. */
    public GroupsRequest groupBy(String path) {
        return new GroupsRequest(this, PayloadPath.parse(path), GroupsRequest.DEFAULT_GROUP_SIZE, null);
    }
    /** Returns a copy with another ranking. */
    public QueryRequest query(Query query) {
        return with(copy -> copy.query = query);
    }

    /** Returns a copy that ranks only the results of {@code stage}. */
    public QueryRequest prefetch(QueryRequest stage) {
        return prefetch(List.of(stage));
    }
    /** Returns a copy that ranks only the results of the given queries. */
    public QueryRequest prefetch(List<QueryRequest> prefetch) {
        return with(copy -> copy.prefetch = prefetch);
    }

    /** Returns a copy that compares the named vector. */
    public QueryRequest using(String using) {
        return with(copy -> copy.using = using);
    }

    /** Returns a copy with its filter replaced. */
    public QueryRequest filter(Filter filter) {
        return with(copy -> copy.filter = filter);
    }

    /** Returns a copy with the given search breadth; larger values raise recall and latency. */
    public QueryRequest ef(int ef) {
        return with(copy -> copy.ef = ef);
    }

    /** Returns a copy that is approximate, or exact with all components of a sparse query. */
    public QueryRequest exact(boolean exact) {
        return with(copy -> {
            copy.exact = exact;
            copy.maxSparseDims = exact ? 0 : maxSparseDims;
        });
    }

    /** Returns a copy whose IDF counts only the matching points. This affects neither prefetches nor which points match. */
    public QueryRequest idfCorpus(@Nullable Filter idfCorpus) {
        return with(copy -> copy.idfCorpus = idfCorpus);
    }

    /** Returns a copy that drops hits with a worse score. */
    public QueryRequest scoreThreshold(@Nullable Float scoreThreshold) {
        return with(copy -> copy.scoreThreshold = scoreThreshold);
    }

    /** Returns a copy with the given maximum number of hits. */
    public QueryRequest limit(int limit) {
        return with(copy -> copy.limit = limit);
    }

    /** Returns a copy that skips the given number of hits. */
    public QueryRequest offset(int offset) {
        return with(copy -> copy.offset = offset);
    }

    /** Returns a copy that returns the selected payload fields. */
    public QueryRequest withPayload(PayloadSelector withPayload) {
        return with(copy -> copy.withPayload = withPayload);
    }

    /** Returns a copy that returns the selected vectors. */
    public QueryRequest withVectors(VectorSelector withVectors) {
        return with(copy -> copy.withVectors = withVectors);
    }

    /** Returns a copy that resolves point ids elsewhere. */
    public QueryRequest lookupFrom(@Nullable LookupFrom lookupFrom) {
        return with(copy -> copy.lookupFrom = lookupFrom);
    }

    /** Returns a copy that reads only the points of the selected shard keys. */
    public QueryRequest shardKey(@Nullable ShardKeySelector shardKey) {
        return with(copy -> copy.shardKey = shardKey);
    }

    /** Returns a copy that searches with only the largest components of a sparse query, or with all of them for 0. */
    public QueryRequest maxSparseDims(int maxSparseDims) {
        return with(copy -> copy.maxSparseDims = maxSparseDims);
    }

    /** Returns a copy whose hits report their {@linkplain Hit#prefetch scores in the prefetches}, or do not. */
    public QueryRequest withPrefetchScores(boolean withPrefetchScores) {
        return with(copy -> copy.withPrefetchScores = withPrefetchScores);
    }

    private QueryRequest with(Consumer<Draft> change) {
        Draft copy = new Draft(query);
        copy.prefetch = prefetch;
        copy.using = using;
        copy.filter = filter;
        copy.ef = ef;
        copy.exact = exact;
        copy.scoreThreshold = scoreThreshold;
        copy.limit = limit;
        copy.offset = offset;
        copy.withPayload = withPayload;
        copy.withVectors = withVectors;
        copy.lookupFrom = lookupFrom;
        copy.shardKey = shardKey;
        copy.idfCorpus = idfCorpus;
        copy.maxSparseDims = maxSparseDims;
        copy.withPrefetchScores = withPrefetchScores;
        change.accept(copy);
        return copy.build();
    }

    /** The components of a request, with their defaults. */
    private static final class Draft {
        private Query query;
        private List<QueryRequest> prefetch = List.of();
        private String using = Vector.DEFAULT_NAME;
        private Filter filter = Filter.all();
        private int ef;
        private boolean exact;
        private @Nullable Float scoreThreshold;
        private int limit = DEFAULT_LIMIT;
        private int offset;
        private PayloadSelector withPayload = PayloadSelector.ALL;
        private VectorSelector withVectors = VectorSelector.NONE;
        private @Nullable LookupFrom lookupFrom;
        private @Nullable ShardKeySelector shardKey;
        private @Nullable Filter idfCorpus;
        private int maxSparseDims;
        private boolean withPrefetchScores;

        Draft(Query query) {
            this.query = query;
        }

        QueryRequest build() {
            return new QueryRequest(
                    query,
                    prefetch,
                    using,
                    filter,
                    ef,
                    exact,
                    scoreThreshold,
                    limit,
                    offset,
                    withPayload,
                    withVectors,
                    lookupFrom,
                    shardKey,
                    idfCorpus,
                    maxSparseDims,
                    withPrefetchScores);
        }
    }

    private static int countStages(List<QueryRequest> prefetch, int depth) {
        Checks.range("prefetch depth", depth, 0, MAX_DEPTH);
        int stages = 1;
        for (QueryRequest stage : prefetch) {
            stages += countStages(stage.prefetch, depth + 1);
        }
        return stages;
    }

    private static void reject(boolean violated, String message) {
        if (violated) {
            throw ModelException.badRequest(message);
        }
    }
}
