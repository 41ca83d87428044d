package io.grape.gateway.grpc;

import io.grape.client.GrapeClient;
import io.grape.gateway.TestCluster;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node counts plain upserts and deletes under their own kinds, and general ones as updates. */
class PlainRequestsTest {
    @Test
    void simpleRestAndGrpcWritesReachTheNodeAsPlainMessages(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.start(directory, 1, false);
                TextClient grpc = new TextClient(cluster.gateway(0))) {
            try (GrapeClient client =
                    GrapeClient.connect(cluster.node(0).clientConfig().build())) {
                client.createCollection("c", 1, Metric.DOT);
            }
            cluster.send(
                    "PUT",
                    "/collections/c/points",
                    "{'points':[{'id':1,'vector':[1],'payload':{'a':1}}]}".replace('\'', '"'));
            cluster.send("POST", "/collections/c/points/delete", "{\"points\":[1]}");
            grpc.call("Points/Upsert", "collection_name:'c' points{id{num:1} vectors{vector{data:1}}}");
            grpc.call("Points/Delete", "collection_name:'c' points{points{ids{num:1}}}");

            for (String kind : List.of("upsert", "delete")) {
                String count = "grape_request_seconds_count{kind=\"" + kind + "\",outcome=\"ok\"} ";
                Wait.until(
                        "two requests of kind " + kind,
                        () -> cluster.host(0)
                                .page("/metrics", "")
                                .body()
                                .lines()
                                .anyMatch(line -> line.startsWith(count)
                                        && Double.parseDouble(line.substring(count.length())) >= 2));
            }
        }
    }
}
