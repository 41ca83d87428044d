package io.grape.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class ShardRouterTest {
    private static final ShardGroup FIRST = new ShardGroup(0, 1, List.of(1));
    private static final ShardGroup SECOND = new ShardGroup(1, 2, List.of(2));
    private final ShardTable initial = ShardTable.of(16, FIRST).withGroups(List.of(FIRST, SECOND));

    @Test
    void installsOnlyNewerTables() {
        ShardRouter router = new ShardRouter(initial);
        ShardTable updated = initial.withOwner(3, 1);
        assertThat(router.install(updated)).isTrue();
        assertThat(router.install(initial)).isFalse();
        assertThat(router.install(updated)).isFalse();
        assertThat(router.table()).isSameAs(updated);
    }

    @Test
    void routesWithLatestTable() {
        ShardRouter router = new ShardRouter(initial);
        int shard = initial.shardOf(1, 0, 99);
        assertThat(router.table().groupOf(shard)).isZero();
        router.install(initial.withOwner(shard, 1));
        assertThat(router.table().groupOf(shard)).isEqualTo(1);
    }

    @Test
    void highestEpochWinsConcurrentInstalls() throws Exception {
        List<ShardTable> tables = new ArrayList<>(List.of(initial));
        for (int i = 0; i < 500; i++) {
            tables.add(tables.getLast().withOwner(i % 16, (i / 16 + 1) % 2));
        }
        ShardRouter router = new ShardRouter(initial);
        try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
            List<Callable<Void>> installers = new ArrayList<>();
            for (int seed = 0; seed < 3; seed++) {
                List<ShardTable> shuffled = new ArrayList<>(tables);
                Collections.shuffle(shuffled, new Random(seed));
                installers.add(() -> installAll(router, shuffled));
            }
            for (Future<Void> future : threads.invokeAll(installers)) {
                future.get();
            }
        }
        assertThat(router.table()).isSameAs(tables.getLast());
    }

    private static Void installAll(ShardRouter router, List<ShardTable> tables) {
        long lastEpoch = 0;
        for (ShardTable table : tables) {
            router.install(table);
            long epoch = router.table().epoch();
            assertThat(epoch).isGreaterThanOrEqualTo(Math.max(lastEpoch, table.epoch()));
            lastEpoch = epoch;
        }
        return null;
    }
}
