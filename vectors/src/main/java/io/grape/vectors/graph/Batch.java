package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.CodeTiles;
import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Finds <em>hints</em> for a range of unindexed rows: earlier rows that are near them. An insertion that starts from those needs almost no
 * search. The method is that of PiPNN (arXiv 2602.21247): each row joins several parts, and several leaves within each, and all pairs in a
 * leaf are compared as a matrix product. The graph's nodes join too, so a batch merges into any graph.
 *
 * <p>A batch changes no neighbor list and has no durable state. Its rows are then inserted in order, like any others.
 *
 * <p>Thread-safe. Any number of inserters may run steps at the same time, each holding a reader pin.
 */
final class Batch implements AutoCloseable {
    /** Number of parts that a row of the batch joins. */
    static final int FANOUT = Partition.MAX_FANOUT;

    static final int HINTS_PER_LEAF = 4;
    static final int LEAVES = FANOUT * PartSearch.FANOUT;
    static final int HINTS = LEAVES * HINTS_PER_LEAF;

    private static final int MIN_DEPTH = 4;
    private static final int DEPTH_DIVISOR = 12;
    private static final long COMPILER_WAIT_NS = 1_000_000;
    private static final int ENCODED_ROWS_PER_STEP = 64;

    /**
     * Each of the three long phases counts as the maintenance of this many nodes per row. Throttled writes, and whatever else waits for
     * indexing, therefore see it advance.
     */
    private static final int PROGRESS_PER_ROW = 2;

    private enum Phase {
        ENCODE,
        /** Chooses the centroids of the parts. */
        TRAIN,
        /** Assigns all rows to parts. */
        ASSIGN,
        SEARCH,
        DONE;

        Phase next() {
            return switch (this) {
                case ENCODE -> TRAIN;
                case TRAIN -> ASSIGN;
                case ASSIGN -> SEARCH;
                case SEARCH, DONE -> DONE;
            };
        }
    }

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final DiskBudget budget;
    private final int first;
    private final int end;

    /** Only the rows that are live at this sequence number give or get hints. */
    private final long sequence;

    private final Arena arena = Arena.ofShared();
    private final Centroids centroids;
    private final Partition oldRows;
    private final Partition newRows;

    /** Holds node ids plus one, so that 0 is none. */
    private final MemorySegment hints;

    /** The rows, counted from the first, that need hints. Guarded by this until they are all encoded. */
    private final BitSet queries = new BitSet();

    /** The workers that no thread is using, of which those with an unfinished part come first. */
    private final ArrayDeque<Worker> workers = new ArrayDeque<>();

    private volatile Phase phase = Phase.ENCODE;
    private boolean hasFailed;
    private int nextTask;
    private int runningSteps;
    private long workerBytes;

    /** The buffers of one step. They belong to no thread, because a thread may pause for a long time. */
    private final class Worker {
        final EagerCodeWriter codes = new EagerCodeWriter(graph, rows);
        final PartSearch search = new PartSearch(Batch.this, nodes, arena);
        boolean hasCentroids;
        int task;
    }

    /** The caller reserves {@link #bytes}, and the batch charges the budget for its workers. */
    Batch(VectorGraph graph, DiskBudget budget, int first, int end) {
        this.graph = graph;
        this.nodes = graph.nodes();
        this.rows = graph.rows();
        this.budget = budget;
        this.first = first;
        this.end = end;
        this.sequence = rows.sequence();
        this.centroids = new Centroids(nodes.layout(), arena);
        this.oldRows = new Partition(first, targetFanout(first, end), arena);
        this.newRows = new Partition(end - first, FANOUT, arena);
        this.hints = arena.allocate(ValueLayout.JAVA_INT, (long) (end - first) * HINTS);
    }

    static long bytes(int first, int end) {
        return Partition.bytes(first, targetFanout(first, end))
                + Partition.bytes(end - first, FANOUT)
                + (long) (end - first) * HINTS * Integer.BYTES;
    }

