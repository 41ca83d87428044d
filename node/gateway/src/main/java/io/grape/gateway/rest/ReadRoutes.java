package io.grape.gateway.rest;

import io.grape.client.CollectionClient;
import io.grape.client.collection.QueryOutcome;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.ScrollPage;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.QueryBatch;
import io.grape.gateway.http.Route;
import io.grape.model.PointId;
import io.grape.model.json.PointCodec;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.ReadCodec;
import io.grape.model.json.ResultCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.KeyedId;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Routes that read and search points. */
final class ReadRoutes {
    private ReadRoutes() {}

    static List<Route> all() {
        List<Route> routes = new ArrayList<>(List.of(
                RestCall.route("GET", RestCall.POINTS + "/{id}", Access.READ_COLLECTIONS, ReadRoutes::get),
                RestCall.route("POST", RestCall.COLLECTION + "/facet", Access.READ_COLLECTIONS, ReadRoutes::facet),
                post("", call -> retrieve(call, ReadCodec.decodeRetrieve(call.body()))),
                post("/scroll", ReadRoutes::scroll),
                post("/count", ReadRoutes::count),
                post("/search/matrix/pairs", call -> ResultCodec.encodeMatrixPairs(call.matrix(call.body()))),
                post("/search/matrix/offsets", call -> ResultCodec.encodeMatrixOffsets(call.matrix(call.body()))),
                post("/query/groups", call -> groups(call, QueryCodec::decode)),
                post("/search/groups", call -> groups(call, QueryCodec::decodeSearch)),
                post("/recommend/groups", call -> groups(call, QueryCodec::decodeRecommend))));
        routes.addAll(queries("/query", QueryCodec::decode, ReadRoutes::response));
        routes.addAll(queries("/search", QueryCodec::decodeSearch, ReadRoutes::legacyResponse));
        routes.addAll(queries("/recommend", QueryCodec::decodeRecommend, ReadRoutes::legacyResponse));
        routes.addAll(queries("/discover", QueryCodec::decodeDiscover, ReadRoutes::legacyResponse));
        return routes;
    }

    private static Route post(String path, Function<RestCall, JsonNode> operation) {
        return RestCall.route("POST", RestCall.POINTS + path, Access.READ_COLLECTIONS, operation);
    }

    /** Returns the single and the batch route of one query syntax. */
    private static List<Route> queries(
            String path,
            Function<JsonNode, QueryRequest> decoder,
            BiFunction<@Nullable QueryRequest, QueryOutcome, JsonNode> encoder) {
        return List.of(
                post(path, call -> {
                    QueryRequest request = call.resolve(decoder.apply(call.body()));
                    QueryResult result = call.collection(request.limit(), request.withPayload(), request.withVectors())
                            .query(request);
                    return encoder.apply(request, new QueryOutcome(result.hits(), null));
                }),
                post(path + "/batch", call -> {
                    QueryBatch batch = call.resolve(new QueryBatch(call.body(), decoder));
                    return Trees.array(batch.run(call.collection(batch), encoder), response -> response);
                }));
    }

    private static JsonNode response(@Nullable QueryRequest request, QueryOutcome outcome) {
        ObjectNode response = Trees.object("points", hits(request, outcome));
        return outcome.error() == null ? response : response.set("error", QueryBatch.encodeError(outcome.error()));
    }

    /** A plain list of hits has no place for an error. */
    private static JsonNode legacyResponse(@Nullable QueryRequest request, QueryOutcome outcome) {
        if (outcome.error() != null) {
            throw outcome.error();
        }
        return hits(request, outcome);
    }

    private static JsonNode hits(@Nullable QueryRequest request, QueryOutcome outcome) {
        return Trees.array(
                outcome.hits(),
                hit -> ResultCodec.encodeHit(
                        hit, Objects.requireNonNull(request).withPayload(), request.withVectors()));
    }

    private static JsonNode groups(RestCall call, Function<JsonNode, QueryRequest> decoder) {
        GroupsRequest request = call.resolve(ReadCodec.decodeGroups(call.body(), decoder));
        QueryRequest query = request.query();
        CollectionClient collection =
                call.collection((long) query.limit() * request.groupSize(), query.withPayload(), query.withVectors());
        return ResultCodec.encodeGroups(collection.queryGroups(request), request);
    }

    private static JsonNode get(RestCall call) {
        call.takesNoBody();
        PointId id = call.path("id", PointId::parse);
        JsonNode points = retrieve(call, new RetrieveRequest(List.of(id), PayloadSelector.ALL, VectorSelector.ALL));
        if (points.isEmpty()) {
            throw new ApiException(404, "Not found: No point with id " + id + " found");
        }
        if (points.size() > 1) {
            throw KeyedId.ambiguous(id, "use POST /collections/{name}/points with a shard_key");
        }
        return points.get(0);
    }

    private static JsonNode retrieve(RestCall call, RetrieveRequest request) {
        if (request.ids().isEmpty()) {
            // No node would be asked, so a dropped collection would go unnoticed.
            call.collection().describe();
        }
        List<Hit> points = call.collection(request.ids().size(), request.withPayload(), request.withVectors())
                .retrieve(request);
        return records(points, request.withPayload(), request.withVectors());
    }

    private static JsonNode scroll(RestCall call) {
        ScrollRequest request = ReadCodec.decodeScroll(call.body());
        ScrollPage page = Operations.scroll(
                call.collection(request.limit(), request.withPayload(), request.withVectors()), request);
        ObjectNode result =
                Trees.object("points", records(page.points(), request.withPayload(), request.withVectors()));
        return result.set(
                "next_page_offset",
                page.nextOffset() == null ? result.nullNode() : PointCodec.encodeId(page.nextOffset()));
    }

    private static JsonNode records(List<Hit> points, PayloadSelector payload, VectorSelector vectors) {
        return Trees.array(points, point -> ResultCodec.encodeRecord(point, payload, vectors));
    }

    private static JsonNode count(RestCall call) {
        return Trees.object().put("count", call.count(call.body()));
    }

    private static JsonNode facet(RestCall call) {
        FacetRequest request = ReadCodec.decodeFacet(call.body());
        return ResultCodec.encodeFacets(call.collection().facet(request));
    }
}
