package io.grape.vectors;

import io.grape.vectors.graph.GraphSweep;
import io.grape.vectors.graph.Linker;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.segment.ReaderPins;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Links the rows of a store into its graph, in the order in which they were appended, and takes dead ones out.
 *
 * <p>{@link #buildWork} is called again and again by one thread, which may be any but the one that writes, because
 * linking a row takes a fraction of a millisecond. Searches cover what is linked by the graph and the rest by a scan, so
 * they are right whether the indexer keeps up or not. A row is linked as of the operation that appended it, and sweeps take
 * out what is dead as of operations whose numbers follow from the rows: so the graph does not depend on when the indexer gets its turns.
 * {@link #newHelper} gives further threads a part of the linking; then the edges depend on the order in which they get to it.
 */
public final class GraphIndexer implements AutoCloseable {
    /** Rows that are coded at most before some are linked: more than can arrive meanwhile. */
    private static final int CODED_ROWS = 1 << 10;

    /** Rows that a search may compare one by one and still count as fast; and links after which it counts as practised. */
    private static final int FEW_ROWS = 1 << 10;

    private final PointStore store;
    private final StoreGraph searched;
    private final VectorGraph graph;
    private final ReaderPins.Pin pin;
    private final Linker linker;
    private final @Nullable GraphSweep sweep;

    /** Opens a graph while its store cannot be closed, and makes what fills it. */
    static GraphIndexer open(PointStore store, Supplier<StoreGraph> opening) {
        ReaderPins.Pin pin = store.pins().newPin();
        try {
            store.enter(pin);
            try {
                return new GraphIndexer(store, opening.get(), true);
            } finally {
                pin.leave();
            }
        } finally {
            pin.close();
        }
    }

    private GraphIndexer(PointStore store, StoreGraph searched, boolean sweeps) {
        this.store = store;
        this.searched = searched;
        this.graph = searched.graph();
        this.pin = store.pins().newPin();
        this.linker = graph.newLinker();
        this.sweep = sweeps ? graph.newSweep(linker) : null;
    }

    /** An indexer for one more thread, which only links. Close it before this one. */
    public GraphIndexer newHelper() {
        return new GraphIndexer(store, searched, false);
    }

    /**
     * Quantizes unindexed rows if there are many, inserts up to {@code limit} rows into the graph, and visits up to
     * {@code limit} nodes if graph maintenance is due. The pages of a reopened graph are verified first.
     *
     * @return the number of rows and nodes processed; 0 if there was no work
     * @throws io.grape.vectors.model.VectorsException BUDGET_EXCEEDED, DISK_FULL: the graph stays as it is, and searches
     *     scan what it lacks; STORE_CLOSED
     */
    public int buildWork(int limit) {
        store.enter(pin);
        try {
            if (sweep != null) {
                searched.tail().work(graph.indexedAcquire(), CODED_ROWS);
            }
            int done = 0;
            while (done < limit) {
                if (linker.linkNext()) {
                    done++;
                } else if (sweep == null || !sweep.passMark()) {
                    break;
                }
            }
            return sweep == null ? done : done + sweep.work(limit);
        } finally {
            pin.leave();
        }
    }

    /**
     * Codes rows that wait where many do, and does nothing else of {@link #buildWork}. Not for a helper.
     *
     * @throws io.grape.vectors.model.VectorsException STORE_CLOSED
     */
    public void codeTail() {
        store.enter(pin);
        try {
            searched.tail().work(graph.indexedAcquire(), CODED_ROWS);
        } finally {
            pin.leave();
        }
    }

    /**
     * Makes the graph durable as it is now, for a node whose store is not checkpointed by {@link PointStore#checkpoint}. The
     * store may be opened at an earlier state later: rows that had died in between are compared one by one then, until they are linked
     * again or the log has been replayed to here and they are dead. The thread that builds.
     *
     * @throws io.grape.vectors.model.VectorsException IO_FAILED, STORE_CLOSED
     */
    public void checkpoint() {
        store.enter(pin);
        try {
            graph.checkpoint();
        } finally {
            pin.leave();
        }
    }

    /**
     * Rows that searches compare one by one: appended but not linked yet, or lost by a process that died. Any thread; not a
     * snapshot.
     */
    public long backlog() {
        return Math.max(0, store.rows().rowCount() - graph.indexedAcquire())
                + graph.lostAcquire().count();
    }

    /** Has a long tail coded although nobody has searched yet. Any thread. */
    public void expectSearches() {
        searched.tail().searched();
    }

    /**
     * Returns whether a search would be about as fast as later ones: the graph's pages were read, and it compares few
     * rows one by one. Many may still wait to be linked, if they have codes. The thread that builds; not for a helper.
     */
    public boolean isReadyForSearches() {
        if (sweep != null && sweep.isOpening()) {
            return false;
        }
        int linked = graph.indexedAcquire();
        int coded = linked < FEW_ROWS ? 0 : searched.tail().coveredEnd(linked) - linked;
        return backlog() - coded <= FEW_ROWS;
    }

    /** Returns whether a long tail was searched since this was asked last. The thread that builds. */
    public boolean takeTailSearched() {
        return searched.tail().takeScanned();
    }

    /** Whether the graph may differ from its last checkpoint. Any thread. */
    public boolean isChanged() {
        return graph.isChanged();
    }

    /** Rows that searches find through the graph, dead ones included. Any thread; not a snapshot. */
    public long indexed() {
        return graph.indexedAcquire();
    }

    /** Nodes of the graph. Any thread; not a snapshot. */
    public long nodes() {
        return graph.nodeCount();
    }

    /** Gives up the place among the readers; the graph stays and is searched. */
    @Override
    public void close() {
        pin.close();
        linker.close();
    }
}
