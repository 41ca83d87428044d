package io.grape.engine.index;

import io.grape.platform.CpuAffinity;
import io.grape.vectors.PointStore;
import io.grape.vectors.model.VectorsException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.agrona.concurrent.NanoClock;

/**
 * The indexing thread and the result cache that all stores of a node share. The thread exists only while a store has
 * an index. It is never interrupted, because an interrupt would close the files that Lucene is writing. Thread-safe.
 */
public final class PayloadIndexer implements AutoCloseable {
    private static final String DIRECTORY_NAME = "payload-index";
    private static final String AUTOMATIC_DIRECTORY_NAME = "automatic-index";
    private static final long MAX_CACHE_BYTES = 256L << 20;
    private static final int CACHE_HEAP_DIVISOR = 16;

    private final BitmapCache cache =
            new BitmapCache(Math.min(MAX_CACHE_BYTES, Runtime.getRuntime().maxMemory() / CACHE_HEAP_DIVISOR));
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
            1, CpuAffinity.unboundThreads("grape-payload-index"), new ThreadPoolExecutor.DiscardPolicy());
    private final int maxAutomatic;

    /** Creates an indexer that gives each store up to {@code maxAutomatic} automatic indexes. */
    public PayloadIndexer(int maxAutomatic) {
        this.maxAutomatic = maxAutomatic;
        executor.setKeepAliveTime(1, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Returns the index of a store, reading only its list of automatic indexes.
     *
     * @param onCorruption called on the indexing thread if the store's rows are corrupt; indexing then stops
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The task handles its own failures.
    public StoreIndex indexFor(PointStore store, Consumer<VectorsException> onCorruption) {
        return indexFor(
                store,
                onCorruption,
                (task, delayNs) -> executor.schedule(task, delayNs, TimeUnit.NANOSECONDS),
                System::nanoTime);
    }

    /**
     * Returns an index whose background work is run by the caller, for deterministic simulation.
     *
     * @param scheduler runs a task after a delay in nanoseconds
     */
    public StoreIndex indexFor(
            PointStore store,
            Consumer<VectorsException> onCorruption,
            ObjLongConsumer<Runnable> scheduler,
            NanoClock clock) {
        Function<String, IndexTask> newTask =
                name -> new IndexTask(store.directory().resolve(name), store, onCorruption, scheduler, clock);
        IndexTask explicit = newTask.apply(DIRECTORY_NAME);
        var automatic = new AutomaticIndexes(
                store, newTask.apply(AUTOMATIC_DIRECTORY_NAME), explicit, maxAutomatic, scheduler, clock);
        automatic.load();
        return new StoreIndex(cache, explicit, automatic);
    }

    /** Stops scheduling work. Each index is closed with its store. */
    @Override
    public void close() {
        executor.shutdown();
    }
}
