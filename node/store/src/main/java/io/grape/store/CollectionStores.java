package io.grape.store;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.CpuAffinity;
import io.grape.platform.JoinableTask;
import io.grape.platform.file.DurableFile;
import io.grape.query.index.PayloadIndexer;
import io.grape.query.index.StoreIndex;
import io.grape.store.capacity.IndexingBackpressure;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.checkpoint.StoreOpener;
import io.grape.store.checkpoint.StoreSection;
import io.grape.store.config.IndexSettings;
import io.grape.store.config.NodeLimits;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.Quarantine;
import io.grape.store.storage.SpillStores;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and opens collection stores, with one directory per collection and group.
 *
 * <p>Startup work that the first searches do not need runs sequentially on a background thread. That thread opens or
 * rebuilds the id maps of existing stores. If no store exists, it loads the id map's classes instead, so that the
 * first collection does not stall the apply thread. This takes
 * seconds, so stores opened later (by snapshot installation or compaction) load their id maps on a separate thread.
 *
 * <p>Call {@link #start} and {@link #factoryFor} before the node runs. A factory is confined to its group's apply thread.
 * {@link #open} is thread-safe.
 */
public final class CollectionStores implements StoreOpener, AutoCloseable {
    private static final long STARTUP_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int CLOSE_TIMEOUT_SECONDS = 30;

    private static final Logger LOG = LoggerFactory.getLogger(CollectionStores.class);

    private final Path directory;
    private final long budgetBytes;
    private final NodeBudget nodeBudget;
    private final ThreadPoolExecutor startupExecutor = newSerialExecutor("grape-background");
    private final ThreadPoolExecutor idMapExecutor = newSerialExecutor("grape-id-maps");
    private final ThreadPoolExecutor pageExecutor;
    private final IndexSettings indexSettings;
    private final IndexingBackpressure backpressure;
    private final IndexBuilder builder;
    private final PayloadIndexer payloadIndexer;
    private final Map<Path, Quarantine> quarantines = new ConcurrentHashMap<>();
    private final JoinableTask<Boolean> classLoading;
    private volatile boolean recovered;
    private volatile boolean running;
    private volatile boolean closing;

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
        this.classLoading = new JoinableTask<>(this::loadClasses);
    }

    /** Creates a single-threaded executor whose thread exits when idle. */
    private static ThreadPoolExecutor newSerialExecutor(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), CpuAffinity.unboundThreads(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Prepares the root directory. Must be called before any store is opened. */
    public void start() {
        try {
            DurableFile.createDirectories(directory);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "cannot create directory " + directory + ": " + ex,
                    ex);
        }
        nodeBudget.disk().refresh();
        IdMap.registerShutdownHook();
        var _ = Kernels.startProbe();
        builder.pause();
    }

    /**
     * Starts class loading and indexing in the background. Call after the checkpointed stores have been opened.
     *
     * @param finalTask task to run after all other startup work
     */
    public void startBackgroundTasks(Runnable finalTask) {
        running = true;
        startupExecutor.execute(unlessClosing(classLoading));
        startupExecutor.execute(builder::resume);
        startupExecutor.execute(unlessClosing(finalTask));
    }

    /** Starts preparing the collections for searches, and returns a thread-safe readiness check. */
    public BooleanSupplier prepareForSearches() {
        builder.expectSearches();
        return builder::isReadyForSearches;
    }

    private Runnable unlessClosing(Runnable task) {
        return () -> {
            if (!closing) {
                task.run();
            }
        };
    }

    /** Cancels startup work and waits for other background tasks, so that the stores can be closed safely. */
    @Override
    public void close() {
        closing = true;
        pageExecutor.shutdown();
        payloadIndexer.close();
        shutdownAndAwait(startupExecutor);
        shutdownAndAwait(idMapExecutor);
    }

    private void shutdownAndAwait(ThreadPoolExecutor executor) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Background store tasks still running after {} s: directory={}",
                        CLOSE_TIMEOUT_SECONDS,
                        directory);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Loads the id map's classes, unless opening an existing store has done so. Returns whether it did. */
    private boolean loadClasses() {
        if (recovered) {
            return false;
        }
        IdMap.loadClasses();
        return true;
    }

    /** Delays background work so that it does not compete with the first requests after a restart. */
    private static void delayStartupTasks() {
        LockSupport.parkNanos(STARTUP_DELAY_NS);
    }

    private void awaitClasses() {
        try {
            classLoading.join();
        } catch (CompletionException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "cannot create a store in " + directory + ": " + ex.getCause(),
                    ex.getCause());
        }
    }

    /** Creates the group's directory and returns a factory for its stores. */
    public StoreFactory factoryFor(int groupId) {
        Path groupDirectory = directory.resolve(Integer.toString(groupId));
        try {
            DurableFile.createDirectories(groupDirectory);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "cannot create directory " + groupDirectory + ": " + ex,
                    ex);
        }
        return (collectionId, columns) -> {
            awaitClasses();
            Path path = groupDirectory.resolve(Integer.toString(collectionId));
            PointStoreConfig config = config(path, collectionId, columns);
            // The manifest is saved by the group's checkpoints, so creating a store syncs nothing.
            StoreManifest empty = StoreManifest.empty(config.sizes(), columns, 0);
            return register(
                    path, collectionId, VectorCollection.open(config, indexSettings.toConfig(), empty, Runnable::run));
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
        if (!recovered && !running) {
            startupExecutor.execute(CollectionStores::delayStartupTasks);
        }
        recovered = true;
        VectorCollection collection = VectorCollection.open(
                config, indexSettings.toConfig(), section.manifest(), running ? idMapExecutor : startupExecutor);
        return register(path, section.collectionId(), collection);
    }
}
