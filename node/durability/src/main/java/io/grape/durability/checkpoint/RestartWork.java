package io.grape.durability.checkpoint;

import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.collection.VectorCollection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures the applying and indexing that a replica would repeat after a crash. Apply thread only. */
final class RestartWork {
    /** Limit on {@link StateMachine#appliedWork}, which takes several seconds to replay. */
    private static final double MAX_APPLIED_WORK = 2_000_000;

    /** Takes much longer to repeat, but the replica serves requests meanwhile, and syncing a graph is expensive. */
    private static final double MAX_INDEXED_ROWS = 250_000;

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final StateMachine machine;
    private final LoadTracker load = new LoadTracker();
    private long savedAppliedWork;
    private long unsavedRows;
    private long indexingProgress;
    private long polledAtNs;
    private boolean isLoadIndexed;
    private Catalog<Collection> saved = Catalog.empty();
    private boolean isLargeCollectionRedefined;

    RestartWork(StateMachine machine) {
        this.machine = machine;
    }

    /** Starts measuring from a state that has just been loaded. */
    void onLoaded(long nowNs) {
        measureIndexing(nowNs);
        load.reset();
        onCheckpoint();
    }

    /** A load continues across checkpoints, so that its last rows are saved however few they are. */
    void onCheckpoint() {
        savedAppliedWork = machine.appliedWork();
        unsavedRows = 0;
        isLoadIndexed = false;
        saved = machine.stores().collections();
        isLargeCollectionRedefined = false;
    }

    void poll(long nowNs) {
        if (nowNs - polledAtNs >= POLL_INTERVAL_NS) {
            measureIndexing(nowNs);
        }
    }

    private void measureIndexing(long nowNs) {
        long total = 0;
        long backlogRows = 0;
        List<Collection> collections = machine.stores().collections().live();
        for (int i = 0; i < collections.size(); i++) {
            VectorCollection vectors =
                    MappedStore.of(collections.get(i).store()).collection();
            total += vectors.indexingProgress();
            backlogRows += vectors.backlogRows();
            isLargeCollectionRedefined |= isLargeAndRedefined(collections.get(i));
        }
        // The total falls when a store is dropped or compacted, which causes a checkpoint anyway.
        long rows = Math.max(0, total - indexingProgress);
        indexingProgress = total;
        polledAtNs = nowNs;
        unsavedRows += rows;
        isLoadIndexed |= load.endsWith(rows, backlogRows);
    }

    /** A restart would load the saved schema first, and discard the indexes that were built for the present one. */
    private boolean isLargeAndRedefined(Collection collection) {
        Collection earlier = saved.byIdIncludingDropped(collection.id());
        return earlier != null
                && earlier.definition().revision() != collection.definition().revision()
                && collection.store().size() >= LoadTracker.LARGE_LOAD_ROWS;
    }

    /**
     * Returns the work since the last checkpoint as a fraction of its limit, or 1 once a large load is indexed or a large
     * collection has a new definition.
     */
    double progress() {
        double applied = (machine.appliedWork() - savedAppliedWork) / MAX_APPLIED_WORK;
        return isLoadIndexed || isLargeCollectionRedefined ? 1 : Math.max(applied, unsavedRows / MAX_INDEXED_ROWS);
    }
}
