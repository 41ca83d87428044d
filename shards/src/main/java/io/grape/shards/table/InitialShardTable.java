package io.grape.shards.table;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Builds the shard table for a new cluster. Shards are assigned round-robin to the data groups, and every group is
 * replicated on all initial members. The metadata group owns no shards.
 *
 * <p>Ownership depends only on the shard and group counts, so all nodes derive the same assignment without
 * coordination.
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
        short[] owners = new short[shardCount];
        long[] epochs = new long[shardCount];
        for (int shard = 0; shard < shardCount; shard++) {
            owners[shard] = (short) (1 + shard % groupCount);
        }
        Arrays.fill(epochs, ShardTable.FIRST_EPOCH);
        return new ShardTable(ShardTable.FIRST_EPOCH, owners, epochs, groups);
    }
}
