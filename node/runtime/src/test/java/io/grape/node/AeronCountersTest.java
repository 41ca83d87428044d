package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Aeron;
import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import io.grape.server.TestPorts;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the counters that a node exposes to AeronStat. */
@Tag("extended")
class AeronCountersTest {
    @TempDir
    private Path directory;

    private static Map<String, Long> counters(Aeron aeron) {
        Map<String, Long> values = new TreeMap<>();
        aeron.countersReader().forEach((id, typeId, key, label) -> {
            if (label.startsWith("grape ")) {
                values.put(typeId + " " + label, aeron.countersReader().getCounterValue(id));
            }
        });
        return values;
    }

    @Test
    void driverCountersReflectGroupProgress() {
        int port = TestPorts.free();
        try (GrapeNode node = GrapeNode.launch(TestNode.durableConfig(directory, port));
                GrapeClient client = GrapeClient.connect(ClientConfig.of("localhost:" + port));
                Aeron aeron = Aeron.connect(new Aeron.Context()
                        .aeronDirectoryName(node.driverDirectory().toString()))) {
            CollectionInfo points =
                    client.createCollection("points", 1, Metric.DOT).info();
            long index = client.bulk()
                    .upsert(points, new PointBatch(1).add(1, new float[] {1}))
                    .position()
                    .index();
            Wait.until("the counters to update", () -> {
                Map<String, Long> values = counters(aeron);
                return values.getOrDefault("9415 grape 0 group 1 applied", 0L) >= index
                        && values.getOrDefault("9422 grape 0 sessions", 0L) == 1;
            });
            Map<String, Long> values = counters(aeron);
            assertThat(values)
                    .containsEntry("9410 grape 0 group 0 leader", 0L)
                    .containsEntry("9410 grape 0 group 1 leader", 0L)
                    .containsKeys("9411 grape 0 group 1 term", "9412 grape 0 group 1 last", "9421 grape 0 in flight");
            assertThat(values.get("9413 grape 0 group 1 durable")).isGreaterThanOrEqualTo(index);
            assertThat(values.get("9414 grape 0 group 1 commit")).isGreaterThanOrEqualTo(index);
            assertThat(values.get("9420 grape 0 batches")).isPositive();
        }
    }
}
