package io.grape.server;

import io.grape.shards.health.Health;
import io.grape.shards.health.ShardHealth;
import io.grape.shards.health.ShardView;
import io.grape.shards.load.ShardLoad;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The view of a healthy cluster without load or migrations, from a node that hosts no replica. */
public abstract class IdleShardView implements ShardView {
    @Override
    public Health health() {
        return Health.GREEN;
    }

    @Override
    public int leaderOf(int groupId) {
        return table().leaderOf(groupId);
    }

    @Override
    public @Nullable String missingQuorum(int groupId) {
        return null;
    }

    @Override
    public ShardHealth health(int shard, Health cluster) {
        return cluster.ofShardsIn(table().groupOf(shard));
    }

    @Override
    public ReplicaRole localRole(int groupId) {
        return ReplicaRole.NONE;
    }

    @Override
    public boolean isVoter(int groupId) {
        return false;
    }

    @Override
    public List<Integer> learnersOf(int groupId) {
        return List.of();
    }

    @Override
    public PlacementSummary placement() {
        return new PlacementSummary(Map.of(), 0, 0);
    }

    @Override
    public List<ShardLoad> busiest(int limit) {
        return List.of();
    }

    @Override
    public Deviation deviation() {
        return new Deviation(0, 0, 0);
    }

    @Override
    public Totals totals() {
        return new Totals(0, 0, 0, 0, 0);
    }

    @Override
    public long sentBytes() {
        return 0;
    }

    @Override
    public @Nullable Contents contents(int shard) {
        return null;
    }

    @Override
    public List<Migration> migrations() {
        return List.of();
    }

    @Override
    public ShardLoad load(int shard) {
        return ShardLoad.empty(shard, table().groupOf(shard));
    }

    @Override
    public List<ShardLoad> loads() {
        return IntStream.range(0, table().shardCount()).mapToObj(this::load).toList();
    }
}
