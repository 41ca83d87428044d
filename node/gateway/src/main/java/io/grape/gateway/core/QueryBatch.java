package io.grape.gateway.core;

import io.grape.client.CollectionClient;
import io.grape.client.collection.QueryOutcome;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.json.Input;
import io.grape.model.json.PointCodec;
import io.grape.model.json.Trees;
import io.grape.model.query.QueryRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A decoded batch of queries, which fail together or, with {@code on_error}, one by one. Immutable. */
public final class QueryBatch {
    private final List<QueryRequest> requests = new ArrayList<>();
    private final Map<Integer, QueryOutcome> invalid = new TreeMap<>();
    private final boolean failsEach;

    /** Decodes a body; throws {@link ModelException} for a fault that fails the batch. */
    public QueryBatch(JsonNode body, Function<JsonNode, QueryRequest> decoder) {
        for (String restriction : List.of("shard_key", "filter")) {
            if (body.hasNonNull(restriction) && !body.get(restriction).equals(Trees.object())) {
                throw ModelException.badRequest("a batch has no " + restriction + " of its own; put it in each search");
            }
        }
        Input mode = Input.of(body).takes("searches", "on_error").get("on_error");
        failsEach = mode.is("fail_query");
        mode.require(failsEach || mode.is("fail_batch") || !mode.isPresent(), "fail_batch or fail_query");
        for (Input search : Input.of(body).get("searches").list(element -> element)) {
            search.require(search.node().isObject(), "an object");
            add(() -> decoder.apply(search.node()));
        }
    }

    private QueryBatch(boolean failsEach) {
        this.failsEach = failsEach;
    }

    private void add(Supplier<QueryRequest> source) {
        try {
            requests.add(source.get());
        } catch (ModelException fault) {
            if (!failsEach) {
                throw fault;
            }
            invalid.put(requests.size() + invalid.size(), QueryOutcome.failed(fault));
        }
    }

    /** Returns a batch with each valid query replaced. A {@link ModelException} counts like a fault in decoding that query. */
    QueryBatch map(UnaryOperator<QueryRequest> mapper) {
        QueryBatch mapped = new QueryBatch(failsEach);
        Iterator<QueryRequest> valid = requests.iterator();
        for (int position = 0; position < requests.size() + invalid.size(); position++) {
            QueryOutcome failure = invalid.get(position);
            if (failure == null) {
                mapped.add(() -> mapper.apply(valid.next()));
            } else {
                mapped.invalid.put(position, failure);
            }
        }
        return mapped;
    }

    /** Returns the valid queries. */
    List<QueryRequest> requests() {
        return List.copyOf(requests);
    }

    boolean failsEach() {
        return failsEach;
    }

    /** Estimates the heap for the results. */
    long resultBytes(CollectionClient collection) {
        return requests.stream()
                .mapToLong(query ->
                        Operations.resultBytes(collection, query.limit(), query.withPayload(), query.withVectors()))
                .sum();
    }

    /** Runs the queries, and encodes each outcome. An invalid query has no request. */
    public <T> List<T> run(CollectionClient collection, BiFunction<@Nullable QueryRequest, QueryOutcome, T> encoder) {
        List<QueryOutcome> outcomes = failsEach
                ? collection.queryEach(requests)
                : collection.queryBatch(requests).stream()
                        .map(result -> new QueryOutcome(result.hits(), null))
                        .toList();
        List<T> encoded = new ArrayList<>();
        outcomes.forEach(outcome -> encoded.add(encoder.apply(requests.get(encoded.size()), outcome)));
        invalid.forEach((position, outcome) -> encoded.add(position, encoder.apply(null, outcome)));
        return encoded;
    }

    /** Returns the REST form of the error of one query. */
    public static ObjectNode encodeError(GrapeException error) {
        ApiException failure = ApiException.of(error);
        ObjectNode tree = Trees.object().put("message", failure.getMessage());
        String id = error.code() == ErrorCode.UNKNOWN_POINT ? error.details().subject() : "";
        return id.isEmpty()
                ? tree.put("code", failure.status() == 404 ? "not_found" : "bad_request")
                : tree.put("code", "point_not_found").set("point_id", PointCodec.encodeId(PointId.parse(id)));
    }
}
