package io.grape.store.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.group.GroupShards;
import io.grape.store.migration.ShardRows;
import io.grape.store.migration.StagedShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class OwnershipHashTest {
    private static final int SHARD_BITS = 4;
    private static final int SHARDS = 1 << SHARD_BITS;

    private final long[] epochs = new long[SHARDS];
    private final GroupShards shards = empty();
    private final OwnershipHash hash = new OwnershipHash(shards, epochs);
    private final List<Long> values = new ArrayList<>();

    @Test
    void eachCommandLeavesAnotherHashAndOneThatAReplicaFindsInTheSavedState() {
        shards.found(3);
        shards.found(4);
        hash.renew(0);

        command(3, () -> shards.exportBegin(3, 1));
        command(9, () -> shards.importBegin(9, 1));
        command(3, () -> shards.seal(3, 1, 20, new ContentDigest(5, 6, 7)));
        command(3, () -> shards.drop(3, 1, 2));
        command(3, () -> ++epochs[3] > 0);
        command(3, () -> shards.purge(3, 1));
        command(9, () -> shards.abort(9, 1));

        assertThat(values).doesNotHaveDuplicates();
    }

    @Test
    void whichShardIsOwnedMatters() {
        GroupShards other = empty();
        shards.found(3);
        other.found(4);

        assertThat(renewed(shards)).isNotEqualTo(renewed(other));
    }

    private void command(int shard, BooleanSupplier applies) {
        hash.takeOut(Set.of(shard));
        assertThat(applies.getAsBoolean()).isTrue();
        hash.putIn(Set.of(shard), 0);

        GroupShards loaded = empty();
        byte[] saved = shards.encode();
        loaded.decode(new UnsafeBuffer(saved), 0, saved.length);
        assertThat(hash.value()).isEqualTo(renewed(loaded));
        values.add(hash.value());
    }

    private long renewed(GroupShards of) {
        OwnershipHash whole = new OwnershipHash(of, epochs);
        whole.renew(0);
        return whole.value();
    }

    private static GroupShards empty() {
        return new GroupShards(SHARDS, 10, new StagedShards(new ShardRows(SHARD_BITS)));
    }
}
