package io.grape.model.strict;

import io.grape.codecs.ErrorDetails;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.StrictMode.Limit;
import io.grape.model.schema.StrictMode.Permission;
import io.grape.model.stage.IdRestriction;
import io.grape.model.stage.Stage;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/**
 * The rules of strict mode that depend only on a request and the schema. The client checks a whole request before it
 * sends any part, and each node checks again what it can tell from its part.
 *
 * <p>A failed check throws {@link ModelException} with {@code STRICT_MODE_VIOLATION}. Thread-safe if the source is.
 */
public final class StrictRules {
    private final StrictMode mode;
    private final SourceRequest source;
    private final RequiredIndexes readIndexes;
    private final RequiredIndexes writeIndexes;
    private final RequiredTenant tenant;

    private StrictRules(CollectionSchema schema, StrictMode mode, SourceRequest source) {
        this.mode = mode;
        this.source = source;
        this.tenant = RequiredTenant.of(schema, mode);
        this.readIndexes = new RequiredIndexes(schema, mode, Permission.UNINDEXED_FILTERING_RETRIEVE);
        this.writeIndexes = new RequiredIndexes(schema, mode, Permission.UNINDEXED_FILTERING_UPDATE);
    }

    /** Returns the rules of a collection, or null, without allocating, unless its strict mode is enabled. */
    public static @Nullable StrictRules of(CollectionSchema schema, SourceRequest source) {
        StrictMode mode = StrictMode.of(schema);
        return mode == null ? null : new StrictRules(schema, mode, source);
    }

    /** Returns the settings. */
    public StrictMode mode() {
        return mode;
    }

    /** Checks the timeout of the source. */
    public void checkTimeout() {
        Duration timeout = source.timeout();
        if (timeout != null) {
            mode.check(Limit.MAX_TIMEOUT, "timeout", timeout.toSeconds());
        }
    }

    /** Checks one query or a batch. */
    public void checkQueries(List<QueryRequest> requests) {
        checkBatchSize(requests.size());
        requests.forEach(this::checkQuery);
        requests.forEach(request -> tenant.check(request.filter()));
        tenant.checkSyntax(source.body().get());
        JsonNode max = mode.config().path("search_max_oversampling");
        if (max.isNumber()) {
            checkOversampling(source.body().get(), max.numberValue().floatValue());
        }
    }

    /** Checks the number of queries in a request. A single query is not a batch. */
    public void checkBatchSize(int queries) {
        if (queries > 1) {
            mode.check(Limit.SEARCH_MAX_BATCHSIZE, "the number of searches", queries);
        }
    }

    /** Checks the parameters of a search, without allocating. */
    public void checkSearch(int ef, boolean isExact) {
        mode.check(Limit.SEARCH_MAX_HNSW_EF, "hnsw_ef", ef);
        checkExact(isExact);
    }

    /** Checks the filter of a plain search. */
    public void checkSearchFilter(Filter filter) {
        readIndexes.checkFilter(filter);
        tenant.check(filter);
    }

    /** Checks a grouped query. */
    public void checkGroups(GroupsRequest request) {
        long hits = (long) request.query().limit() * request.groupSize();
        mode.check(Limit.MAX_QUERY_LIMIT, "limit times group_size", hits);
        readIndexes.checkGroupKey(request.groupBy());
        checkQueries(List.of(request.query()));
    }

    /** Checks one page of a scroll. */
    public void checkScroll(ScrollRequest request) {
        mode.check(Limit.MAX_QUERY_LIMIT, "limit", request.limit());
        checkRequestFilter(request.filter());
    }

    /** Checks a count. REST and gRPC ask for an exact one by default, whereas Java has no such option. */
    public void checkCount(Filter filter) {
        JsonNode body = source.body().get();
        checkRequestFilter(filter);
        checkExact(body.isObject() && !body.path("exact").equals(BooleanNode.FALSE));
    }

    /** Checks a facet request. */
    public void checkFacet(FacetRequest request) {
        mode.check(Limit.MAX_QUERY_LIMIT, "limit", request.limit());
        checkRequestFilter(request.filter());
        checkExact(source.body().get().path("exact").equals(BooleanNode.TRUE));
    }

    /** Checks a matrix request. */
    public void checkMatrix(MatrixRequest request) {
        mode.check(Limit.MAX_QUERY_LIMIT, "limit times sample", (long) request.limit() * request.sample());
        checkRequestFilter(request.filter());
    }

    /**
     * Checks a stage. The limit and filter size of a ranking stage are not checked, because the client adds offsets,
     * enclosing filters and excluded ids to them.
     */
    public void checkStage(Stage stage) {
        switch (stage) {
            case Stage.Points points -> {
                // Grouping ranks the candidates that it has already found exactly.
                IdRestriction restriction = points.restriction();
                boolean isBounded = restriction != null && !restriction.excludes();
                checkSearch(points.request().ef(), points.request().exact() && !isBounded);
                checkIndexes(points.request());
                if (points.groupBy() != null) {
                    readIndexes.checkGroupKey(points.groupBy());
                }
            }
            case Stage.Count count -> checkReadFilter(count.filter());
            case Stage.Facet facet -> checkReadFilter(facet.request().filter());
            default -> {}
        }
    }

