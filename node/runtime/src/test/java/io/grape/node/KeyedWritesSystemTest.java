package io.grape.node;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.where;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.Position;
import io.grape.client.feed.Change;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.platform.testing.Wait;
import io.grape.shards.ShardTable;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes under two shard keys that start in different groups and end in the same store. */
@Tag("extended")
class KeyedWritesSystemTest {
    private static final Selector ALL = where(Filter.all());
    private static final ShardKey ABSENT = ShardKey.of("absent");
    private static final List<ShardKey> KEYS =
            LongStream.range(0, 40).mapToObj(ShardKey::of).toList();

    private CollectionClient tenants;
    private ShardKey first;
    private ShardKey second;

    @Test
    void equalIdsStayApartThroughMigrationSchemaChangesCompactionAndRestart(@TempDir Path directory) {
        TestNode testNode = new TestNode(directory, 8, 2);
        try (var _ = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            createKeys(client);
            tenants.withShardKeys(ShardKeySelector.of(first, second))
                    .upsert(
                            Point.of(1, new float[] {1}, Map.of("n", 0)),
                            new Point(PointId.of(new UUID(-1, 1)), Map.of(), Payloads.of(Map.of("n", 0))));
            Update increment = Update.increment(ALL, "n", 1);
            var positions = tenants.withShardKey(first).update(increment).positions();
            assertThat(positions).extracting(Position::groupId).containsExactly(1);
            assertThat(client.changes(positions.getFirst())
                            .poll(Duration.ofSeconds(10))
                            .getFirst()
                            .batch()
                            .operations())
                    .containsExactly(increment.shardKey(first));
            assertCounters(1, 0);

            int shard = shardOf(client, second);
            client.shards().move(shard, 1);
            Wait.until("the migration", () -> client.shards().table().groupOf(shard) == 1);
            assertCounters(1, 0);
            tenants.withShardKeys(new ShardKeySelector.WithFallback(first, second))
                    .update(increment);
            tenants.withShardKeys(new ShardKeySelector.WithFallback(ABSENT, second))
                    .update(increment);
            assertCounters(2, 1);

            tenants.addVector("more", VectorSpec.sparse());
            tenants.dropVector("");
            tenants.compact();
            assertCounters(2, 1);
        }
        try (var _ = testNode.launchAndAwaitLeader();
                GrapeClient client = testNode.connect()) {
            tenants = client.collection("tenants");
            assertCounters(2, 1);
            tenants.deleteShardKey(first);
            assertThat(tenants.withShardKey(first).delete(1).changed()).isZero();
            tenants.createShardKey(first);
            assertThat(countWith(first, 2)).isZero();
            assertThat(countWith(second, 1)).isEqualTo(2);
            assertFeedNamesRestoredRows(client);
        }
    }

    private void createKeys(GrapeClient client) {
        // The client caches the name with the other sharding first.
        CollectionSchema schema = CollectionSchema.of(1, Metric.DOT);
        client.createCollection("tenants", schema);
        tenants = client.collection("tenants");
        assertThatThrownBy(() -> tenants.createShardKey(ABSENT)).hasMessageContaining("has no shard keys");
        client.dropCollection("tenants");
        client.createCollection("tenants", schema.sharding(Sharding.BY_KEY));
        tenants.createShardKey(KEYS.getFirst());
        assertThat(tenants.createShardKeys(KEYS)).isEqualTo(KEYS.size() - 1);
        assertThatThrownBy(() -> tenants.delete(1)).hasMessageContaining("Shard key not specified");
        assertThatThrownBy(() -> client.bulk().upsert(tenants.info(), new PointBatch(1).add(1, new float[] {1})))
                .hasMessageContaining("Shard key not specified");
        first = keyIn(client, 1);
        second = keyIn(client, 2);
    }

    private void assertFeedNamesRestoredRows(GrapeClient client) {
        Position start = tenants.withShardKey(first).delete(99).positions().getFirst();
        StoredIds stored = new StoredIds(first);
        ExpandableArrayBuffer rows = new ExpandableArrayBuffer();
        int length = new Row()
                .reset(stored.keyRecord().high(), 0, 1)
                .putOpaque(Column.SHARD_KEY, first.toBytes())
                .encode(rows, 0);
        length += new Row()
                .reset(stored.of(PointId.of(5)).high(), 5, 1)
                .putPayload(Payloads.toBytes(Payloads.of(Map.of("n", 1))))
                .putOpaque(Column.KEYED_ID, new KeyedId(first, PointId.of(5)).toBytes())
                .encode(rows, length);
        client.bulk().rows(tenants.info()).write(EncodedRow.split(ByteBuffer.wrap(rows.byteArray(), 0, length)));

        Change restored = client.changes(start).poll(Duration.ofSeconds(10)).getFirst();
        assertThat(restored.points())
                .extracting(hit -> new KeyedId(hit.shardKey(), hit.id()))
                .containsExactly(new KeyedId(first, PointId.of(5)));
        assertThat(restored.batch().operations()).containsExactly(Update.KeyChange.CREATE_IF_ABSENT.shardKey(first));
    }

    private ShardKey keyIn(GrapeClient client, int group) {
        ShardTable table = client.shards().table();
        return KEYS.stream()
                .filter(key -> table.groupOf(shardOf(client, key)) == group)
                .findFirst()
                .orElseThrow();
    }

    private int shardOf(GrapeClient client, ShardKey key) {
        return client.shards()
                .table()
                .shardOf(tenants.info().id(), new StoredIds(key).keyRecord().high(), 0);
    }

    private void assertCounters(int ofFirst, int ofSecond) {
        assertThat(countWith(first, ofFirst)).isEqualTo(2);
        assertThat(countWith(second, ofSecond)).isEqualTo(2);
        assertThat(countWith(first, ofSecond)).isZero();
    }

    /** Counts the points that a write selects. */
    private long countWith(ShardKey key, int n) {
        return tenants.withShardKey(key)
                .update(Update.setPayload(where(field("n").eq(n)), Map.of("seen", true)))
                .changed();
    }
}
