package io.grape.simulation.node;

import io.grape.engine.index.PayloadIndexer;
import io.grape.engine.index.StoreIndex;
import io.grape.store.capacity.IndexingBackpressure;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.agrona.IoUtil;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;

/**
 * Creates a node's collection stores, either in memory or as production stores in temporary files. Payload indexes are
 * built in virtual time. No store survives its process: a restart loads the latest snapshot and replays the log.
 */
final class SimStores implements StoreFactory {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /** Small enough that a run fills several segments. */
    private static final int SEGMENT_ROWS = 64;

    private static final int EXTENT_BYTES = 128 << 10;
    private static final int ID_ENTRIES = 64;
    private static final long BUDGET_BYTES = 1L << 30;

    private record Task(long dueNs, Runnable work) {}

    private final boolean isMapped;
    private final NanoClock clock;
    private final PayloadIndexer indexer = new PayloadIndexer(0);
    private final List<MappedStore> opened = new ArrayList<>();
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueNs));

    SimStores(boolean isMapped, NanoClock clock) {
        this.isMapped = isMapped;
        this.clock = clock;
    }

    @Override
    public CollectionStore create(int collectionId, List<Column> columns) {
        if (!isMapped) {
            return new MemoryStore(columns);
        }
        var config = new PointStoreConfig(
                newDirectory(),
                columns,
                new StoreManifest.Sizes(SEGMENT_ROWS, EXTENT_BYTES, Integer.MAX_VALUE),
                BUDGET_BYTES,
                ID_ENTRIES,
                _ -> BUDGET_BYTES,
                _ -> {});
        VectorCollection collection = VectorCollection.of(PointStore.create(config), IndexConfig.disabled());
        StoreIndex index = indexer.indexFor(
                collection.points(),
                LangUtil::rethrowUnchecked,
                (work, delayNs) -> tasks.add(new Task(clock.nanoTime() + delayNs, work)),
                clock);
        opened.add(new MappedStore(collection, index, new NodeBudget(BUDGET_BYTES), IndexingBackpressure.NONE));
        return opened.getLast();
    }

    /** Prefers a memory file system, on which syncs cost nothing. */
    private static Path newDirectory() {
        Path parent = Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return Files.createTempDirectory(parent, "grape-simulation-");
        } catch (IOException ex) {
            throw new UncheckedIOException("cannot create a store in " + parent, ex);
        }
    }

    /** Runs one indexing task, if any is due. */
    void doWork() {
        if (!tasks.isEmpty() && tasks.element().dueNs() <= clock.nanoTime()) {
            tasks.remove().work().run();
        }
    }

    /** Closes all stores and deletes their files. */
    void discardAll() {
        for (MappedStore store : opened) {
            store.discard();
            IoUtil.delete(store.points().directory().toFile(), false);
        }
        opened.clear();
        tasks.clear();
    }
}
