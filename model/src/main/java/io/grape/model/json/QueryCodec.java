package io.grape.model.json;

import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.Expression;
import io.grape.model.query.LookupFrom;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.RecallTarget;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The syntax of queries. Of the search parameters, {@code indexed_only}, {@code quantization} and {@code acorn} are
 * ignored: they trade accuracy for speed in ways that Grape's planner decides itself.
 */
public final class QueryCodec {
    private static final List<String> COMMON = List.of(
            "filter",
            "shard_key",
            "params",
            "limit",
            "offset",
            "with_payload",
            "with_vector",
            "with_vectors",
            "using",
            "score_threshold",
            "lookup_from");
    private static final List<String> QUERY = Trees.names(COMMON, "query", "prefetch", "with_prefetch_scores");
    private static final List<String> SEARCH = Trees.names(COMMON, "vector", "top");
    private static final List<String> RECOMMEND = Trees.names(COMMON, "positive", "negative", "strategy", "top");
    private static final List<String> DISCOVER = Trees.names(COMMON, "target", "context", "top");
    private static final List<String> PARAMS =
            List.of("hnsw_ef", "exact", "idf", "max_sparse_dims", "indexed_only", "quantization", "acorn");

    /** The members of every syntax that has a form with groups. */
    static final List<String> GROUPABLE = Trees.names(RECOMMEND, "query", "prefetch", "with_prefetch_scores", "vector");

    private QueryCodec() {}

    /** Encodes a query request. */
    public static ObjectNode encode(QueryRequest request) {
        ObjectNode tree = Trees.object("query", encodeQuery(request.query())).put("limit", request.limit());
        if (!request.prefetch().isEmpty()) {
            tree.set("prefetch", Trees.array(request.prefetch(), QueryCodec::encode));
        }
        if (!request.using().isEmpty()) {
            tree.put("using", request.using());
        }
        if (request.offset() != 0) {
            tree.put("offset", request.offset());
        }
        if (request.ef() != 0 || request.exact()) {
            Trees.putIfPresent(
                    tree.putObject("params").put("exact", request.exact()),
                    "hnsw_ef",
                    request.ef() == 0 ? null : request.ef());
        }
        Filter corpus = request.idfCorpus();
        if (corpus != null) {
            tree.withObjectProperty("params").putObject("idf").set("corpus", FilterCodec.encode(corpus));
        }
        if (request.maxSparseDims() > 0) {
            tree.withObjectProperty("params").put("max_sparse_dims", request.maxSparseDims());
        }
        if (request.withPrefetchScores()) {
            tree.put("with_prefetch_scores", true);
        }
        LookupFrom lookup = request.lookupFrom();
        if (lookup != null) {
            Trees.putIfPresent(
                    putShardKey(tree.putObject("lookup_from"), lookup.shardKey())
                            .put("collection", lookup.collection()),
                    "vector",
                    lookup.vector());
        }
        putShardKey(tree, request.shardKey());
        Trees.putIfPresent(tree, "score_threshold", request.scoreThreshold());
        return putSelectors(
                FilterCodec.put(tree, "filter", request.filter()), request.withPayload(), request.withVectors());
    }

    /** Decodes a query request. Unlike in the Java API, payloads are not selected by default. */
    public static QueryRequest decode(JsonNode tree) {
        return request(Input.of(tree));
    }

    /** Decodes the body of a legacy search. */
    public static QueryRequest decodeSearch(JsonNode tree) {
        Input in = Input.of(tree).takes(SEARCH);
        Input vector = in.get("vector");
        boolean named = vector.has("name");
        Input value = named ? vector.takes("name", "vector").get("vector") : vector;
        QueryRequest request = legacy(in, new Query.Nearest(PointCodec.queryVector(value), null));
        return named ? request.using(vector.get("name").string()) : request;
    }

    /** Decodes the body of a legacy recommendation. */
    public static QueryRequest decodeRecommend(JsonNode tree) {
        Input in = Input.of(tree).takes(RECOMMEND);
        return legacy(in, recommend(in, true));
    }

    /** Decodes the body of a legacy discovery, which is a context query if it has no target. */
    public static QueryRequest decodeDiscover(JsonNode tree) {
        Input in = Input.of(tree).takes(DISCOVER);
        return legacy(
                in,
                in.has("target")
                        ? discover(in)
                        : new Query.Context(Checks.notEmpty("context without a target", pairs(in.get("context")))));
    }