    /** Returns the number of parts in which a row can be found. More give better hints, but every node of the graph pays for them. */
    private static int targetFanout(int first, int end) {
        int nodesPerRow = first / (end - first);
        if (nodesPerRow < 3) {
            return 4;
        }
        return nodesPerRow < 12 ? 2 : 1;
    }

    /** Returns whether inserting a row takes a search. Otherwise it is deleted, or takes the place of its predecessor. */
    static boolean needsSearch(RowVectors rows, int row, long sequence) {
        return rows.isLiveAt(row, sequence) && rows.predecessor(row) < 0;
    }

    /** Returns a random position in the {@code i}-th of {@code count} equal ranges below {@code size}, because the rows may be periodic. */
    static int sampled(int i, int count, int size) {
        int from = (int) ((long) i * size / count);
        int to = (int) ((i + 1L) * size / count);
        return from + Math.floorMod(EntryPoints.mix((long) size << Integer.SIZE | i), to - from);
    }

    int end() {
        return end;
    }

    /** Returns how many of the best hints an insertion should expand. Leaves of a fixed size miss more neighbors in a larger graph. */
    @HotPath
    int searchDepth() {
        return (int) Math.max(MIN_DEPTH, Math.cbrt(end) / DEPTH_DIVISOR);
    }

    /** Returns whether the rows may be inserted. After a failure, some or all of them have no hints. */
    @HotPath
    boolean isDone() {
        return phase == Phase.DONE;
    }

    /** Runs one step, and returns false if the next depends on another thread. */
    boolean step() {
        if (!CodeTiles.startProbe().isDone() && phase == Phase.TRAIN) {
            // Scalar products would achieve little, and take the CPU from the compiler.
            LockSupport.parkNanos(COMPILER_WAIT_NS);
            return true;
        }
        Worker worker = claim();
        if (worker == null) {
            return false;
        }
        boolean succeeded = false;
        try {
            succeeded = run(worker);
        } finally {
            complete(worker, succeeded);
        }
        return true;
    }

    private synchronized @Nullable Worker claim() {
        if (hasFailed || (!hasUnfinishedPart() && nextTask == taskCount())) {
            return null;
        }
        if (workers.isEmpty()) {
            workers.add(new Worker());
            budget.reserveUnchecked(PartSearch.bytes(nodes.layout(), end));
            workerBytes += PartSearch.bytes(nodes.layout(), end);
        }
        Worker worker = workers.removeFirst();
        if (worker.search.isIdle()) {
            worker.task = nextTask++;
        }
        runningSteps++;
        return worker;
    }

    private synchronized void complete(Worker worker, boolean succeeded) {
        if (worker.search.isIdle()) {
            workers.addLast(worker);
        } else {
            workers.addFirst(worker);
        }
        hasFailed |= !succeeded;
        if (--runningSteps == 0 && (hasFailed || (nextTask == taskCount() && !hasUnfinishedPart()))) {
            phase = hasFailed ? Phase.DONE : phase.next();
            nextTask = 0;
        }
    }

    private boolean hasUnfinishedPart() {
        return !workers.isEmpty() && !workers.getFirst().search.isIdle();
    }

    private int taskCount() {
        return switch (phase) {
            case ENCODE -> Math.ceilDiv(end - first, ENCODED_ROWS_PER_STEP);
            case TRAIN -> 1;
            case ASSIGN -> Partition.chunkCount(first) + Partition.chunkCount(end - first);
            case SEARCH -> centroids.count();
            case DONE -> 0;
        };
    }

    /** Returns false if the codes do not fit on the disk, or no row is left. The phase cannot change meanwhile. */
    private boolean run(Worker worker) {
        switch (phase) {
            case ENCODE -> {
                return encode(worker);
            }
            case TRAIN -> {
                return train(worker.search.tiles());
            }
            case ASSIGN -> assign(worker);
            default -> search(worker);
        }
        return true;
    }

