package io.grape.gateway.admin;

import io.grape.client.CollectionClient;
import io.grape.client.collection.QueryResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.CollectionCall;
import io.grape.gateway.core.Host;
import io.grape.gateway.http.Call;
import io.grape.gateway.http.QueryParameters;
import io.grape.gateway.http.Reply;
import io.grape.gateway.http.Route;
import io.grape.model.ModelException;
import io.grape.model.json.FilterCodec;
import io.grape.model.json.Input;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.ResultCodec;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Names;
import io.grape.model.where.WhereParser;
import java.io.File;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Grape's own REST endpoints, which the resource {@code openapi.yaml} describes. Thread-safe. */
public record AdminRoutes(Host host) {
    private static final String PREFIX = "/grape/v1";
    private static final int MAX_EXPRESSION_CHARS = 16_384;

    /** Returns the routes under {@code /grape/v1}. */
    public List<Route> routes() {
        return Stream.concat(ownRoutes().stream(), HistoryRoutes.routes(PREFIX).stream())
                .toList();
    }

    private List<Route> ownRoutes() {
        return List.of(
                report("/cluster", Access.READ_CLUSTER, AdminService::cluster),
                report("/nodes", Access.READ_CLUSTER, AdminService::members),
                route("PUT", "/nodes/{id}", Access.ADMIN_CLUSTER, this::addNode),
                route("DELETE", "/nodes/{id}", Access.ADMIN_CLUSTER, this::removeNode),
                route("POST", "/nodes/{id}/drain", Access.ADMIN_CLUSTER, this::drainNode),
                route("GET", "/shards", Access.READ_CLUSTER, this::shards),
                report("/rebalance", Access.ADMIN_CLUSTER, AdminService::rebalanceStatus),
                route("POST", "/rebalance", Access.ADMIN_CLUSTER, this::rebalance),
                report("/rebalance/plan", Access.ADMIN_CLUSTER, AdminService::planRebalance),
                route("GET", "/collections", Access.READ_COLLECTIONS, AdminRoutes::collections),
                route(
                        "GET",
                        "/collections/{name}",
                        Access.READ_COLLECTIONS,
                        call -> CollectionSummary.of(collection(call).describe())),
                route("GET", "/dropped", Access.READ_COLLECTIONS, AdminRoutes::dropped),
                route("POST", "/collections/{name}/undrop", Access.ADMIN_COLLECTIONS, AdminRoutes::undrop),
                Route.json(
                        "POST", PREFIX + "/collections/{name}/explain", Access.READ_COLLECTIONS, AdminRoutes::explain),
                Route.json("POST", PREFIX + "/filter", Access.READ_COLLECTIONS, AdminRoutes::parseFilter),
                Route.json("GET", PREFIX + "/caller", Access.READ_COLLECTIONS, this::caller),
                new Route("GET", PREFIX + "/sample", Access.READ_CLUSTER, _ -> sample()),
                new Route("GET", PREFIX + "/openapi.yaml", Access.READ_COLLECTIONS, _ -> openApi()));
    }

    private static Route route(String method, String path, Access access, Function<Call, Object> result) {
        return Route.json(method, PREFIX + path, access, result.andThen(AdminJson::encode));
    }

    private Route report(String path, Access access, Function<AdminService, Object> report) {
        return route("GET", path, access, call -> report.apply(service(call)));
    }

    private AdminService service(Call call) {
        return new AdminService(call.operations().client(), host.nodeId(), host.shards());
    }

    private ShardMap shards(Call call) {
        ShardMap map = service(call).shards();
        call.permit().grow(1024L * map.shards().size()); // for the JSON tree
        return map;
    }

    /** Rejects whatever a change does not take, because it may be meant to restrict the change. */
    private static void takesOnly(Call call, List<String> parameters, String... members) {
        QueryParameters.rejectUnknown(
                call,
                Stream.concat(parameters.stream(), Stream.of("wait", "timeout")).toList());
        UpdateRequests.rejectUnknown(Input.of(call.body()), members);
    }

    private Object rebalance(Call call) {
        takesOnly(call, List.of());
        return service(call).runRebalance();
    }

    private boolean addNode(Call call) {
        takesOnly(call, List.of(), "endpoint");
        service(call).addNode(nodeId(call), string(call, "endpoint"));
        return true;
    }

    private boolean drainNode(Call call) {
        takesOnly(call, List.of());
        service(call).drainNode(nodeId(call));
        return true;
    }

    private boolean removeNode(Call call) {
        takesOnly(call, List.of("force"));
        String force = Objects.requireNonNullElse(call.query("force"), "false");
        if (!force.matches("true|false")) {
            throw ModelException.badRequest("force must be true or false, but is '" + force + "'");
        }
        service(call).removeNode(nodeId(call), Boolean.parseBoolean(force));
        return true;
    }