    /** Encodes the {@code query} member of a request; a null node stands for id order. */
    public static JsonNode encodeQuery(Query query) {
        return switch (query) {
            case Query.IdOrder() -> Trees.NODES.nullNode();
            case Query.Nearest nearest -> {
                ObjectNode tree = Trees.object("nearest", PointCodec.encodeInput(nearest.vector()));
                Query.Mmr mmr = nearest.mmr();
                if (mmr != null) {
                    Trees.putIfPresent(
                            tree.putObject("mmr").put("diversity", mmr.diversity()),
                            "candidates_limit",
                            mmr.candidatesLimit());
                }
                yield tree;
            }
            case Query.Text text -> {
                ObjectNode bm25 = Trees.object().put("k", text.k()).put("b", text.b());
                yield Trees.object(
                        "text",
                        Trees.object("scoring", Trees.object("bm25", bm25)).put("query", text.text()));
            }
            case Query.Recommend recommend ->
                Trees.object(
                        "recommend",
                        Trees.object("strategy", Trees.scalar(recommend.strategy()))
                                .set("positive", Trees.array(recommend.positive(), PointCodec::encodeInput))
                                .set("negative", Trees.array(recommend.negative(), PointCodec::encodeInput)));
            case Query.Discover discover ->
                Trees.object(
                        "discover",
                        Trees.object("target", PointCodec.encodeInput(discover.target()))
                                .set("context", encodePairs(discover.context())));
            case Query.Context context -> Trees.object("context", encodePairs(context.pairs()));
            case Query.RelevanceFeedback feedback -> Trees.object("relevance_feedback", encodeFeedback(feedback));
            case Query.OrderBy order -> Trees.object("order_by", encodeOrderBy(order));
            case Query.Rrf rrf -> {
                ObjectNode body = Trees.object().put("k", rrf.k());
                yield Trees.object(
                        "rrf",
                        rrf.weights().isEmpty()
                                ? body
                                : body.set("weights", Trees.array(rrf.weights(), Trees::scalar)));
            }
            case Query.Dbsf(List<Float> weights) ->
                weights.isEmpty()
                        ? Trees.object().put("fusion", "dbsf")
                        : Trees.object("dbsf", Trees.object("weights", Trees.array(weights, Trees::scalar)));
            case Query.Sample() -> Trees.object().put("sample", "random");
            case Query.Formula formula ->
                Trees.object("formula", ExpressionCodec.encode(formula.expression()))
                        .set("defaults", Trees.object().setAll(formula.defaults()));
        };
    }

    /** Encodes a term of a score formula. */
    public static JsonNode encodeExpression(Expression term) {
        return ExpressionCodec.encode(term);
    }

    /** Encodes {@code order_by}. */
    public static JsonNode encodeOrderBy(Query.OrderBy order) {
        return Trees.putIfPresent(
                Trees.object("key", Trees.scalar(order.key())).put("direction", order.descending() ? "desc" : "asc"),
                "start_from",
                order.startFrom());
    }

    /** Encodes {@code with_payload}. */
    public static JsonNode encodePayloadSelector(PayloadSelector selector) {
        return switch (selector.mode()) {
            case ALL, NONE -> Trees.scalar(selector.mode() == PayloadSelector.Mode.ALL);
            case INCLUDE, EXCLUDE ->
                Trees.object(Trees.name(selector.mode()), Trees.array(selector.paths(), Trees::scalar));
        };
    }

    /** Encodes {@code with_vector}. */
    public static JsonNode encodeVectorSelector(VectorSelector selector) {
        return selector.names().isEmpty() ? Trees.scalar(selector.all()) : Trees.array(selector.names(), Trees::scalar);
    }

    /** Adds {@code shard_key} to a request unless the selector is null, and returns the request. */
    public static ObjectNode putShardKey(ObjectNode tree, @Nullable ShardKeySelector selector) {
        return selector == null ? tree : tree.set("shard_key", ShardKeyCodec.encodeSelector(selector));
    }

    static @Nullable ShardKeySelector shardKey(Input request) {
        return request.get("shard_key").orNull(ShardKeyCodec::selector);
    }

    static ObjectNode putSelectors(ObjectNode tree, PayloadSelector payload, VectorSelector vectors) {
        return tree.set("with_payload", encodePayloadSelector(payload))
                .set("with_vector", encodeVectorSelector(vectors));
    }

    static PayloadSelector withPayload(Input request, PayloadSelector fallback) {
        return request.get("with_payload").or(fallback, QueryCodec::payloadSelector);
    }

    static VectorSelector withVectors(Input request) {
        return request.get("with_vector", "with_vectors").or(VectorSelector.NONE, QueryCodec::vectorSelector);
    }

    static int limit(Input request) {
        return request.get("limit").or(QueryRequest.DEFAULT_LIMIT, Input::saturatedCount);
    }

