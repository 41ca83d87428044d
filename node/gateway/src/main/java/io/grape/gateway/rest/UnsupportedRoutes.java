package io.grape.gateway.rest;

import static io.grape.gateway.rest.RestCall.COLLECTION;

import io.grape.gateway.core.Access;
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
        table.forCollection(COLLECTION + "/cluster", "use GET /grape/v1/shards and 'grape rebalance'", "POST");
        table.forCluster("/cluster/telemetry", "use GET /metrics on each node", "GET");
        table.forCluster("/cluster/recover", "replicas recover automatically; see 'grape status'", "POST");
        table.forCluster("/cluster/peer/{id}", "use 'grape node remove'", "DELETE");
        table.forCollection(COLLECTION + "/optimizations", "GET /collections/{name} reports indexing progress", "GET");
        table.forCluster("/issues", "use GET /cluster/health", "GET", "DELETE");
        table.forCluster("/quotas", "set the limits section of the node's configuration", "GET", "PUT");
        table.forCollection(COLLECTION + "/shards/{id}/snapshot", BACKUPS, "GET");
        table.forCluster("/snapshots", BACKUPS, "GET", "POST");
        table.forCluster("/snapshots/{file}", BACKUPS, "GET", "DELETE");
        String shardSnapshots = COLLECTION + "/shards/{id}/snapshots";
        table.forCollection(shardSnapshots, BACKUPS, "GET", "POST");
        table.forCollection(shardSnapshots + "/{file}", BACKUPS, "GET", "DELETE");
        table.forCollection(shardSnapshots + "/upload", BACKUPS, "POST");
        table.forCollection(shardSnapshots + "/recover", BACKUPS, "PUT");
        return table.routes;
    }

    private void forCollection(String path, String equivalent, String... methods) {
        add(path, Access.READ_COLLECTIONS, Access.ADMIN_COLLECTIONS, equivalent, methods);
    }

    private void forCluster(String path, String equivalent, String... methods) {
        add(path, Access.READ_CLUSTER, Access.ADMIN_CLUSTER, equivalent, methods);
    }

    private void add(String path, Access toGet, Access toChange, String equivalent, String... methods) {
        for (String method : methods) {
            routes.add(new Route(method, path, method.equals("GET") ? toGet : toChange, _ -> {
                throw ApiException.notImplemented(method + " " + path, equivalent);
            }));
        }
    }
}
