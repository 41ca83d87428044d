package io.grape.store;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.AwaitedTask;
import io.grape.platform.Processors;
import io.grape.platform.file.DurableFile;
import io.grape.store.checkpoint.StoreOpener;
import io.grape.store.checkpoint.StoreSection;
import io.grape.store.config.IndexSettings;
import io.grape.store.state.Activity;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.MappedStore;
import io.grape.store.state.NodeBudget;
import io.grape.store.state.Shapes;
import io.grape.store.state.StoreFactory;
import io.grape.store.state.TailPacing;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.VectorsWarmup;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.VectorShape;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and opens collection stores, with one directory per collection and group.
 *
 * <p>Startup work that the first searches do not need runs sequentially on a background thread. That thread opens or
 * rebuilds the id maps of existing stores and then warms up the distance kernels. If no store exists, it first
 * creates and deletes a temporary one, so that the first collection does not stall the apply thread. This takes
 * seconds, so stores opened later (by snapshot installation or compaction) load their id maps on a separate thread.
 *
 * <p>Call {@link #start} and {@link #ofGroup} before the node runs. The factories are confined to the apply thread.
 * {@link #open} is thread-safe.
 */
public final class CollectionStores implements StoreOpener, AutoCloseable {
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MOST_CLOSE_SECONDS = 30;
    private static final Logger LOG = LoggerFactory.getLogger(CollectionStores.class);

    private final Path directory;
    private final long budgetBytes;
    private final NodeBudget nodeBudget;
    private final ThreadPoolExecutor background = oneAfterTheOther("grape-background");
    private final ThreadPoolExecutor laterIdMaps = oneAfterTheOther("grape-id-maps");
    private final ThreadPoolExecutor pages;
    private final IndexSettings index;
    private final TailPacing pacing;
    private final IndexBuilder builder;
    private final AwaitedTask<Boolean> warmUp;
    private volatile boolean recovered;
    private volatile boolean running;
    private volatile boolean closing;

    /**
     * @param budgetBytes off-heap limit for one collection in one group
     * @param nodeBudget off-heap limit shared by all stores
     * @param index graph index settings
     * @param activity the node's workload, used to throttle indexing
     */
    public CollectionStores(Path directory, long budgetBytes, NodeBudget nodeBudget, IndexSettings index, Activity activity) {
        this.pacing = new TailPacing(
                activity,
                (long) index.tails().deferredMib() << 20,
                (long) index.tails().searchedKib() << 10);
        this.builder = new IndexBuilder(pacing);
        this.directory = directory;
        this.budgetBytes = budgetBytes;
        this.nodeBudget = nodeBudget;
        this.index = index;
        // Preallocates pages for the apply thread. After shutdown, writers allocate their own.
        this.pages = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Processors.unboundThreads("grape-pages"),
                new ThreadPoolExecutor.DiscardPolicy());
        this.warmUp = new AwaitedTask<>(this::warmUpStores);
    }

    /** Creates a single-threaded executor whose thread exits when idle. */
    private static ThreadPoolExecutor oneAfterTheOther(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Processors.unboundThreads(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Prepares the root directory. Must be called before any store is opened. */
    public void start() {
        try {
            DurableFile.makeDirectories(directory);
            VectorsWarmup.removeLeftovers(directory);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "cannot create directory " + directory + ": " + ex,
                    ex);
        }
        nodeBudget.disk().look();
        VectorsWarmup.begin();
        builder.hold();
    }

    /**
     * Starts warm-up and indexing in the background. Call after the checkpointed stores have been opened.
     *
     * @param last task to run after all other startup work
     */
    public void started(Runnable last) {
        running = true;
        background.execute(unlessClosing(warmUp));
        background.execute(
                unlessClosing(() -> new VectorsWarmup(directory).warmUpKernels(index.enabled(), () -> closing)));
        background.execute(builder::go);
        background.execute(unlessClosing(last));
    }

    /** Starts preparing the collections for searches, and returns a thread-safe readiness check. */
    public BooleanSupplier expectSearches() {
        builder.expectSearches();
        return builder::isReadyForSearches;
    }

    private Runnable unlessClosing(Runnable work) {
        return () -> {
            if (!closing) {
                work.run();
            }
        };
    }

    /** Cancels warm-up and waits for other background tasks, so that the stores can be closed safely. */
    @Override
    public void close() {
        closing = true;
        pages.shutdown();
        end(background);
        end(laterIdMaps);
    }

    private void end(ThreadPoolExecutor executor) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(MOST_CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Background store tasks still running after {} s: directory={}",
                        MOST_CLOSE_SECONDS,
                        directory);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Warms up store creation, unless opening an existing store has done so. Returns whether the warm-up ran. */
    private boolean warmUpStores() {
        if (recovered) {
            return false;
        }
        new VectorsWarmup(directory).run();
        return true;
    }

    /** Delays background work so that it does not compete with the first requests after a restart. */
    private static void giveWay() {
        LockSupport.parkNanos(GRACE_NS);
    }

    private void awaitWarmUp() {
        try {
            warmUp.join();
        } catch (CompletionException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "cannot create a store in " + directory + ": " + ex.getCause(),
                    ex.getCause());
        }
    }

    /** Creates the group's directory and returns a factory for its stores. */
    public StoreFactory ofGroup(int groupId) {
        Path home = directory.resolve(Integer.toString(groupId));
        try {
            DurableFile.makeDirectories(home);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE, ErrorCode.IO_FAILURE, "cannot create directory " + home + ": " + ex, ex);
        }
        return (collectionId, dimension, metric) -> {
            awaitWarmUp();
            Path path = home.resolve(Integer.toString(collectionId));
            VectorShape shape = new VectorShape(dimension, Shapes.metric(metric));
            return keepLinked(VectorCollection.open(
                    PointStoreConfig.of(path, shape, budgetBytes)
                            .on(nodeBudget.disk())
                            .helpedBy(pages),
                    index.forDimension(dimension)));
        };
    }

    private CollectionStore keepLinked(VectorCollection collection) {
        builder.add(collection);
        return new MappedStore(collection, nodeBudget, pacing);
    }

    /**
     * Returns the agents that index all stores. Each needs its own thread and must stop before the stores are closed.
     */
    public List<Agent> builders() {
        List<Agent> builders = new ArrayList<>(List.of(builder));
        for (int number = 2; number <= index.builders(); number++) {
            builders.add(builder.newHelper(number));
        }
        return builders;
    }

    /**
     * Opens a store without waiting for warm-up. Searches do not need it, and the first write waits for the store's
     * id map.
     */
    @Override
    public CollectionStore open(Path path, StoreSection section) {
        StoreManifest.Sizes sizes = section.manifest().sizes();
        PointStoreConfig usual = PointStoreConfig.of(path, section.shape(), budgetBytes);
        PointStoreConfig asMade = new PointStoreConfig(
                path,
                section.shape(),
                sizes.segmentRows(),
                sizes.extentBytes(),
                budgetBytes,
                usual.initialIdEntries(),
                nodeBudget.disk(),
                pages);
        if (!recovered && !running) {
            background.execute(CollectionStores::giveWay);
        }
        recovered = true;
        return keepLinked(VectorCollection.open(
                asMade,
                index.forDimension(section.shape().dimension()),
                section.manifest(),
                running ? laterIdMaps : background));
    }
}
