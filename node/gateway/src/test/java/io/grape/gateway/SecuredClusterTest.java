package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Role;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.Backend;
import io.grape.gateway.http.Route;
import io.grape.model.json.Trees;
import io.grape.node.GrapeNode;
import io.grape.platform.testing.Wait;
import io.grape.server.security.ApiKey;
import io.grape.server.security.KeyFile;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(120)
@Tag("extended")
class SecuredClusterTest {
    private static final String POINTS = "/collections/c/points";

    @TempDir
    private static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(directory, 3, true);
        // Sent without waiting for a leader.
        assertThat(cluster.send("PUT", "/collections/c", "{}").body()).contains("true");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** The access policy, stated independently of the route table. */
    private static Role requiredRole(Route route) {
        String request = route.method() + " " + route.path();
        if (request.matches("GET /(|healthz|livez|readyz|startupz|dashboard.*)")) {
            return null;
        }
        if (request.matches("GET /(metrics.*|cluster/health)")) {
            return Role.METRICS;
        }
        if (request.contains("{name}/snapshots")) {
            return Role.ADMIN;
        }
        if (request.matches(
                "GET (?!.*/rebalance).*|POST .*/(points|scroll|count|facet|explain|filter|(query|search|recommend|discover).*)")) {
            return Role.READ;
        }
        // Shard keys are rows, not catalog entries.
        boolean changesKeys = request.matches(".* /collections/\\{name}/shards(/delete)?");
        return changesKeys || request.contains("/points") || request.endsWith("/rewind") ? Role.WRITE : Role.ADMIN;
    }

    @Test
    void everyRouteRequiresItsRole() {
        List<Route> routes = cluster.routes();
        int notImplemented = 0;
        for (Route route : routes) {
            Role required = requiredRole(route);
            assertThat(route.role()).as("%s", route).isEqualTo(required);
            if (required == null) {
                assertThat(status(route, "")).as("%s", route).isNotIn(401, 403);
                continue;
            }
            assertThat(List.of(status(route, ""), status(route, cluster.key(Role.ADMIN) + "x")))
                    .as("%s", route)
                    .containsOnly(401);
            for (Role lower : Arrays.copyOf(Role.values(), required.ordinal())) {
                assertThat(status(route, cluster.key(lower))).as("%s", route).isEqualTo(403);
            }
            int status = status(route, cluster.key(required));
            assertThat(status).as("%s", route).isNotIn(401, 403, 500);
            notImplemented += status == 501 ? 1 : 0;
        }
        assertThat(notImplemented).isEqualTo(20);
    }

    private static int status(Route route, String key) {
        // The body is malformed, so that no request changes the cluster.
        return cluster.send(
                        cluster.gateway(0),
                        key,
                        route.method(),
                        route.path().replaceAll("\\{\\w+}", "x"),
                        route.method().equals("GET") ? "" : "?")
                .statusCode();
    }

    @Test
    void callerHasTheRoleOfItsKey() {
        for (Role role : EnumSet.range(Role.READ, Role.ADMIN)) {
            assertThat(cluster.send(cluster.gateway(0), cluster.key(role), "GET", "/grape/v1/caller", "")
                            .body())
                    .containsIgnoringCase("\"" + role.name() + "\"");
        }
    }

    @Test
    void clusterInformationShowsEveryMemberAndCountsEachPointOnce() {
        Wait.until(
                "node 0 to vote",
                () -> get("/cluster").at("/raft_info/is_voter").asBoolean());
        assertThat(get("/cluster").get("peers").propertyNames()).containsExactly("0", "1", "2");
        assertThat(get("/cluster").at("/raft_info/commit").asLong()).isPositive();
        assertThat(get("/telemetry").at("/cluster/enabled").asBoolean()).isTrue();

        cluster.send("PUT", "/collections/spread", "{}");
        for (int id = 0; id < 10; id++) {
            cluster.send("PUT", "/collections/spread/points", "{\"points\":[{\"id\":" + id + ",\"vector\":{}}]}");
        }
        JsonNode info = get("/collections/spread/cluster");
        assertThat(info.get("remote_shards").size())
                .isEqualTo(2 * info.get("shard_count").asInt());
        assertThat(info.findValues("points_count").stream()
                        .mapToInt(JsonNode::asInt)
                        .sum())
                .isEqualTo(10);
    }

