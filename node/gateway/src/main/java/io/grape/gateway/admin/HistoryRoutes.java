package io.grape.gateway.admin;

import io.grape.backup.CollectionCopy;
import io.grape.backup.CollectionRewind;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.History;
import io.grape.gateway.core.Access;
import io.grape.gateway.http.Call;
import io.grape.gateway.http.QueryParameters;
import io.grape.gateway.http.Route;
import io.grape.model.filter.Filter;
import io.grape.model.json.Input;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.UpdateRequests;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The endpoints that show, copy and rewind to a collection's earlier times. The nodes authorize each of their reads and writes. */
final class HistoryRoutes {
    /** About as many bars as a chart has room for. */
    private static final int MAX_PERIODS = 145;

    private HistoryRoutes() {}

    static List<Route> routes(String prefix) {
        String path = prefix + "/collections/{name}";
        return List.of(
                Route.json("GET", path + "/history", Access.READ_COLLECTIONS, HistoryRoutes::history),
                Route.json("POST", path + "/copy", Access.ADMIN_COLLECTIONS, HistoryRoutes::copy),
                Route.json("POST", path + "/rewind", Access.WRITE_COLLECTIONS, HistoryRoutes::rewind));
    }

    private static JsonNode history(Call call) {
        QueryParameters.rejectUnknown(call, List.of("since"));
        String since = call.query("since");
        Instant start = since == null ? Instant.EPOCH : History.parseTime(since, Instant.now());
        return HistoryJson.of(
                call.operations().collection(call.path("name"), null).history(), start, MAX_PERIODS);
    }

    private static JsonNode copy(Call call) {
        Input body = body(call, "target", "at", "shard_key", "filter");
        GrapeClient client = call.operations().client();
        String target = body.get("target").string();
        var copy =
                new CollectionCopy(client, shardKeys(body), filter(body), body.has("at") ? time(body.get("at")) : null);
        CollectionInfo source = collection(call);
        call.operations().runJob(() -> copy.run(source, target, _ -> {}));
        return AdminJson.encode(
                CollectionSummary.of(client.fixedCollection(target).info()));
    }

    private static JsonNode rewind(Call call) {
        Input body = body(call, "to", "shard_key", "filter", "only_missing", "dry_run");
        Instant time = time(body.get("to"));
        boolean isDryRun = body.get("dry_run").or(false, Input::bool);
        var rewind = new CollectionRewind(
                call.operations().client(),
                shardKeys(body),
                filter(body),
                body.get("only_missing").or(false, Input::bool));
        CollectionInfo target = collection(call);
        return HistoryJson.of(
                call.operations().runJob(() -> rewind.run(target, time, isDryRun, _ -> {})), time, isDryRun);
    }

    /** Rejects whatever the request does not take, because it may be meant to restrict it. */
    private static Input body(Call call, String... members) {
        QueryParameters.rejectUnknown(call, List.of());
        Input body = Input.of(call.body());
        UpdateRequests.rejectUnknown(body, members);
        return body;
    }

    private static CollectionInfo collection(Call call) {
        return call.operations().collection(call.path("name"), null).describe();
    }

    private static Instant time(Input text) {
        return History.parseTime(text.string(), Instant.now());
    }

    private static List<ShardKey> shardKeys(Input body) {
        if (!body.has("shard_key")) {
            return List.of();
        }
        if (ShardKeyCodec.selector(body.get("shard_key")) instanceof ShardKeySelector.Keys named
                && !named.keys().isEmpty()) {
            return named.keys();
        }
        throw body.get("shard_key").expected("a shard key, or a list of them");
    }

    private static Filter filter(Input body) {
        return body.has("filter")
                ? UpdateRequests.decodeFilter(body.get("filter").node())
                : Filter.all();
    }
}
