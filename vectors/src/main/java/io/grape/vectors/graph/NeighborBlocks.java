package io.grape.vectors.graph;

import static io.grape.platform.AddressSpace.ALL;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.NativeArray;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * For each node, the binary codes of its neighbors in {@link FastScan} blocks, so that a search reads them in one sequence instead
 * of from 32 places (SymphonyQG; Gou et al., SIGMOD 2025).
 *
 * <p>The blocks follow a copy of the neighbor list that they describe. A search ignores the slots that have changed since, so
 * inserters need not know of the blocks, and the builder refreshes them now and then.
 *
 * <p>They are several times as large as the graph. Only a graph that is searched often gets them, and only while all fit in their share of
 * {@link GraphMemory}. The builder thread calls {@link #doWork}, and any thread that holds a reader pin may read them.
 */
final class NeighborBlocks implements AutoCloseable {
    /** The entry points form this many more lists, which are numbered from -1 downwards. */
    static final int ENTRY_LISTS = EntryPoints.CAPACITY / NodeLayout.MAX_DEGREE;

    private static final int MAX_DEGREE = NodeLayout.MAX_DEGREE;

    /** Building starts after one search for this many nodes. */
    private static final int NODES_PER_SEARCH = 32;

    private static final int MIN_SEARCHES = 1 << 10;

    /** A refresh starts after one insertion or step of consolidation for this many nodes. */
    private static final int NODES_PER_CHANGE = 64;

    private static final int NEW_NODES_PER_STEP = 64;
    private static final int REFRESHED_NODES_PER_STEP = 512;

    /** Marks a slot of the copy whose code is being written. No list has this value. */
    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final GraphMemory budget;
    private final int blockBytes;
    private final int nodeBytes;
    private final NativeArray blocks;
    private final AtomicLong searches = new AtomicLong();
    private final int[] slots = new int[MAX_DEGREE];
    private final byte[] signs;
    private final boolean isPossible;
    private volatile int coveredNodes;
    private long reservedBytes;
    private long refreshedChanges;
    private int staleNodes;

    NeighborBlocks(VectorGraph graph, NodeFiles nodes, GraphMemory budget) {
        NodeLayout layout = nodes.layout();
        this.graph = graph;
        this.nodes = nodes;
        this.budget = budget;
        this.blockBytes = FastScan.blockBytes(layout.paddedDimension());
        this.nodeBytes = NodeLayout.NEIGHBOR_LIST_BYTES + MAX_DEGREE / FastScan.BLOCK_ROWS * blockBytes;
        this.blocks = nodes.newArray(nodeBytes);
        this.signs = new byte[FastScan.codeBytes(layout.paddedDimension())];
        this.isPossible = layout.hasBinaryCode() && SignBlocks.canEstimate(graph.rows(), layout);
    }

    /** Counts a search, and returns the number of leading nodes whose blocks it may use. */
    @HotPath
    int onSearch() {
        int covered = coveredNodes;
        if (covered == 0 && isPossible) {
            searches.incrementAndGet();
        }
        return covered;
    }

    @HotPath
    int coveredNodes() {
        return coveredNodes;
    }

    /** Loads the lists and blocks of some covered nodes, and returns a value that the caller must store. */
    @HotPath
    long prefetch(int[] group, int count, long[] scratch) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            long links = AddressSpace.bounded(nodes.linksAddress(group[i]));
            sum += ALL.get(NodeFiles.INT, links) + (long) ALL.get(NodeFiles.INT, links + NodeLayout.CACHE_LINE_BYTES);
            scratch[i] = copyAddress(group[i]);
        }
        return sum + AddressSpace.prefetch(scratch, count, 0, nodeBytes);
    }

    /**
     * Returns a bit for each slot of a covered node whose neighbor is almost certainly beyond the scorer's threshold.
     *
     * @param list the node's current slots
     * @param scratch has as many elements
     */
    @HotPath
    int ruleOut(int node, SignScorer scorer, int[] list, int[] scratch) {
        long copy = copyAddress(node);
        int ruledOut = 0;
        for (int slot = 0; slot < MAX_DEGREE; slot += FastScan.BLOCK_ROWS) {
            ruledOut |= scorer.ruleOut(blockAddress(copy, slot)) << slot;
        }
        NodeFiles.readSlots(copy, scratch);
        if (!Arrays.equals(list, scratch)) {
            for (int slot = 0; slot < MAX_DEGREE; slot++) {
                ruledOut &= NodeFiles.neighborOf(list[slot]) == NodeFiles.neighborOf(scratch[slot]) ? -1 : ~(1 << slot);
            }
        }
        return ruledOut;
    }

    /** Reads the current slots of a node, or of a list of entry points. */
    @HotPath
    void readList(int node, int[] list) {
        if (node >= 0) {
            NodeFiles.readSlots(nodes.linksAddress(node), list);
            return;
        }
        int first = ~node * MAX_DEGREE;
        int count = graph.entries().count() - first;
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            list[slot] = slot < count ? graph.entries().node(first + slot) + 1 : 0;
        }
    }

    @HotPath
    private long copyAddress(int node) {
        return blocks.address(node + ENTRY_LISTS);
    }

    @HotPath
    private long blockAddress(long copy, int slot) {
        return copy + NodeLayout.NEIGHBOR_LIST_BYTES + (long) (slot / FastScan.BLOCK_ROWS) * blockBytes;
    }

    /** Covers new nodes or refreshes old ones if either is due, and returns the work count. */
    int doWork() {
        int indexed = graph.indexedAcquire();
        boolean isWanted = coveredNodes > 0 || searches.get() >= Math.max(MIN_SEARCHES, indexed / NODES_PER_SEARCH);
        if (!isWanted || !graph.isVerified()) {
            return 0;
        }
        int covered = coveredNodes;
        if (covered < indexed) {
            return cover(covered, indexed);
        }
        long changes = indexed + graph.counters().get(GraphCounter.MAINTAINED_NODES) / Consolidation.NODES_PER_STEP;
        if (staleNodes == 0 && changes - refreshedChanges > covered / NODES_PER_CHANGE) {
            refreshedChanges = changes;
            staleNodes = covered + ENTRY_LISTS;
        }
        int count = Math.min(staleNodes, REFRESHED_NODES_PER_STEP);
        for (int i = 0; i < count; i++) {
            refresh(--staleNodes - ENTRY_LISTS);
        }
        return Integer.signum(count);
    }

    private int cover(int first, int indexed) {
        long neededBytes = (long) indexed * nodeBytes - reservedBytes;
        long grantedBytes = budget.reserveUpTo(neededBytes);
        reservedBytes += grantedBytes;
        if (grantedBytes < neededBytes) {
            giveUp(first);
            return 1;
        }
        int end = Math.min(indexed, first + NEW_NODES_PER_STEP);
        blocks.ensureCapacity(end + ENTRY_LISTS);
        for (int node = first == 0 ? -ENTRY_LISTS : first; node < end; node++) {
            refresh(node);
        }
        coveredNodes = end;
        return 1;
    }

    private void giveUp(int covered) {
        searches.set(0);
        staleNodes = 0;
        coveredNodes = 0;
        if (covered > 0) {
            // Only whole pages are discarded, so a list could outlive its codes. An empty list matches no slot.
            for (int node = -ENTRY_LISTS; node < covered; node++) {
                ALL.asSlice(copyAddress(node), NodeLayout.NEIGHBOR_LIST_BYTES).fill((byte) 0);
            }
            blocks.discardBelow(covered + ENTRY_LISTS);
        }
        close();
    }

    @HotPath
    private void refresh(int node) {
        long copy = copyAddress(node);
        readList(node, slots);
        for (int slot = 0; slot < MAX_DEGREE; slot++) {
            long address = copy + (long) slot * Integer.BYTES;
            int neighbor = NodeFiles.neighborOf(slots[slot]);
            // A list may be corrupt, and may already lead to a node that is still being inserted.
            boolean hasCode = neighbor >= 0 && neighbor < graph.claimed();
            if (hasCode && neighbor != NodeFiles.neighborOf(ALL.get(NodeFiles.INT, address))) {
                ALL.set(NodeFiles.INT, address, UNKNOWN);
                writeCode(neighbor, blockAddress(copy, slot), slot % FastScan.BLOCK_ROWS);
            }
            ALL.set(NodeFiles.INT, address, hasCode ? slots[slot] : 0);
        }
    }

    @HotPath
    private void writeCode(int neighbor, long block, int row) {
        NodeLayout layout = nodes.layout();
        long code = nodes.codeAddress(nodes.baseAddressesAcquire(), neighbor);
        MemorySegment.copy(ALL, ValueLayout.JAVA_BYTE, code, signs, 0, signs.length);
        float norm = ALL.get(NodeFiles.FLOAT, code + layout.normOffset());
        float f = ALL.get(NodeFiles.FLOAT, code + layout.binaryFactorOffset());
        Metric metric = graph.rows().metric();
        FastScan.writeRow(block, row, signs, SignBlocks.offset(norm, metric), SignBlocks.factor(norm, f, metric));
    }

    /** Returns the memory to the budget. The node files free it. */
    @Override
    public void close() {
        budget.release(reservedBytes);
        reservedBytes = 0;
    }
}
