package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.node.config.GroupSettings;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class NodeMetricsSystemTest {

    @TempDir
    private Path directory;

    @Test
    void metricsReflectNodeActivity() throws Exception {
        int port = TestPorts.free();
        NodeConfig config = TestNode.durableConfig(directory, port)
                .withGroups(GroupSettings.defaults().withInitialGroups(1));
        try (GrapeNode node = GrapeNode.launch(config);
                GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:" + port))) {
            CollectionInfo points =
                    client.createCollection("points", 2, Metric.EUCLIDEAN).info();
            client.bulk().upsert(points, new PointBatch(2).add(1, new float[] {1, 2}, new byte[0]));
            client.collection(points).query(QueryRequest.nearest(1, 2).limit(1));
            assertThat(get(node, "/metrics"))
                    .contains("grape_node_info{node=\"0\",version=")
                    .contains("grape_ready 1.0")
                    .contains("grape_groups{role=\"leader\"} 2.0")
                    .contains("grape_points{group=\"1\"} 1.0")
                    .contains("grape_collections 1.0")
                    .contains("grape_sessions 1.0")
                    .contains("grape_sync_policy{policy=\"force\"} 1.0")
                    .contains("grape_raft_elections_won_total 2.0")
                    .contains("grape_request_seconds_count{kind=\"upsert\",outcome=\"ok\"} 1")
                    .contains("grape_request_seconds_count{kind=\"search\",outcome=\"ok\"} 1")
                    .contains("grape_shards{state=\"ok\"} 1024.0")
                    .containsPattern("grape_commit_seconds_count [1-9]")
                    .containsPattern("grape_commit_stage_seconds_count.stage=.sync.. [1-9]")
                    .containsPattern("grape_journal_sync_seconds_count\\{pipeline=\"0\"} [1-9]")
                    .containsPattern("grape_store_bytes [1-9]")
                    .contains("jvm_memory_used_bytes", "jvm_threads_current")
                    .doesNotContain("jvm_threads_deadlocked");
            Wait.until(
                    "readiness",
                    () -> node.statusPages().get("/readyz", "").body().contains("\"status\":\"ok\""));
            assertThat(get(node, "/cluster/health")).contains("\"health\":\"green\"", "\"points\":1");
        }
    }

    private String get(GrapeNode node, String path) throws Exception {
        return node.statusPages().get(path, "").body();
    }
}
