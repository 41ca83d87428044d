package io.grape.gateway.rest;

import static io.grape.gateway.rest.RestCall.COLLECTION;

import io.grape.codecs.Role;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.http.Route;
import java.util.ArrayList;
import java.util.List;

/** Routes that manage Qdrant's own cluster and storage. Each answers 501 and names Grape's equivalent. */
final class UnsupportedRoutes {
    private static final String BACKUPS = "use collection snapshots or 'grape backup'";

    private final List<Route> routes = new ArrayList<>();

    private UnsupportedRoutes() {}

    static List<Route> all() {
        UnsupportedRoutes table = new UnsupportedRoutes();
        table.add(COLLECTION + "/cluster", "use GET /grape/v1/shards and 'grape rebalance'", "POST");
        table.add("/cluster/telemetry", "use GET /metrics on each node", "GET");
        table.add("/cluster/recover", "replicas recover automatically; see 'grape status'", "POST");
        table.add("/cluster/peer/{id}", "use 'grape node remove'", "DELETE");
        table.add(COLLECTION + "/optimizations", "GET /collections/{name} reports indexing progress", "GET");
        table.add("/issues", "use GET /cluster/health", "GET", "DELETE");
        table.add("/quotas", "set the limits section of the node's configuration", "GET", "PUT");
        table.add(COLLECTION + "/shards/{id}/snapshot", BACKUPS, "GET");
        for (String owner : List.of("", COLLECTION + "/shards/{id}")) {
            table.add(owner + "/snapshots", BACKUPS, "GET", "POST");
            table.add(owner + "/snapshots/{file}", BACKUPS, "GET", "DELETE");
            if (!owner.isEmpty()) {
                table.add(owner + "/snapshots/upload", BACKUPS, "POST");
                table.add(owner + "/snapshots/recover", BACKUPS, "PUT");
            }
        }
        return table.routes;
    }

    private void add(String path, String equivalent, String... methods) {
        for (String method : methods) {
            routes.add(new Route(method, path, method.equals("GET") ? Role.READ : Role.ADMIN, _ -> {
                throw ApiException.notImplemented(method + " " + path, equivalent);
            }));
        }
    }
}
