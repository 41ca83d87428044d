package io.grape.shards.table;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Builds the shard table for a new cluster. The consistent hash ring assigns the shards to the data groups, in equal
 * numbers. Every group starts on all initial members, and the metadata group owns no shards.
 *
 * <p>Ownership depends only on the shard and group counts, so each data group knows its shards from its first log
 * entry. The result must never change, because log replay starts from it.
 */
public final class InitialShardTable {
    private InitialShardTable() {}

    /**
     * Creates the table.
     *
     * @param shardCount number of shards, a power of two
     * @param groupCount number of data groups, from 1 to {@code shardCount}
     * @param members node ids of the initial cluster members
     */
    public static ShardTable of(int shardCount, int groupCount, List<Integer> members) {
        ShardTable.requireShardCount(shardCount);
        if (groupCount < 1 || groupCount > shardCount) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the number of groups must be between 1 and the number of shards (" + shardCount + "), but was "
                            + groupCount);
        }
        List<ShardGroup> groups = new ArrayList<>();
        for (int group = 0; group <= groupCount; group++) {
            groups.add(new ShardGroup(group, ShardGroup.NO_LEADER, members));
        }
        long[] epochs = new long[shardCount];
        Arrays.fill(epochs, ShardTable.FIRST_EPOCH);
        return new ShardTable(ShardTable.FIRST_EPOCH, owners(shardCount, groupCount), epochs, groups);
    }

    /**
     * Gives each shard to the first group in its ring order that has quota left. The ring limits the differences between
     * group counts but is uneven on its own; the quotas provide the balance.
     */
    private static short[] owners(int shardCount, int groupCount) {
        Topology groups = Topology.of(
                IntStream.rangeClosed(1, groupCount).mapToObj(NodeSpec::of).toList());
        int[] quotas = groups.quotas(shardCount, 1, new int[groupCount]);
        short[] owners = new short[shardCount];
        for (int shard = 0; shard < shardCount; shard++) {
            int owner = Arrays.stream(groups.ring().preferenceList(shard, groupCount))
                    .filter(group -> quotas[groups.indexOf(group)] > 0)
                    .findFirst()
                    .orElseThrow();
            quotas[groups.indexOf(owner)]--;
            owners[shard] = (short) owner;
        }
        return owners;
    }
}
