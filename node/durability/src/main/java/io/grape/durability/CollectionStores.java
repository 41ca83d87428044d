package io.grape.durability;

import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.StoreOpener;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.engine.index.PayloadIndexer;
import io.grape.engine.index.StoreIndex;
import io.grape.platform.CpuAffinity;
import io.grape.platform.file.DurableFile;
import io.grape.store.capacity.IndexingBackpressure;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.config.IndexSettings;
import io.grape.store.config.NodeLimits;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.Quarantine;
import io.grape.store.storage.SpillStores;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;

/**
 * Creates and opens collection stores, with one directory per collection and group.
 *
 *  <p>Call {@link #start} and {@link #factoryFor} before the node runs. A factory is confined to its group's apply thread.
 * {@link #open} is thread-safe.
 */
public final class CollectionStores implements StoreOpener, AutoCloseable {

    private final Path directory;
    private final long budgetBytes;
    private final NodeBudget nodeBudget;
    private final StoreStartup startup;

    private final ThreadPoolExecutor pageExecutor;
    private final IndexSettings indexSettings;
    private final IndexingBackpressure backpressure;
    private final IndexBuilder builder;
    private final PayloadIndexer payloadIndexer;
    private final Map<Path, Quarantine> quarantines = new ConcurrentHashMap<>();

    /**
     * @param budgetBytes off-heap limit for one collection in one group
     * @param nodeBudget off-heap limit shared by all stores
     * @param indexSettings graph and payload index settings
     * @param workload the node's workload, used to throttle indexing
     */
    public CollectionStores(
            Path directory,
            long budgetBytes,
            NodeBudget nodeBudget,
            IndexSettings indexSettings,
            WorkloadMonitor workload) {
        this.backpressure = new IndexingBackpressure(
                workload, IndexSettings.DEFERRED_BACKLOG_BYTES, IndexSettings.SEARCH_BACKLOG_BYTES);
        this.builder = new IndexBuilder(backpressure);
        this.directory = directory;
        this.budgetBytes = budgetBytes;
        this.nodeBudget = nodeBudget;
        this.indexSettings = indexSettings;
        this.payloadIndexer = new PayloadIndexer(indexSettings.maxAutomatic());
        // Preallocates pages for the apply thread. After shutdown, writers allocate their own.
        this.pageExecutor = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                CpuAffinity.unboundThreads("grape-pages"),
                new ThreadPoolExecutor.DiscardPolicy());
        this.startup = new StoreStartup(directory);
    }

    /** Prepares the root directory. Must be called before any store is opened. */
    public void start() {
        createDirectory(directory);
        nodeBudget.disk().refresh();
        IdMap.registerShutdownHook();
        if (!Kernels.isSimdSupported()) {
            // It then only logs the reason.
            var _ = Kernels.startProbe();
        }
        builder.pause();
    }

    /**
     * Starts class loading and indexing in the background. Call after the checkpointed stores have been opened.
     *
     * @param finalTask task to run after all other startup work
     */
    public void startBackgroundTasks(Runnable finalTask) {
        startup.start(builder::resume, finalTask);
    }

    /** Starts preparing the collections for searches, and returns a thread-safe readiness check. */
    public BooleanSupplier prepareForSearches() {
        builder.expectSearches();
        return builder::isReadyForSearches;
    }

    /** Cancels startup work and waits for other background tasks, so that the stores can be closed safely. */
    @Override
    public void close() {
        startup.cancel();
        pageExecutor.shutdown();
        payloadIndexer.close();
        startup.awaitTermination();
    }

    /** Creates the group's directory and returns a factory for its stores. */
    public StoreFactory factoryFor(int groupId) {
        Path groupDirectory = directory.resolve(Integer.toString(groupId));
        createDirectory(groupDirectory);
        return (collectionId, columns) -> {
            startup.awaitClasses();
            Path path = groupDirectory.resolve(Integer.toString(collectionId));
            // The manifest is saved by the group's checkpoints, so creating a store syncs nothing.
            PointStore store = PointStore.create(config(path, collectionId, columns));
            return register(path, collectionId, VectorCollection.of(store, indexSettings.toConfig()));
        };
    }

    /** Sets where corruption found by background work on a group's stores is reported. Call before they open. */
    public void setQuarantine(int groupId, Quarantine quarantine) {
        quarantines.put(directory.resolve(Integer.toString(groupId)), quarantine);
    }

    private Consumer<VectorsException> corruptionHandler(Path store, int storeId) {
        return corruption -> Objects.requireNonNull(quarantines.get(store.getParent()), corruption::getMessage)
                .enterIfCorrupt(storeId, corruption);
    }

    /** A spill store is not subject to the budget of a collection. */
    private PointStoreConfig config(Path path, int storeId, List<Column> columns) {
        return PointStoreConfig.of(
                        path, columns, SpillStores.isSpill(storeId) ? NodeLimits.UNLIMITED_BYTES : budgetBytes)
                .withDiskSpace(nodeBudget.disk())
                .withPreallocator(pageExecutor);
    }

    private CollectionStore register(Path path, int storeId, VectorCollection collection) {
        collection.setCorruptionHandler(corruptionHandler(path, storeId));
        builder.add(collection);
        StoreIndex payloadIndex = payloadIndexer.indexFor(collection.points(), corruptionHandler(path, storeId));
        return new MappedStore(collection, payloadIndex, nodeBudget, backpressure);
    }

    /**
     * Returns the agents that index all stores. Each needs its own thread and must stop before the stores are closed.
     */
    public List<Agent> indexAgents() {
        List<Agent> agents = new ArrayList<>(List.of(builder));
        for (int number = 2; number <= indexSettings.effectiveBuilders(); number++) {
            agents.add(builder.newWorker(number));
        }
        return agents;
    }

    /**
     * Opens a store without waiting for class loading. Searches do not need it, and the first write waits for the store's
     * id map.
     */
    @Override
    public CollectionStore open(Path path, StoreSection section) {
        PointStoreConfig config = config(path, section.collectionId(), List.of());

        VectorCollection collection = VectorCollection.of(
                PointStore.open(config, section.manifest(), startup.executorForIdMap()), indexSettings.toConfig());
        return register(path, section.collectionId(), collection);
    }

    private static void createDirectory(Path path) {
        try {
            DurableFile.createDirectories(path);
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot create directory " + path, ex);
        }
    }
}
