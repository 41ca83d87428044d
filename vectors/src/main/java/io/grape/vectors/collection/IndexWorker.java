package io.grape.vectors.collection;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;

/**
 * Agent that inserts rows in parallel with an {@link IndexBuilder} when a collection has a large backlog.
 *
 * <p>The builder remains responsible for opening, checkpointing and remapping graphs, and for logging warnings. With
 * workers, a graph's edges depend on thread timing, so replicas may return different approximate results.
 */
public final class IndexWorker implements Agent {
    /** Smaller backlogs are left to the builder. */
    private static final int MIN_BACKLOG_ROWS = 256;

    /** Bounds the buffers that an idle worker keeps on a node with many graphs. */
    private static final int MAX_IDLE_INDEXERS = 16;

    private final Supplier<ColumnIndex[]> indexes;
    private final IndexingPolicy policy;
    private final int workerId;
    private final IdentityHashMap<ColumnIndex, GraphIndexer> indexers = new IdentityHashMap<>();
    private ColumnIndex[] lastIndexes = {};

    /**
     * Creates a worker.
     *
     * @param indexes supplies the builder's copy-on-write array of indexes
     * @param policy the builder's indexing policy
     */
    IndexWorker(Supplier<ColumnIndex[]> indexes, IndexingPolicy policy, int workerId) {
        this.indexes = indexes;
        this.policy = policy;
        this.workerId = workerId;
    }

    @Override
    @SuppressWarnings({"ReferenceEquality", "ArrayEquals"}) // the array is copy-on-write
    public int doWork() {
        ColumnIndex[] current = indexes.get();
        if (current != lastIndexes) {
            lastIndexes = current;
            removeClosedIndexes();
        }
        if (workerId % 2 == 0 && policy.isSearching()) {
            return 0;
        }
        int workCount = 0;
        for (ColumnIndex index : current) {
            if (index.hasGraph()
                    && index.backlogRows() >= MIN_BACKLOG_ROWS
                    && index.mayIndex(policy)
                    && !index.awaitsBatch(policy)) {
                workCount += indexRows(index);
            }
        }
        if (workCount == 0 && indexers.size() > MAX_IDLE_INDEXERS) {
            onClose();
        }
        return workCount;
    }

    private int indexRows(ColumnIndex index) {
        try {
            GraphIndexer indexer = indexers.get(index);
            if (indexer == null) {
                indexer = index.newWorker();
                indexers.put(index, indexer);
            }
            return indexer.buildWork(index.rowsPerTurn());
        } catch (VectorsException e) {
            if (e.reason() == Reason.CORRUPT_FILE) {
                index.onCorruption(e);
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

    private void removeClosedIndexes() {
        List<ColumnIndex> open = Arrays.asList(lastIndexes);
        indexers.forEach((index, indexer) -> {
            if (!open.contains(index)) {
                indexer.close();
            }
        });
        indexers.keySet().retainAll(open);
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