    private static JsonNode get(String path) {
        return Trees.fromJson(cluster.send("GET", path, "").body()).get("result");
    }

    @Test
    void keyIsTakenFromEitherHeader() {
        assertThat(Backend.key("a", "Bearer b")).isEqualTo("a");
        assertThat(Backend.key(null, "bearer b")).isEqualTo("b");
        assertThat(Backend.key(null, "Basic b")).isEmpty();
        assertThat(cluster.send(cluster.gateway(0), "", "GET", "/unknown", "")
                        .headers()
                        .firstValue("WWW-Authenticate"))
                .contains("Bearer realm=\"grape\"");
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void revokingAKeyLeavesOtherKeysOfItsRoleWorking() throws IOException {
        Route list = new Route("GET", "/collections", Access.READ_CLUSTER, null);
        assertThat(status(list, cluster.key(Role.READ))).isEqualTo(200);
        List<ApiKey> keys = new ArrayList<>(KeyFile.read(directory.resolve("keys")));
        ApiKey.Generated replacement = ApiKey.generate("new", Role.READ, new SecureRandom());
        keys.replaceAll(key -> key.role() == Role.READ ? replacement.key() : key);
        KeyFile.write(directory.resolve("keys"), keys, null);
        Wait.until(
                "the key file to be reloaded",
                () -> status(new Route("GET", "/migrations", Access.READ_CLUSTER, null), cluster.key(Role.READ)) == 401
                        && status(list, replacement.token()) == 200);
        assertThat(status(list, replacement.token())).isEqualTo(200);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void writesSurviveLeaderFailureAndResumeAfterLossOfQuorum() {
        int leader = cluster.node(0).leaderNodeId();
        Gateway gateway = cluster.gateway((leader + 1) % 3);
        String key = cluster.key(Role.WRITE);
        cluster.send("PUT", POINTS, "{\"points\":[{\"id\":1,\"vector\":{}}]}");
        Runnable increment = () -> assertThat(cluster.send(
                                gateway,
                                key,
                                "POST",
                                POINTS + "/payload/increment",
                                "{\"filter\":{},\"key\":\"n\",\"by\":1}")
                        .body())
                .contains("acknowledged");
        increment.run();
        int increments = 1;
        for (var stopping = CompletableFuture.runAsync(() -> cluster.stop(leader)); !stopping.isDone(); increments++) {
            increment.run();
        }
        increment.run();
        Wait.until(
                "the stopped replicas to be reported",
                () -> cluster.send(gateway, key, "GET", "/collections/c/cluster", "")
                        .body()
                        .contains("\"peer_id\":" + leader + ",\"state\":\"Dead\""));
        cluster.stop((leader + 2) % 3);
        assertThat(cluster.send(gateway, key, "GET", "/collections?timeout=1", "")
                        .statusCode())
                .isEqualTo(408);
        Wait.until(
                "the node to become unready",
                () -> cluster.send(gateway, "", "GET", "/readyz", "").statusCode() != 200);
        HttpResponse<String> probe = cluster.send(gateway, "", "GET", "/readyz", "");
        assertThat(probe.body()).contains("unavailable", "/cluster/health").doesNotContain("group");
        try (GrapeNode _ = GrapeNode.launch(cluster.node(leader).config())) {
            increment.run();
            assertThat(cluster.send(gateway, key, "GET", POINTS + "/1", "").body())
                    .contains("{\"n\":" + (increments + 2) + "}");
        }
    }
}
