package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.key.StoredIds;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops one of three nodes, and with it the only replica of a data group. */
@Tag("extended")
class KeyAvailabilityTest {
    private static final int STOPPED_NODE = 2;
    private static final List<ShardKey> KEYS =
            LongStream.range(0, 40).mapToObj(ShardKey::of).toList();

    @Test
    void keyWorksWhileAnotherDataGroupIsDown(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.start(directory, 3, 1, false);
                GrapeClient early = connect(cluster)) {
            Wait.until(
                    "one data group on each node",
                    () -> hasOneGroupPerNode(early.shards().table()));
            int id = early.createCollection(
                            "tenants", CollectionSchema.of(1, Metric.DOT).sharding(Sharding.BY_KEY))
                    .info()
                    .id();
            // The gateway runs on node 0, so it has to reach another node.
            ShardKey up = keyOn(1, early.shards().table(), id);
            ShardKey down = keyOn(STOPPED_NODE, early.shards().table(), id);
            early.collection("tenants").createShardKey(down);

            cluster.stop(STOPPED_NODE);

            assertWorksInJava(early.collection("tenants"), up, down);
            // Neither this client nor the gateway has looked the collection up before.
            try (GrapeClient late = connect(cluster)) {
                assertWorksInJava(late.collection("tenants"), up, down);
            }
            assertWorksInRest(cluster, up);
            CollectionClient impatient = early.collection("tenants").withTimeout(Duration.ofMillis(300));
            assertThatThrownBy(() -> impatient.withShardKey(down).count()).isInstanceOf(GrapeException.class);
            assertThatThrownBy(() -> impatient.count()).isInstanceOf(GrapeException.class);
        }
    }

    private static void assertWorksInJava(CollectionClient tenants, ShardKey up, ShardKey down) {
        tenants.createShardKey(up);
        tenants.withShardKey(up).upsert(Point.of(1, new float[] {1}, Map.of("n", 1)));
        CollectionClient withFallback = tenants.withShardKeys(new ShardKeySelector.WithFallback(up, down));
        withFallback.upsert(Point.of(2, new float[] {2}, Map.of("n", 2)));

        assertThat(withFallback.count().points()).isEqualTo(2);
        assertThat(tenants.withShardKey(up)
                        .query(QueryRequest.nearest(new float[] {1}))
                        .hits())
                .extracting(Hit::shardKey)
                .containsExactly(up, up);
        tenants.deleteShardKey(up);
        assertThat(tenants.hasShardKey(up)).isFalse();
    }

    private static void assertWorksInRest(TestCluster cluster, ShardKey key) {
        String script = """
                PUT /shards {KEY} true
                PUT /points {KEY,'points':[{'id':1,'vector':[1]}]} acknowledged
                POST /points/batch {'operations':[{'delete':{KEY,'filter':{}}},{'upsert':{KEY,'points':[{'id':2,'vector':[2]},{'id':3,'vector':[3]}]}}]} acknowledged
                POST /points/count {KEY} 'count':2
                POST /points {KEY,'ids':[2]} 'id':2
                POST /points/scroll {KEY} 'id':3
                POST /points/query {KEY,'query':2} 'id':3
                POST /shards/delete {KEY} true
                """;
        for (String line : script.replace("KEY", "'shard_key':" + key)
                .replace('\'', '"')
                .lines()
                .toList()) {
            String[] words = line.split(" ", -1);
            HttpResponse<String> response = cluster.send(words[0], "/collections/tenants" + words[1], words[2]);
            assertThat(response.body()).as(line).contains(words[3]);
            assertThat(response.statusCode()).as(line).isEqualTo(200);
        }
    }

    private static GrapeClient connect(TestCluster cluster) {
        return GrapeClient.connect(cluster.node(0)
                .clientConfig()
                .requestTimeout(Duration.ofSeconds(60))
                .build());
    }

    private static boolean hasOneGroupPerNode(ShardTable table) {
        return table.groups().stream()
                .map(group -> group.members())
                .toList()
                .containsAll(List.of(List.of(0), List.of(1), List.of(2)));
    }

    private static ShardKey keyOn(int node, ShardTable table, int collectionId) {
        return KEYS.stream()
                .filter(key -> table.isMember(
                        table.groupOf(table.shardOf(
                                collectionId, new StoredIds(key).keyRecord().high(), 0)),
                        node))
                .findFirst()
                .orElseThrow();
    }
}
