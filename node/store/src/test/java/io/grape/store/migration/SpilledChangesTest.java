package io.grape.store.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.group.ShardChanges.Change;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpilledChangesTest {
    @Test
    void pointThatChangesAgainIsReadByTheNextRound(@TempDir Path directory) {
        try (var store = new MappedStore(PointStore.create(PointStoreConfig.of(directory, List.of(), 1L << 28)))) {
            SpilledChanges.append(store, List.of(change(10, 1), change(11, 2), change(12, 3)));
            SpilledChanges.append(store, List.of(change(10, 9)));

            List<Change> read = new ArrayList<>();
            try (SpilledChanges changes = new SpilledChanges(store, 3)) {
                changes.poll(10, read::add);
            }
            assertThat(read).containsExactly(change(10, 9));
        }
    }

    private static Change change(long id, long index) {
        return new Change(1, 0, id, index);
    }
}
