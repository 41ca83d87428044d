package io.grape.gateway.admin;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Health;
import io.grape.shards.health.ShardHealth;
import io.grape.shards.health.ShardView;
import io.grape.shards.load.ShardLoad;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The shard table with the health and load of each shard, as one node knows them. The metadata leader receives load
 * reports from all nodes; any other node knows the load on its own replicas.
 *
 * @param epoch version of the shard table
 * @param groups the groups, with their members and last known leaders
 * @param shards all shards in ascending order
 * @param migrations the migrations in progress
 */
public record ShardMap(long epoch, List<ShardGroup> groups, List<Shard> shards, List<Migration> migrations) {
    /**
     * One shard. Sizes are counted periodically, and rates are averaged over about ten seconds.
     *
     * @param shard shard number
     * @param groupId owning group
     * @param health the shard's health
     * @param points number of points
     * @param bytes size of vectors and payloads at the last consistency check; 0 before the first
     * @param readsPerSecond lookups and searches
     * @param writesPerSecond points written or deleted
     * @param cpuNsPerSecond CPU time
     */
    public record Shard(
            int shard,
            int groupId,
            ShardHealth health,
            long points,
            long bytes,
            double readsPerSecond,
            double writesPerSecond,
            double cpuNsPerSecond) {}

    /**
     * A shard migration in progress.
     *
     * @param shard shard number
     * @param from source group
     * @param to destination group
     * @param phase {@code started}, {@code sealed}, {@code ready}, {@code committed} or {@code aborted}
     * @param bytesDone bytes copied, if the node hosts the destination group
     */
    public record Migration(int shard, int from, int to, String phase, long bytesDone) {}

    static ShardMap of(ShardView view) {
        ShardTable table = view.table();
        List<ShardLoad> loads = view.loads();
        Health health = view.health();
        List<Shard> shards = IntStream.range(0, table.shardCount())
                .mapToObj(shard -> {
                    ShardLoad load = loads.get(shard);
                    ShardLoad.Rates rates = load.shortTerm();
                    return new Shard(
                            shard,
                            table.groupOf(shard),
                            view.health(shard, health),
                            load.rows(),
                            load.storedBytes(),
                            rates.reads(),
                            rates.writes(),
                            rates.cpuNs());
                })
                .toList();
        List<Migration> migrations = view.migrations().stream()
                .filter(move -> !move.phase().equals("finished"))
                .map(move -> new Migration(move.shard(), move.source(), move.destination(), move.phase(), move.bytes()))
                .toList();
        List<ShardGroup> groups = table.groups().stream()
                .map(group -> group.withLeader(view.leaderOf(group.groupId())))
                .toList();
        return new ShardMap(table.epoch(), groups, shards, migrations);
    }
}
