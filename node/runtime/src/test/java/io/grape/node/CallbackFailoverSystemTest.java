package io.grape.node;

import static io.grape.model.query.QueryRequest.nearest;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import io.grape.platform.testing.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads one shard key through the callback API while its shard and then its leader change. */
@Tag("extended")
class CallbackFailoverSystemTest {
    private static final float[] QUERY = {1, 2, 3};
    private static final List<PointId> IDS = List.of(PointId.of(1), PointId.of(2), PointId.of(new UUID(3, 4)));

    @Test
    void keyedReadsFollowAShardMoveAndAFailover(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(
                directory, CheckpointSettings.defaults(), 3, TestSettings.groups(4, 2), OperationSettings.embedded())) {
            nodes.startAll();
            try (GrapeClient admin = nodes.connect(Duration.ofSeconds(60));
                    GrapeClient reader = nodes.connect(Duration.ofSeconds(60))) {
                ShardKey key = ShardKey.of("ann");
                CollectionClient all = admin.createCollection(
                        "c", CollectionSchema.of(3, Metric.DOT).sharding(Sharding.BY_KEY));
                all.createShardKey(key);
                CollectionClient tenant = all.withShardKey(key);
                tenant.upsert(IDS.stream()
                        .map(id -> Point.of(id).vector("", QUERY).payload(Map.of("id", id.toString())))
                        .toList());
                CollectionInfo info = tenant.info();
                List<String> hits =
                        CallbackReads.ofSearch(tenant.query(nearest(QUERY)).hits());
                List<String> points = CallbackReads.ofGet(tenant.retrieve(RetrieveRequest.of(IDS)), "");
                var moving = new CallbackReads(reader.callbacks(Duration.ofSeconds(60)), Consistency.LINEARIZABLE);
                Runnable check = () -> {
                    assertThat(moving.search(
                                    info,
                                    QUERY,
                                    10,
                                    SearchOptions.DEFAULT.withShardKey(key).withPayload()))
                            .isEqualTo(hits);
                    assertThat(moving.get(
                                    info,
                                    IDS,
                                    GetOptions.DEFAULT.withShardKey(key).withPayload()))
                            .isEqualTo(points);
                };

                int shard = admin.shards()
                        .table()
                        .shardOf(info.id(), new StoredIds(key).keyRecord().high(), 0);
                int destination = 3 - admin.shards().table().groupOf(shard);
                admin.shards().move(shard, destination);
                Wait.until("the shard to move", () -> {
                    check.run();
                    return admin.shards().table().groupOf(shard) == destination;
                });
                check.run();
                nodes.stop(TestNodes.awaitStableLeader(admin, destination));
                check.run();
            }
        }
    }
}
