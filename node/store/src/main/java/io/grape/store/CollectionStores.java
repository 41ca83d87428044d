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
 * Makes the stores of collections, a directory for each collection in each group.
 *
 * <p>What the first searches can do without is done one thing after the other by one thread in the background: the id maps of
 * the stores that exist are opened or rebuilt; if there are none, one is made and removed, so that the first collection does not stall the
 * apply agent; then the kernels are warmed up. That takes seconds, so the id maps of stores that come later, by a snapshot or as a copy, have
 * a thread of their own: behind it, the apply agent would have to make them.
 *
 * <p>Thread: {@link #start} before the node runs, {@link #ofGroup} before, what it returns the apply agent's, {@link #open} any.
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
     * @param budgetBytes off-heap bytes of one collection in one group
     * @param nodeBudget  of all of them
     * @param index       their graphs
     * @param activity    of the node, which linking makes way for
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

    /** Its thread ends with its work. */
    private static ThreadPoolExecutor oneAfterTheOther(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Processors.unboundThreads(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Makes the place, before any store is opened. */
    public void start() {
        try {
            DurableFile.makeDirectories(directory);
            VectorsWarmup.removeLeftovers(directory);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "cannot make " + directory + ": " + ex,
                    ex);
        }
        nodeBudget.disk().look();
        VectorsWarmup.begin();
        builder.hold();
    }

    /**
     * Goes on in the background, once the stores of the checkpoint are open.
     *
     * @param last what is done when all else is
     */
    public void started(Runnable last) {
        running = true;
        background.execute(unlessClosing(warmUp));
        background.execute(
                unlessClosing(() -> new VectorsWarmup(directory).warmUpKernels(index.enabled(), () -> closing)));
        background.execute(builder::go);
        background.execute(unlessClosing(last));
    }

    /** Has the collections made ready for searches before any comes; returns what tells any thread whether they are. */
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

    /** Breaks warming up off, and waits for the rest: the stores and their directory are about to go. */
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
                        "work in the background of the stores goes on after {} s directory={}",
                        MOST_CLOSE_SECONDS,
                        directory);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether it was needed: a store that is open loads everything with its own id map. */
    private boolean warmUpStores() {
        if (recovered) {
            return false;
        }
        new VectorsWarmup(directory).run();
        return true;
    }

    /** A node that has data is asked for it at once: what is not needed for the first answers begins after them. */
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
                    "no store can be made in " + directory + ": " + ex.getCause(),
                    ex.getCause());
        }
    }

    /** Returns what makes the stores of one group. */
    public StoreFactory ofGroup(int groupId) {
        Path home = directory.resolve(Integer.toString(groupId));
        try {
            DurableFile.makeDirectories(home);
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE, ErrorCode.IO_FAILURE, "cannot make " + home + ": " + ex, ex);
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

    /** Returns what links the points of all stores; each runs on a thread of its own, and ends before the stores are closed. */
    public List<Agent> builders() {
        List<Agent> builders = new ArrayList<>(List.of(builder));
        for (int number = 2; number <= index.builders(); number++) {
            builders.add(builder.newHelper(number));
        }
        return builders;
    }

    /** Does not wait for the warm-up: searches need none of it, and the first write waits for its own id map. */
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