    /** Checks the operations of a write. The condition of an upsert concerns only its listed points, and is exempt. */
    public void checkUpdates(List<Update> operations) {
        checkTimeout();
        for (Update operation : operations) {
            Filter filter = Updates.filter(operation);
            if (filter != null) {
                writeIndexes.checkFilter(filter);
                checkFilterSize(filter);
            }
            List<Point> points = Updates.points(operation);
            checkUpsertSize(points.size());
            points.forEach(point -> point.vectors().forEach(this::checkVector));
        }
    }

    /** Throws {@code RATE_LIMITED} if one part of a write lists more points than a full bucket has tokens. */
    public void checkFitsWriteRate(List<Update> part) {
        long points = part.stream()
                .mapToLong(operation -> Updates.ids(operation).size())
                .sum();
        RateErrors.checkCapacity(Limit.WRITE_RATE_LIMIT, mode.limit(Limit.WRITE_RATE_LIMIT), points);
    }

    /** Checks the number of points in an upsert, without allocating. */
    public void checkUpsertSize(int points) {
        mode.check(Limit.UPSERT_MAX_BATCHSIZE, "the number of points in the upsert", points);
    }

    /** Checks the length of a written vector. */
    public void checkVector(String name, Vector vector) {
        if (vector instanceof Vector.Multi multi && multi.rows().length > mode.maxRows(name)) {
            String subject = "the number of rows of vector " + Checks.quote(name);
            throw StrictMode.exceeded("max_vectors", mode.maxRows(name), subject, multi.rows().length);
        }
        if (vector instanceof Vector.Sparse sparse && sparse.indices().length > mode.maxIndices(name)) {
            String subject = "the number of indices of vector " + Checks.quote(name);
            throw StrictMode.exceeded(StrictMode.MAX_LENGTH, mode.maxIndices(name), subject, sparse.indices().length);
        }
    }

    /** Returns the number of conditions, not counting the logical ones. */
    static long conditions(Filter filter) {
        if (filter.children().isEmpty()) {
            return filter.isAll() ? 0 : 1;
        }
        return filter.children().stream().mapToLong(StrictRules::conditions).sum();
    }

    private void checkQuery(QueryRequest request) {
        mode.check(Limit.MAX_QUERY_LIMIT, "limit", request.limit());
        checkSearch(request.ef(), request.exact());
        checkIndexes(request);
        checkFilterSize(request.filter());
        request.prefetch().forEach(this::checkQuery);
    }

    private void checkIndexes(QueryRequest request) {
        readIndexes.checkFilter(request.filter());
        Filter corpus = request.idfCorpus();
        if (corpus != null) {
            checkReadFilter(corpus);
        }
        if (request.query() instanceof Query.Formula formula) {
            readIndexes.checkFormula(formula.expression());
        }
    }

    private void checkExact(boolean isExact) {
        if (isExact && !mode.allows(Permission.SEARCH_ALLOW_EXACT)) {
            throw StrictMode.violation(
                    ErrorDetails.about("search_allow_exact"),
                    "Exact search disabled by the collection's strict mode; set exact to false,"
                            + " or enable search_allow_exact");
        }
    }

    /** Visits a query, a batch or an array of queries. */
    private static void checkOversampling(JsonNode queries, float max) {
        if (queries.isArray()) {
            queries.forEach(query -> checkOversampling(query, max));
        } else if (queries.isObject()) {
            JsonNode factor = queries.path("params").path("quantization").path("oversampling");
            if (factor.isNumber() && factor.numberValue().floatValue() > max) {
                throw StrictMode.exceeded("search_max_oversampling", max, "oversampling", factor.numberValue());
            }
            checkOversampling(queries.path("prefetch"), max);
            checkOversampling(queries.path("searches"), max);
        }
    }

    private void checkRequestFilter(Filter filter) {
        checkReadFilter(filter);
        tenant.check(filter);
        tenant.checkSyntax(source.body().get());
    }

    private void checkReadFilter(Filter filter) {
        readIndexes.checkFilter(filter);
        checkFilterSize(filter);
    }

    /** Checks the number of conditions in a filter, and the length of their lists. */
    public void checkFilterSize(Filter filter) {
        mode.check(Limit.FILTER_MAX_CONDITIONS, "the number of filter conditions", conditions(filter));
        mode.check(Limit.CONDITION_MAX_SIZE, "the size of a condition", longestList(filter));
    }

    private static int longestList(Filter filter) {
        return switch (filter) {
            case Filter.HasId hasId -> hasId.ids().size();
            case Filter.MatchAny any -> any.values().size();
            case Filter.MatchExcept except -> except.values().size();
            default ->
                filter.children().stream()
                        .mapToInt(StrictRules::longestList)
                        .max()
                        .orElse(0);
        };
    }
}
