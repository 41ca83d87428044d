package io.grape.vectors.graph;

import static java.util.Objects.requireNonNull;

import java.lang.foreign.Arena;
import org.jspecify.annotations.Nullable;

/**
 * Fills the empty graph of a compacted store from the graph of the original, in bounded steps.
 *
 * <p>Edges are translated to the new row numbers, and {@link ListRepair} redirects those to deleted rows. Codes are
 * computed again around a new centroid, and entry points are sampled again, so both follow data that drifts.
 *
 * <p>The source keeps changing, so its lists are read at different times. As after a crash, a {@link ReachabilityCheck}
 * therefore finds the nodes that need reinsertion. The target has no indexed rows and no manifest until the last step,
 * so neither a search nor a restart can see a partial result.
 *
 * <p>Confined to one thread, which must hold a reader pin on both stores. Nothing may be inserted into the target until
 * this is closed.
 */
public final class GraphRemap implements AutoCloseable {
    /** If fewer than one in this many nodes remain, inserting them costs less than bypassing the others. */
    private static final int MAX_NODES_PER_SURVIVOR = 8;

    private static final int ROWS_PER_STEP = 256;

    private enum Phase {
        /** Waits for the rows, and helps the source to consolidate, which leaves few gaps to bridge. */
        PREPARE,
        ENCODE,
        LINK,
        CHECK,
        /** Replaces the anchors that were deleted, which needs the in-degrees of all lists. */
        ANCHOR,
        DONE
    }

    private final VectorGraph source;
    private final VectorGraph target;
    private final RowMapping mapping;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final GraphInserter sourceInserter;
    private final GraphInserter inserter;
    private final ListRepair repair;
    private final EntryPoints entries = new EntryPoints();
    private final Arena arena = Arena.ofShared();
    private final long startSequence;
    private @Nullable ReachabilityCheck check;
    private Phase phase = Phase.PREPARE;

    /** The target gets a node for each row below {@link #end} that is live at this sequence number. */
    private long sequence;

    private int end;
    private int survivors;
    private int nextSourceRow;

    /**
     * Creates a remap.
     *
     * @param inserter the calling thread's inserter for the target
     */
    public GraphRemap(VectorGraph source, VectorGraph target, RowMapping mapping, GraphInserter inserter) {
        this.source = source;
        this.target = target;
        this.mapping = mapping;
        this.nodes = target.nodes();
        this.rows = target.rows();
        this.inserter = inserter;
        this.sourceInserter = source.newInserter();
        this.startSequence = source.rows().sequence();
        this.repair = new ListRepair(source.nodes(), this::targetNode, new NodeDistances(nodes, rows));
    }

    /** Returns whether the target is filled, or is left empty because too little of the source remains. */
    public boolean isDone() {
        return phase == Phase.DONE;
    }

    /**
     * Runs up to {@code limit} steps, each of which costs about as much as an insertion, and returns their number.
     *
     * @throws io.grape.vectors.model.VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, after which
     *     this must be closed
     */
    public int doWork(int limit) {
        int steps = 0;
        for (; steps < limit && !isDone() && mapping.isSealed(); steps++) {
            switch (phase) {
                case PREPARE -> prepare();
                case CHECK -> checkReachability();
                default -> visitRows();
            }
            target.counters().add(GraphCounter.MAINTAINED_NODES, Consolidation.NODES_PER_STEP);
        }
        return steps;
    }

    private void prepare() {
        end = (int) Math.min(rows.rowCount(), mapping.rank(source.indexedAcquire()));
        if (target.claimed() > 0 || !isWorthwhile(end)) {
            phase = Phase.DONE;
            return;
        }
        Consolidation consolidation = source.consolidation();
        if (consolidation.sequence() <= startSequence && (sourceInserter.consolidate() || consolidation.isRunning())) {
            return;
        }
        sequence = rows.sequence();
        target.initTransform(QuantizationTransform.mean(rows, target.config(), end));
        phase = Phase.ENCODE;
    }

    private boolean isWorthwhile(int nodeCount) {
        return nodeCount >= target.config().trainingRows()
                && (long) nodeCount * MAX_NODES_PER_SURVIVOR >= source.nodeCount();
    }

    private int targetNode(int sourceNode) {
        int node = mapping.rank(sourceNode);
        return node < end && !mapping.isDropped(sourceNode) && rows.isLiveAt(node, sequence) ? node : -1;
    }

    private void visitRows() {
        int visited = 0;
        for (int i = 0; i < ROWS_PER_STEP && visited < Consolidation.NODES_PER_STEP; i++) {
            int sourceRow = nextSourceRow++;
            int row = mapping.rank(sourceRow);
            if (row == end) {
                finishVisit();
                return;
            }
            if (!mapping.isDropped(sourceRow)) {
                visited++;
                if (phase == Phase.ENCODE) {
                    encode(row);
                } else if (phase == Phase.ANCHOR) {
                    inserter.ensureAnchor(row);
                } else if (rows.isLiveAt(row, sequence)) {
                    link(sourceRow, row);
                }
            }
        }
    }

    private void finishVisit() {
        nextSourceRow = 0;
        if (phase == Phase.LINK) {
            phase = Phase.CHECK;
        } else if (phase == Phase.ANCHOR) {
            target.publishRemapped(end, sequence, entries, requireNonNull(check), source);
            target.counters().add(GraphCounter.REMAPPED_NODES, survivors);
            phase = Phase.DONE;
        } else if (isWorthwhile(survivors)) {
            check = new ReachabilityCheck(nodes, rows, entries, end, arena);
            phase = Phase.LINK;
        } else {
            phase = Phase.DONE;
        }
    }

    private void encode(int row) {
        synchronized (target) {
            nodes.allocate(row, rows.nextFileBytes());
        }
        rows.readAhead(row);
        inserter.reencode(row);
        if (rows.isLiveAt(row, sequence)) {
            entries.offer(row);
            survivors++;
        }
    }

    private void link(int sourceNode, int node) {
        repair.compute(sourceNode, node);
        int degree = 0;
        for (int slot = 0; slot < NodeLayout.MAX_DEGREE; slot++) {
            if (repair.after(slot) >= 0) {
                nodes.setEdgeRelease(node, degree++, repair.after(slot), repair.isEvictable(slot));
                nodes.addInEdgePlain(repair.after(slot));
            }
        }
        if (repair.needsReinsertion()) {
            requireNonNull(check).markDegraded(node);
        }
    }

    private void checkReachability() {
        if (requireNonNull(check).step(ROWS_PER_STEP)) {
            phase = Phase.ANCHOR;
        }
    }

    /** Discards the nodes of an unfinished remap, so that the target is built by insertion. Needs no pin. */
    @Override
    public void close() {
        synchronized (target) {
            if (target.claimed() == 0) {
                nodes.discardLists();
            }
        }
        sourceInserter.close();
        arena.close();
    }
}
