package io.grape.vectors.collection;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;

/**
 * Agent that inserts rows in parallel with an {@link IndexBuilder} when a collection has a large backlog.
 *
 * <p>The builder remains responsible for opening, checkpointing and repairing graphs, and for logging warnings. With
 * workers, a graph's edges depend on thread timing, so replicas may return different approximate results.
 */
public final class IndexWorker implements Agent {
    /** Smaller backlogs are left to the builder. */
    private static final int MIN_BACKLOG_ROWS = 256;

    private static final int ROWS_PER_CYCLE = 1;

    private final Supplier<VectorCollection[]> collections;
    private final IndexingPolicy policy;
    private final int workerId;
    private final IdentityHashMap<VectorCollection, GraphIndexer> indexers = new IdentityHashMap<>();
    private VectorCollection[] lastCollections = {};

    /**
     * Creates a worker.
     *
     * @param collections supplies the builder's copy-on-write array of collections
     * @param policy the builder's indexing policy
     */
    IndexWorker(Supplier<VectorCollection[]> collections, IndexingPolicy policy, int workerId) {
        this.collections = collections;
        this.policy = policy;
        this.workerId = workerId;
    }

    @Override
    @SuppressWarnings({"ReferenceEquality", "ArrayEquals"}) // the array is copy-on-write
    public int doWork() {
        VectorCollection[] current = collections.get();
        if (current != lastCollections) {
            lastCollections = current;
            removeClosedCollections();
        }
        int workCount = 0;
        for (VectorCollection collection : current) {
            if (collection.backlogRows() >= MIN_BACKLOG_ROWS && collection.mayIndex(policy)) {
                workCount += indexRows(collection);
            }
        }
        return workCount;
    }

    private int indexRows(VectorCollection collection) {
        try {
            GraphIndexer indexer = indexers.get(collection);
            if (indexer == null) {
                indexer = collection.newWorker();
                indexers.put(collection, indexer);
            }
            return indexer.buildWork(ROWS_PER_CYCLE);
        } catch (VectorsException e) {
            if (e.reason() == Reason.CORRUPT_FILE) {
                collection.onCorruption(e);
                return 0;
            }
            // The builder hits the same error, and either logs it or removes the collection.
            if (e.reason() == Reason.BUDGET_EXCEEDED
                    || e.reason() == Reason.DISK_FULL
                    || e.reason() == Reason.STORE_CLOSED) {
                return 0;
            }
            throw e;
        }
    }

    private void removeClosedCollections() {
        for (Iterator<VectorCollection> iterator = indexers.keySet().iterator(); iterator.hasNext(); ) {
            VectorCollection collection = iterator.next();
            if (!Arrays.asList(lastCollections).contains(collection)) {
                GraphIndexer indexer = indexers.get(collection);
                if (indexer != null) {
                    indexer.close();
                }
                iterator.remove();
            }
        }
    }

    @Override
    public void onClose() {
        indexers.values().forEach(GraphIndexer::close);
        indexers.clear();
    }

    @Override
    public String roleName() {
        return "index-" + workerId;
    }
}