    private boolean encode(Worker worker) {
        int from = first + worker.task * ENCODED_ROWS_PER_STEP;
        int to = Math.min(end, from + ENCODED_ROWS_PER_STEP);
        synchronized (this) {
            for (int row = from; row < to; row++) {
                queries.set(row - first, needsSearch(rows, row, sequence));
            }
        }
        addProgress(to - from);
        return worker.codes.write(from, to, sequence);
    }

    private boolean train(NodeTiles tiles) {
        // This many parts make the assignment to parts as dear as that to leaves, which minimizes their sum.
        double leafCount = (double) end * oldRows.fanout() * PartSearch.FANOUT / PartSearch.LEAF_TARGETS;
        double meanFanout = ((double) first * oldRows.fanout() + (double) (end - first) * FANOUT) / end;
        int parts = Math.clamp(Math.round(Math.sqrt(leafCount * meanFanout)), 1, Partition.MAX_GROUPS);
        int[] sample = new int[Math.min(end, parts * Centroids.SAMPLES)];
        int size = 0;
        for (int i = 0; i < sample.length; i++) {
            int row = sampled(i, sample.length, end);
            int limit = i + 1 < sample.length ? sampled(i + 1, sample.length, end) : end;
            while (row < limit && !rows.isLiveAt(row, sequence)) {
                row++;
            }
            sample[size] = row;
            size += row < limit ? 1 : 0;
        }
        centroids.train(tiles, sample, size);
        return size > 0;
    }

    private void assign(Worker worker) {
        NodeTiles tiles = worker.search.tiles();
        if (!worker.hasCentroids) {
            tiles.setTargets(centroids);
            worker.hasCentroids = true;
        }
        int oldChunks = Partition.chunkCount(first);
        if (worker.task < oldChunks) {
            tiles.assign(oldRows, worker.task, first, this::ifLive);
        } else {
            tiles.assign(newRows, worker.task - oldChunks, end - first, item -> ifLive(first + item));
        }
        addProgress((double) Partition.CHUNK_ITEMS * (end - first) / end);
    }

    private int ifLive(int row) {
        return rows.isLiveAt(row, sequence) ? row : -1;
    }

    private void search(Worker worker) {
        if (worker.search.isIdle()) {
            worker.search.begin(worker.task);
        } else {
            addProgress((double) worker.search.step() / LEAVES);
        }
    }

    private void addProgress(double rowCount) {
        graph.counters().add(GraphCounter.BATCH_WORK, (long) Math.ceil(PROGRESS_PER_ROW * rowCount));
    }

    /** Lists the members of a part, whose items are rows, and returns their number. It is 0 if none of them is in the batch. */
    int collect(int part, int[] members) {
        int oldCount = oldRows.collect(part, 0, first, PartSearch.MAX_MEMBERS, members, 0);
        int count = newRows.collect(part, first, end - first, PartSearch.MAX_MEMBERS, members, oldCount);
        return count > oldCount ? count : 0;
    }

    /** Returns whether later rows may find a member of a part there. */
    boolean isTarget(int member) {
        return Partition.rankOf(member) < oldRows.fanout();
    }

    @HotPath
    boolean needsHints(int row) {
        return row >= first && row < end && queries.get(row - first);
    }

    /** Sets one of the hints that a row gets from one of its leaves, or none if the node is -1. */
    void setHint(int row, int leaf, int rank, int node) {
        long index = (long) (row - first) * HINTS + (long) leaf * HINTS_PER_LEAF + rank;
        hints.setAtIndex(ValueLayout.JAVA_INT, index, node + 1);
    }

    /** Copies the {@link #HINTS} hints of a row, which may repeat or be -1. */
    @HotPath
    void copyHints(int row, int[] dest) {
        MemorySegment.copy(hints, ValueLayout.JAVA_INT, (long) (row - first) * HINTS * Integer.BYTES, dest, 0, HINTS);
        for (int i = 0; i < HINTS; i++) {
            dest[i]--;
        }
    }

    /** Frees the memory. No step or insertion of a row of the batch may be in progress. */
    @Override
    public synchronized void close() {
        budget.release(workerBytes);
        arena.close();
    }
}
