package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.GrapeClient;
import io.grape.gateway.TestCluster;
import io.grape.model.json.Trees;
import io.grape.shards.health.ShardView;
import java.lang.reflect.Proxy;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class ClusterDescriptionTest {
    private final TestCluster cluster = TestCluster.shared();

    private JsonNode send(String method, String path, String body) {
        HttpResponse<String> response = cluster.send(method, "/collections/" + path, body.replace('\'', '"'));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Trees.fromJson(response.body()).path("result");
    }

    @Test
    void takesNoTokensFromTheReadRateLimit() {
        send(
                "PUT",
                "described-a",
                "{'sharding_method':'custom','strict_mode_config':{'enabled':true,'read_rate_limit':1}}");
        send("PUT", "described-a/shards", "{'shard_key':1}");
        send("PUT", "described-a/shards", "{'shard_key':2}");
        send("PUT", "described-a/points", "{'shard_key':1,'points':[{'id':1,'vector':{}}]}");

        JsonNode info = send("GET", "described-a/cluster", "");
        assertThat(info.findValues("points_count").stream()
                        .mapToInt(JsonNode::asInt)
                        .sum())
                .isEqualTo(1);
        send("POST", "described-a/points/count", "{}");
    }

    @Test
    void newReplicaIsPartialAndHasATransfer() {
        send("PUT", "described-b", "{}");
        ShardView growing = (ShardView) Proxy.newProxyInstance(
                ShardView.class.getClassLoader(),
                new Class<?>[] {ShardView.class},
                (_, method, arguments) -> method.getName().equals("learnersOf")
                        ? List.of(7)
                        : method.invoke(cluster.host(0).shards(), arguments));
        try (GrapeClient client =
                GrapeClient.connect(cluster.node(0).clientConfig().build())) {
            assertThat(new ClusterDescription(client, 0, growing)
                            .of("described-b")
                            .toString()
                            .replace('"', '\''))
                    .contains(
                            "{'shard_id':0,'peer_id':7,'state':'Partial'}",
                            "{'shard_id':0,'from':0,'to':7,'sync':true}");
        }
    }
}