    private static List<CollectionSummary> collections(Call call) {
        return call.operations().client().listCollections().stream()
                .map(CollectionSummary::of)
                .sorted(Comparator.comparing(CollectionSummary::name))
                .toList();
    }

    private static List<DroppedCollection> dropped(Call call) {
        return call.operations().client().listDroppedCollections().stream()
                .map(DroppedCollection::of)
                .toList();
    }

    private static CollectionSummary undrop(Call call) {
        takesOnly(call, List.of("as"));
        String name = call.path("name");
        String newName = Objects.requireNonNullElse(call.query("as"), name);
        return CollectionSummary.of(
                call.operations().client().undropCollection(name, newName).info());
    }

    /** A browser repeats a request that gets 408 on each of its open connections, before the console learns of it. */
    private static JsonNode explain(Call call) {
        try {
            return runExplained(call);
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.TIMED_OUT) {
                throw failure;
            }
            throw new ApiException(504, "Timeout: " + failure.getMessage());
        }
    }

    private static JsonNode runExplained(Call call) {
        QueryParameters.rejectRestrictions(call, List.of());
        CollectionCall target = new CollectionCall(call::operations, call::permit) {
            @Override
            protected CollectionClient open() {
                return AdminRoutes.collection(call);
            }
        };
        QueryRequest request = target.resolve(QueryCodec.decode(call.body()));
        CollectionClient collection = target.collection(request.limit(), request.withPayload(), request.withVectors());
        double startSeconds = call.elapsedSeconds();
        QueryResult result = collection.query(request);
        return Trees.object()
                .put("time_ms", (call.elapsedSeconds() - startSeconds) * 1000)
                .put("exact", result.exact())
                .set("plans", AdminJson.encode(result.plans()))
                .set(
                        "points",
                        Trees.array(
                                result.hits(),
                                hit -> ResultCodec.encodeHit(hit, request.withPayload(), request.withVectors())));
    }

    private static JsonNode parseFilter(Call call) {
        String where = string(call, "where");
        if (where.length() > MAX_EXPRESSION_CHARS) {
            throw ModelException.badRequest("the expression has " + where.length() + " characters, but the limit is "
                    + MAX_EXPRESSION_CHARS + "; write the filter as JSON");
        }
        return FilterCodec.encode(WhereParser.parse(where));
    }

    private JsonNode caller(Call call) {
        String snapshots = host.snapshotDirectory()
                .toAbsolutePath()
                .normalize()
                .toUri()
                .toString()
                .replaceFirst("/?$", "/");
        return Trees.object()
                .put("snapshots_url", call.caller().role() == Role.ADMIN ? snapshots : "")
                .put("role", call.caller().role().name().toLowerCase(Locale.ROOT))
                .put("scoped", call.caller().isScoped())
                .put("token", call.caller().token() != null)
                .set("snapshot_collections", Trees.array(collectionsWithSnapshots(call.caller()), Trees::scalar));
    }

    /** Leaves out the names that cannot be those of a folder. */
    private List<String> collectionsWithSnapshots(Principal caller) {
        File[] folders = host.snapshotDirectory().toFile().listFiles();
        if (folders == null || caller.role() != Role.ADMIN || caller.isScoped()) {
            return List.of();
        }
        return Stream.of(folders)
                .filter(folder -> Objects.requireNonNullElse(folder.list(), new String[0]).length > 0)
                .map(File::getName)
                .filter(name -> Names.snapshotFolder(name).equals(name))
                .sorted()
                .toList();
    }

    private Reply sample() {
        Path file = host.sampleFile();
        if (!Files.isReadable(file)) {
            throw new ApiException(
                    404,
                    "Not found: this installation has no data/" + file.getFileName()
                            + "; copy it from the distribution archive");
        }
        return new Reply(200, Map.of("Content-Type", "application/octet-stream"), out -> Files.copy(file, out));
    }

    private static Reply openApi() {
        return new Reply(200, Map.of("Content-Type", "application/yaml"), out -> {
            try (InputStream in = AdminRoutes.class.getResourceAsStream("openapi.yaml")) {
                Objects.requireNonNull(in, "openapi.yaml").transferTo(out);
            }
        });
    }

    private static CollectionClient collection(Call call) {
        return call.operations().collection(call.path("name"), null).withHeapListener(call.permit()::charge);
    }

    private static int nodeId(Call call) {
        String id = call.path("id");
        if (!id.matches("[0-9]{1,9}")) {
            throw ModelException.badRequest("a node id has 1 to 9 digits, but got '" + id + "'");
        }
        return Integer.parseInt(id);
    }

    private static String string(Call call, String member) {
        JsonNode value = Input.of(call.body()).takes(member).node().path(member);
        if (!value.isString()) {
            throw ModelException.malformed("expected an object with the string member '" + member + "'");
        }
        return value.asString();
    }
}