    static Query.OrderBy orderBy(Input in) {
        if (in.node().isString()) {
            return Query.OrderBy.asc(in.string());
        }
        Input direction = in.takes("key", "direction", "start_from").get("direction");
        direction.require(!direction.isPresent() || direction.is("asc") || direction.is("desc"), "asc or desc");
        Query.OrderBy order = new Query.OrderBy(in.get("key").path(), direction.is("desc"), null);
        Input start = in.get("start_from");
        return start.node().isString()
                ? order.startFrom(Datetimes.parse(start.string()))
                : order.startFrom(start.<Number>orNull(Input::exactNumber));
    }

    private static QueryRequest legacy(Input in, Query query) {
        return request(in, query, List.of(), in.get("limit", "top").saturatedCount());
    }

    private static QueryRequest request(Input in) {
        in.takes(QUERY);
        return request(in, query(in.get("query")), in.get("prefetch").oneOrMany(QueryCodec::request), limit(in));
    }

    private static QueryRequest request(Input in, Query query, List<QueryRequest> prefetch, int limit) {
        Input params = in.get("params").takes(PARAMS);
        if (params.has(RecallTarget.OPTION)) {
            params.refuse(RecallTarget.OPTION, "set it on the collection, or give this query an hnsw_ef");
        }
        params.require(!params.isPresent() || params.node().isObject(), "an object");
        int offset = Math.min(in.get("offset").or(0, Input::saturatedCount), Integer.MAX_VALUE - 1);
        return new QueryRequest(
                query,
                prefetch,
                in.get("using").or(Vector.DEFAULT_NAME, Input::string),
                FilterCodec.filter(in.get("filter")),
                params.has("hnsw_ef") ? Math.min(positive(params.get("hnsw_ef")), CollectionSchema.MAX_EF) : 0,
                params.has("exact") && params.get("exact").bool(),
                in.get("score_threshold").orNull(Input::float32),
                Math.min(limit, Integer.MAX_VALUE - offset),
                offset,
                withPayload(in, PayloadSelector.NONE),
                withVectors(in),
                in.get("lookup_from").orNull(QueryCodec::lookupFrom),
                shardKey(in),
                params.has("idf") ? idfCorpus(params.get("idf")) : null,
                params.has("max_sparse_dims") ? positive(params.get("max_sparse_dims")) : 0,
                in.get("with_prefetch_scores").or(false, Input::bool));
    }

    private static int positive(Input in) {
        Checks.range(in.toString(), in.saturatedCount(), 1, Integer.MAX_VALUE);
        return in.saturatedCount();
    }

    private static Filter idfCorpus(Input in) {
        in.require(in.is("global") || in.has("corpus"), "\"global\" or an object with a corpus");
        return in.is("global")
                ? Filter.all()
                : FilterCodec.filter(in.takes("corpus").get("corpus"));
    }

    private static LookupFrom lookupFrom(Input in) {
        in.takes("collection", "vector", "shard_key");
        return new LookupFrom(in.get("collection").string(), in.get("vector").orNull(Input::string), shardKey(in));
    }

    private static Query query(Input tagged) {
        if (!tagged.isPresent()) {
            return new Query.IdOrder();
        }
        // A text with options is a document, because the search of a text index has none.
        boolean isDocument = tagged.has("model") || (tagged.node().path("text").isString() && tagged.has("options"));
        if (!tagged.node().isObject() || tagged.has("indices") || isDocument) {
            return new Query.Nearest(PointCodec.input(tagged), null);
        }
        if (tagged.node().size() == 1 && tagged.node().path("context").isNull()) {
            return new Query.Context(List.of());
        }
        String kind = tagged.variant(
                "nearest",
                "text",
                "recommend",
                "discover",
                "context",
                "relevance_feedback",
                "order_by",
                "fusion",
                "rrf",
                "dbsf",
                "sample",
                "formula");
        switch (kind) {
            case "nearest" -> tagged.takes(kind, "mmr");
            case "formula" -> tagged.takes(kind, "defaults");
            case "text" -> tagged.takes(kind, "options");
            default -> tagged.takes(kind);
        }
        Input in = tagged.get(kind);
        return switch (kind) {
            case "nearest" ->
                new Query.Nearest(PointCodec.input(in), tagged.get("mmr").orNull(QueryCodec::mmr));
            case "text" -> {
                tagged.refuse("options", "add the model of the document, or remove the options to search a text index");
                yield text(in);
            }
            case "recommend" -> recommend(in.takes("positive", "negative", "strategy"), false);
            case "discover" -> discover(in.takes("target", "context"));
            case "context" -> new Query.Context(pairs(in));
            case "relevance_feedback" -> feedback(in);
            case "order_by" -> orderBy(in);
            case "fusion" -> {
                in.require(in.is("rrf") || in.is("dbsf"), "rrf or dbsf");
                yield in.is("rrf") ? Query.Rrf.DEFAULT : Query.Dbsf.DEFAULT;
            }
            case "dbsf" -> new Query.Dbsf(in.takes("weights").get("weights").optionalList(Input::float32));
            case "rrf" ->
                new Query.Rrf(
                        in.takes("k", "weights").get("k").or(Query.Rrf.DEFAULT.k(), Input::count),
                        in.get("weights").optionalList(Input::float32));
            case "sample" -> {
                in.require(in.is("random"), "random");
                yield new Query.Sample();
            }
            default -> {
                Input defaults = tagged.get("defaults");
                Checks.range("number of formula defaults", defaults.node().size(), 0, Filter.MAX_CONDITIONS);
                yield new Query.Formula(ExpressionCodec.decode(in), defaults.members(Input::node));
            }
        };
    }

