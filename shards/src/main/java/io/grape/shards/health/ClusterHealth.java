package io.grape.shards.health;

/** Overall cluster status, determined by the least healthy shard. */
public enum ClusterHealth {
    /** All shards are fully replicated. Migrations may be in progress. */
    GREEN,
    /** All shards are available, but at least one is under-replicated. */
    YELLOW,
    /** At least one shard is unavailable or corrupt. */
    RED;

    /** Aggregates shard statuses. Returns {@code GREEN} if there are no shards. */
    public static ClusterHealth of(Iterable<ShardHealth> shards) {
        ClusterHealth worst = GREEN;
        for (ShardHealth shard : shards) {
            ClusterHealth health = shard.toClusterHealth();
            worst = health.compareTo(worst) > 0 ? health : worst;
        }
        return worst;
    }
}
