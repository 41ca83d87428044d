package io.grape.vectors.collection;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.recall.AuditBudget;
import java.util.Arrays;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.Agent;

/**
 * Agent that inserts new rows into the graphs of all registered collections, which take turns in each duty cycle.
 * An {@link IndexingPolicy} decides when it yields. It also audits the recall of their searches.
 *
 * <p>{@link #add}, {@link #pause} and {@link #resume} may be called from any thread. Other methods run on the builder
 * thread unless noted.
 */
public final class IndexBuilder implements Agent {
    /** Maintenance steps per duty cycle when there is no backlog. Each costs about one insertion or less. */
    private static final int MAINTENANCE_STEPS_PER_CYCLE = 4;

    private final IndexingPolicy policy;
    private final AuditBudget auditBudget = AuditBudget.ofProcess();
    private int nextAudited;

    /**
     * Copy-on-write. An array is used because a list iterator would allocate on every duty cycle until C2 compiles
     * the loop.
     */
    @SuppressWarnings("VolatileArrayField")
    private volatile ColumnIndex[] indexes = {};

    private volatile boolean paused;
    private volatile boolean expectsSearches;
    private volatile boolean isReady;

    /**
     * Creates a builder.
     *
     * @param policy decides when indexing is deferred
     */
    public IndexBuilder(IndexingPolicy policy) {
        this.policy = policy;
    }

    /** Pauses indexing until {@link #resume} is called, for example to free CPU during startup. */
    public void pause() {
        paused = true;
    }

    /** Resumes indexing. */
    public void resume() {
        paused = false;
    }

    /** Enables quantization of large backlogs even before their first search. Thread-safe. */
    public void expectSearches() {
        expectsSearches = true;
    }

    /**
     * Returns whether every collection was {@linkplain GraphIndexer#isReadyForSearches ready for searches} in the
     * last duty cycle. Thread-safe.
     */
    public boolean isReadyForSearches() {
        return isReady;
    }

    /** Registers a collection, which is then indexed until it is closed. */
    public void add(VectorCollection collection) {
        collection.subscribe(this::addIndex);
    }

    private synchronized void addIndex(ColumnIndex index) {
        indexes = ArrayUtil.add(indexes, index);
    }

    private synchronized void remove(ColumnIndex index) {
        indexes = Arrays.stream(indexes).filter(other -> !other.equals(index)).toArray(ColumnIndex[]::new);
    }

    /**
     * Creates an agent for an additional indexing thread. It must be closed before this builder.
     *
     * @param workerId number of the thread, from 2; the builder is thread 1
     */
    public IndexWorker newWorker(int workerId) {
        return new IndexWorker(() -> indexes, policy, workerId);
    }

    @Override
    public int doWork() {
        if (paused) {
            return 0;
        }
        int workCount = 0;
        boolean allReady = true;
        for (ColumnIndex index : indexes) {
            try {
                workCount += processIndex(index);
                allReady = allReady && index.isReadyForSearches();
            } catch (VectorsException e) {
                removeIfUnusable(index, e);
            }
        }
        if (allReady != isReady) {
            isReady = allReady;
        }
        return workCount + auditNext(indexes);
    }

    /** Runs at most one audit. The indexes take turns, because the first would otherwise use up the budget. */
    private int auditNext(ColumnIndex[] current) {
        for (int i = 0; i < current.length; i++) {
            int position = (nextAudited + i) % current.length;
            try {
                if (current[position].audit(auditBudget) > 0) {
                    nextAudited = position + 1;
                    return 1;
                }
            } catch (VectorsException e) {
                removeIfUnusable(current[position], e);
            }
        }
        return 0;
    }

    private int processIndex(ColumnIndex index) {
        if (!index.mayIndex(policy)) {
            return index.checkpointIfRequested();
        }
        if (index.backlogRows() == 0) {
            return index.buildWork(MAINTENANCE_STEPS_PER_CYCLE);
        }
        if (index.awaitsBatch(policy)) {
            return index.quantizeBacklog();
        }
        if (expectsSearches) {
            index.expectSearches();
        }
        return index.buildWork(index.rowsPerTurn());
    }

    private void removeIfUnusable(ColumnIndex index, VectorsException e) {
        if (e.reason() == Reason.CORRUPT_FILE) {
            index.onCorruption(e);
        } else if (e.reason() != Reason.STORE_CLOSED) {
            throw e;
        }
        remove(index);
        index.closeIndexer();
    }

    /** Checkpoints every graph and releases the indexers. */
    @Override
    public void onClose() {
        for (ColumnIndex index : indexes) {
            try {
                index.checkpointIndex();
                index.closeIndexer();
            } catch (VectorsException e) {
                removeIfUnusable(index, e);
            }
        }
    }

    @Override
    public String roleName() {
        return "index";
    }
}
