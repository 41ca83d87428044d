package io.grape.gateway.rest;

import io.grape.gateway.core.Access;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.Host;
import io.grape.gateway.http.Reply;
import io.grape.gateway.http.Route;
import io.grape.model.json.Trees;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Assembles Qdrant's REST API with the node's probes, metrics and status pages. */
public final class RestRoutes {
    private RestRoutes() {}

    /** Returns the routes. */
    public static List<Route> of(Host host) {
        return Stream.of(
                        service(host),
                        CollectionRoutes.all(),
                        WriteRoutes.all(),
                        ReadRoutes.all(),
                        SnapshotRoutes.all(),
                        new ClusterRoutes(host, Instant.now(), UUID.randomUUID()).all(),
                        UnsupportedRoutes.all())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Route> service(Host host) {
        return List.of(
                new Route(
                        "GET",
                        "/",
                        Access.PUBLIC,
                        _ -> Reply.json(
                                200,
                                Trees.object()
                                        .put("title", Backend.TITLE)
                                        .put("version", Backend.QDRANT_VERSION)
                                        .put("grape_version", host.version()))),
                probe(host, "/healthz", "/livez", "healthz check passed"),
                probe(host, "/livez", "/livez", "healthz check passed"),
                probe(host, "/readyz", "/readyz", "all shards are ready"),
                probe(host, "/startupz", "/startupz", "startupz check passed"),
                page(host, "/metrics", Access.READ_METRICS),
                page(host, "/cluster/health", Access.READ_METRICS),
                page(host, "/shards", Access.READ_CLUSTER),
                page(host, "/migrations", Access.READ_CLUSTER),
                new Route(
                        "GET",
                        "/metrics/shards",
                        Access.READ_METRICS,
                        call -> reply(host.page(
                                "/metrics/shards", call.query("top") == null ? "" : "top=" + call.query("top")))),
                new Route(
                        "GET",
                        "/shards/{id}",
                        Access.READ_CLUSTER,
                        call -> reply(host.page("/shards/" + call.path("id"), ""))));
    }

    private static Route probe(Host host, String path, String pagePath, String success) {
        return new Route("GET", path, Access.PUBLIC, _ -> {
            Host.Page page = host.page(pagePath, "");
            if (page.status() == 200) {
                return Reply.text(200, success);
            }
            if (host.authenticate("") != null) {
                return reply(page);
            }
            // The reasons can name files and collections, and a probe needs no key.
            ObjectNode summary = Trees.object().put("node", host.nodeId()).put("status", "unavailable");
            summary.putArray("reasons").add("see /cluster/health, which needs an API key");
            return Reply.json(page.status(), summary);
        });
    }

    private static Route page(Host host, String path, Access access) {
        return new Route("GET", path, access, _ -> reply(host.page(path, "")));
    }

    private static Reply reply(Host.Page page) {
        return Reply.of(page.status(), page.contentType(), page.body().getBytes(StandardCharsets.UTF_8));
    }
}