    private static Query text(Input in) {
        if (!in.node().isObject()) {
            return new Query.Text(in.string());
        }
        Input scoring = in.takes("query", "scoring").get("scoring");
        if (scoring.isPresent()) {
            scoring.allowOnly("bm25");
        }
        if (!scoring.has("bm25")) {
            return new Query.Text(in.get("query").string());
        }
        Input bm25 = scoring.get("bm25").takes("k", "b");
        return new Query.Text(
                in.get("query").string(),
                bm25.get("k").or(Query.Text.DEFAULT_K, Input::float32),
                bm25.get("b").or(Query.Text.DEFAULT_B, Input::float32));
    }

    private static Query.Mmr mmr(Input in) {
        in.takes("diversity", "candidates_limit");
        return new Query.Mmr(
                in.get("diversity").or(0.5f, Input::float32),
                in.get("candidates_limit").orNull(Input::count));
    }

    private static Query recommend(Input in, boolean skipsMissing) {
        return new Query.Recommend(
                in.get("positive").optionalList(PointCodec::input),
                in.get("negative").optionalList(PointCodec::input),
                in.get("strategy").or(Query.Strategy.AVERAGE_VECTOR, name -> name.constant(Query.Strategy.class)),
                skipsMissing);
    }

    private static Query discover(Input in) {
        return new Query.Discover(PointCodec.input(in.get("target")), pairs(in.get("context")));
    }

    private static Query feedback(Input in) {
        in.takes("target", "feedback", "strategy");
        Input naive = in.get("strategy").takes("naive").get("naive").takes("a", "b", "c");
        return new Query.RelevanceFeedback(
                PointCodec.input(in.get("target")),
                in.get("feedback").list(QueryCodec::scoredExample),
                naive.get("a").float32(),
                naive.get("b").float32(),
                naive.get("c").float32());
    }

    private static Query.ScoredExample scoredExample(Input in) {
        in.takes("example", "score");
        return new Query.ScoredExample(
                PointCodec.input(in.get("example")), in.get("score").float32());
    }

    private static JsonNode encodeFeedback(Query.RelevanceFeedback query) {
        ObjectNode naive =
                Trees.object().put("a", query.a()).put("b", query.b()).put("c", query.c());
        JsonNode examples = Trees.array(
                query.feedback(),
                item -> Trees.object("example", PointCodec.encodeInput(item.example()))
                        .put("score", item.score()));
        return Trees.object("target", PointCodec.encodeInput(query.target()))
                .set("feedback", examples)
                .set("strategy", Trees.object("naive", naive));
    }

    private static List<Query.Pair> pairs(Input in) {
        return in.oneOrMany(QueryCodec::pair);
    }

    private static Query.Pair pair(Input in) {
        in.takes("positive", "negative");
        return new Query.Pair(PointCodec.input(in.get("positive")), PointCodec.input(in.get("negative")));
    }

    private static JsonNode encodePairs(List<Query.Pair> pairs) {
        return Trees.array(
                pairs,
                pair -> Trees.object("positive", PointCodec.encodeInput(pair.positive()))
                        .set("negative", PointCodec.encodeInput(pair.negative())));
    }

    private static PayloadSelector payloadSelector(Input in) {
        if (in.node().isArray()) {
            return new PayloadSelector(PayloadSelector.Mode.INCLUDE, in.list(Input::path));
        }
        if (!in.node().isObject()) {
            return in.bool() ? PayloadSelector.ALL : PayloadSelector.NONE;
        }
        in.allowOnly("include", "exclude");
        String mode = in.variant("include", "exclude");
        return new PayloadSelector(
                mode.equals("include") ? PayloadSelector.Mode.INCLUDE : PayloadSelector.Mode.EXCLUDE,
                in.get(mode).list(Input::path));
    }

    private static VectorSelector vectorSelector(Input in) {
        return in.node().isArray()
                ? new VectorSelector(false, in.list(Input::string))
                : new VectorSelector(in.bool(), List.of());
    }
}
