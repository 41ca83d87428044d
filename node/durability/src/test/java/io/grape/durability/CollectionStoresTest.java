package io.grape.durability;

import io.grape.durability.checkpoint.StoreSection;
import io.grape.platform.testing.Wait;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.config.IndexSettings;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollectionStoresTest {
    private static final long BUDGET_BYTES = 64L << 20;

    @TempDir
    Path directory;

    @Test
    void storeOpenedLaterLoadsIdMapWithoutWaitingForStartupTasks() throws IOException {
        StoreManifest empty = StoreManifest.empty(
                new StoreManifest.Sizes(1024, 1 << 20, Integer.MAX_VALUE), List.of(Column.dense(0, 4, Metric.DOT)), 0);
        StoreSection section = new StoreSection(1, 7, empty, new int[0][]);
        Path path = Files.createDirectory(directory.resolve(section.directoryName()));
        CompletableFuture<Void> startupTask = new CompletableFuture<>();
        try (CollectionStores stores = new CollectionStores(
                directory,
                BUDGET_BYTES,
                new NodeBudget(BUDGET_BYTES),
                IndexSettings.defaults(),
                new WorkloadMonitor())) {
            stores.startBackgroundTasks(startupTask::join);
            try (CollectionStore store = stores.open(path, section)) {
                Wait.until("the id map", () -> ((MappedStore) store).points().idMapEntries() > 0);
            } finally {
                startupTask.complete(null);
            }
        }
    }
}
