package io.grape.store.checkpoint;

import io.grape.shards.ShardTable;
import io.grape.store.group.OwnedShards;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Who owns which shard by what groups have saved, each at a moment of its own: a shard may have moved in between. */
final class SavedOwners {
    private SavedOwners() {}

    /**
     * Returns the groups that own shards, by ascending id.
     *
     * @param table shard table from the metadata group's checkpoint
     */
    static List<Integer> groups(ShardTable table) {
        return IntStream.range(0, table.shardCount())
                .map(table::groupOf)
                .distinct()
                .sorted()
                .boxed()
                .toList();
    }

    /**
     * Looks for a shard whose owner by group 0 does not have it, or that another group has as well.
     *
     * @param table shard table from the metadata group's checkpoint
     * @param data     saved commands of data groups, by group id
     * @return what is wrong, for people; null if nothing is
     */
    static @Nullable String contradiction(ShardTable table, Map<Integer, byte[]> data) {
        for (Map.Entry<Integer, byte[]> group : data.entrySet()) {
            int groupId = group.getKey();
            OwnedShards owned = new OwnedShards(groupId, table);
            owned.load(group.getValue());
            for (int shard = 0; shard < table.shardCount(); shard++) {
                int owner = table.groupOf(shard);
                if (owned.owns(shard) != (owner == groupId)) {
                    return "shard " + shard + " belongs to group " + owner + " by group 0, and group " + groupId
                            + (owner == groupId ? " does not have it" : " has it");
                }
            }
        }
        return null;
    }
}
