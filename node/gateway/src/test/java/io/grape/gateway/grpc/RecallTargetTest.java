package io.grape.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.gateway.TestCluster;
import io.grape.model.json.Trees;
import io.grape.platform.testing.Wait;
import java.net.http.HttpResponse;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class RecallTargetTest {
    private final TestCluster cluster = TestCluster.shared();
    private final Random random = new Random(1);

    @Test
    void infoAndMetricsShowTheRecallOfDenseAndMultiVectorSearches() {
        call("PUT", "/collections/audited", """
                {"recall_target": 0.95, "vectors": {"plain": {"size": 20, "distance": "Cosine"},
                 "tokens": {"size": 20, "distance": "Cosine", "multivector_config": {"comparator": "max_sim"}}}}""");
        call(
                "PUT",
                "/collections/audited/points",
                IntStream.range(0, 2_000)
                        .mapToObj(id -> "{\"id\": %d, \"vector\": {\"plain\": %s, \"tokens\": [%s]}}"
                                .formatted(id, vector(), vector()))
                        .collect(Collectors.joining(", ", "{\"points\": [", "]}")));
        Wait.until("indexing", () -> info().get("indexed_vectors_count").asInt() == 4_000);
        assertThat(info().has("recall")).isFalse();

        Wait.until("audits", () -> {
            query("{\"using\": \"plain\", \"query\": " + vector() + "}");
            query("{\"using\": \"tokens\", \"query\": [" + vector() + "]}");
            return info().at("/recall/measured").size() == 2;
        });

        JsonNode recall = info().get("recall");
        assertThat(recall.get("target").asDouble()).isEqualTo(0.95);
        assertThat(recall.findValuesAsString("vector")).containsExactly("plain", "tokens");
        assertThat(recall.findValuesAsString("searches")).containsOnly("plain");
        assertThat(recall.at("/measured/0/recall").asDouble()).isBetween(0.7, 1.0);
        assertThat(recall.at("/measured/0/margin").asDouble()).isPositive();
        assertThat(call("GET", "/grape/v1/collections/audited", "").at("/recall/measured"))
                .hasSize(2);
        assertThat(cluster.metric("grape_search_recall{", "audited", "\"tokens\""))
                .isBetween(0.7, 1.0);
        try (TextClient client = new TextClient(cluster.gateway(0))) {
            assertThat(client.call("Collections/Get", "collection_name: 'audited'")
                            .toString())
                    .contains("points_count: 2000");
        }

        String tokens = "\"using\": \"tokens\", \"query\": [" + vector() + "]";
        assertThat(explain("{" + tokens + "}")).contains("quantized_scan");
        assertThat(explain("{" + tokens + ", \"params\": {\"exact\": true}}")).contains("exact_scan");

        call("PATCH", "/collections/audited", "{\"recall_target\": 0.999, \"default_ef\": 50}");
        assertThat(info().at("/recall/target").asDouble()).isEqualTo(0.999);
        assertThat(info().get("recall").findValuesAsString("vector")).containsExactly("tokens");

        call("PATCH", "/collections/audited", "{\"recall_target\": null}");
        assertThat(info().at("/recall/target").asDouble()).isEqualTo(0.99);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "99", "0.49", "-1", "\"0.99\"", "true", "{}"})
    void rejectsATargetThatCannotBeHeld(String target) {
        cluster.send("PUT", "/collections/targeted", "{}");

        for (String request : new String[] {"PUT /collections/untargeted", "PATCH /collections/targeted"}) {
            HttpResponse<String> response =
                    cluster.send(request.split(" ")[0], request.split(" ")[1], "{\"recall_target\": " + target + "}");
            assertThat(response.statusCode()).isBetween(400, 422);
            assertThat(response.body()).contains("recall_target");
        }
    }

    @Test
    void rejectsATargetAmongTheOptionsThatHaveNoEffect() {
        HttpResponse<String> response =
                cluster.send("PUT", "/collections/misplaced", "{\"hnsw_config\": {\"recall_target\": 0.8}}");

        assertThat(response.statusCode()).isBetween(400, 422);
        assertThat(response.body()).contains("beside hnsw_config");
    }

    @Test
    void rejectsATargetInAQuery() {
        cluster.send("PUT", "/collections/queried", "{}");

        HttpResponse<String> response =
                cluster.send("POST", "/collections/queried/points/query", "{\"params\": {\"recall_target\": 0.8}}");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("set it on the collection");
    }

    private JsonNode info() {
        return call("GET", "/collections/audited", "");
    }

    private void query(String body) {
        call("POST", "/collections/audited/points/query", body);
    }

    private String explain(String body) {
        return call("POST", "/grape/v1/collections/audited/explain", body)
                .get("plans")
                .toString();
    }

    private JsonNode call(String method, String path, String body) {
        HttpResponse<String> response = cluster.send(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Trees.fromJson(response.body()).get("result");
    }

    private String vector() {
        return random.ints(20, -99, 100).mapToObj(Integer::toString).collect(Collectors.joining(",", "[", "]"));
    }
}
