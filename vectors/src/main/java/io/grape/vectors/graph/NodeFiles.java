package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.NeighborCopyKernel;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.MappedFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Stores the quantized codes and neighbor lists of all nodes in fixed-size memory-mapped files, and tracks each
 * node's in-degree.
 *
 * <p>Inserters modify a list under its lock in {@link NodeLocks}. Readers hold a pin and take no lock. In-degrees are
 * used only by inserters; they are kept on the heap and rebuilt on reopening.
 */
final class NodeFiles implements AutoCloseable {
    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);
    static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SLOT = INT.varHandle();
    private static final VarHandle COUNT = MethodHandles.arrayElementVarHandle(int[].class);
    /** Slot flag for an edge that any new edge may replace. */
    private static final int EVICTABLE = Integer.MIN_VALUE;

    private static final int PREALLOCATION_NODES = 1024;

    /** In-degrees are allocated in pages, because an array per file would cost even the smallest graph a megabyte. */
    private static final int PAGE_BITS = 13;

    private static final int PAGE_MASK = (1 << PAGE_BITS) - 1;

    private final Path directory;
    private final NodeLayout layout;
    private final long seed;
    private final DiskBudget budget;
    private final int shift;
    private final int mask;
    private final int codeStride;
    private final long linksOffset;
    private volatile MappedFile[] files = {};
    private volatile MemorySegment[] mappings = {};
    private volatile long[] baseAddresses = {};
    private volatile int[][] inDegrees = {};
    private int allocatedNodes;
    private int allocatedCodes;
    /** Offset in the last file up to which space for codes is allocated. */
    private long codeLimitOffset;

    NodeFiles(Path directory, NodeLayout layout, long seed, DiskBudget budget) {
        this.directory = directory;
        this.layout = layout;
        this.seed = seed;
        this.budget = budget;
        this.shift = Integer.numberOfTrailingZeros(layout.nodesPerFile());
        this.mask = layout.nodesPerFile() - 1;
        this.codeStride = layout.codeStride();
        this.linksOffset = layout.linksOffset();
    }

    NodeLayout layout() {
        return layout;
    }

    /** Returns the file mappings. The array is copy-on-write. */
    @HotPath
    MemorySegment[] mappingsAcquire() {
        return mappings;
    }

    /** Returns the base addresses of the file mappings. The array is copy-on-write. */
    @HotPath
    long[] baseAddressesAcquire() {
        return baseAddresses;
    }

    /** Returns the address of a node's code in {@code AddressSpace.ALL}. */
    @HotPath
    long codeAddress(long[] addresses, int node) {
        return addresses[node >>> shift] + NodeLayout.HEADER_BYTES + (long) (node & mask) * codeStride;
    }

    /** Returns the address of a node's neighbor list in {@code AddressSpace.ALL}. */
    @HotPath
    long linksAddress(long[] addresses, int node) {
        return addresses[node >>> shift] + linksOffset + (long) (node & mask) * NodeLayout.NEIGHBOR_LIST_BYTES;
    }

    /** Returns the index in {@link #mappingsAcquire} of the file that contains a node. */
    @HotPath
    int fileIndex(int node) {
        return node >>> shift;
    }

    @HotPath
    long codeOffset(int node) {
        return NodeLayout.HEADER_BYTES + (long) (node & mask) * codeStride;
    }

    @HotPath
    long linksOffset(int node) {
        return linksOffset + (long) (node & mask) * NodeLayout.NEIGHBOR_LIST_BYTES;
    }

    /** Encodes a rotated, centered vector for a node whose code space is allocated. */
    @HotPath
    void writeCode(int node, float[] vector, float distanceOffset) {
        RaBitQEncoder.encode(vector, distanceOffset, mappings[fileIndex(node)], codeOffset(node), layout);
    }

    /** Returns the neighbor in a slot, or -1 if the slot is empty. */
    @HotPath
    static int neighbor(MemorySegment memory, long links, int slot) {
        return ((int) SLOT.getOpaque(memory, links + ((long) slot << 2)) & ~EVICTABLE) - 1;
    }

    /** Returns whether a slot holds an edge that any new edge may replace. */
    @HotPath
    static boolean isEvictable(MemorySegment memory, long links, int slot) {
        return (int) SLOT.getOpaque(memory, links + ((long) slot << 2)) < 0;
    }

    /**
     * Copies a neighbor list in bulk, avoiding 32 bounds checks. Each value is the node id plus one, or 0 for an
     * empty slot. Slots are aligned and cannot tear, but a concurrent update may yield a mix of old and new slots.
     */
    @HotPath
    static void readNeighbors(MemorySegment memory, long links, int[] dest) {
        if (Kernels.isSimdEnabled()) {
            NeighborCopyKernel.copy(memory, links, dest, NodeLayout.MAX_DEGREE);
        } else {
            MemorySegment.copy(memory, INT, links, dest, 0, NodeLayout.MAX_DEGREE);
            for (int slot = 0; slot < NodeLayout.MAX_DEGREE; slot++) {
                dest[slot] &= ~EVICTABLE;
            }
        }
    }

    /**
     * Sets a slot, or clears it if the neighbor is -1. Release ordering makes the neighbor's code visible to readers
     * of the slot. Requires the node's lock.
     */
    @HotPath
    static void setNeighborRelease(MemorySegment memory, long links, int slot, int neighbor) {
        SLOT.setRelease(memory, links + ((long) slot << 2), neighbor + 1);
    }

    /** Like {@link #setNeighborRelease}, but marks the edge as evictable. */
    @HotPath
    static void setEvictableRelease(MemorySegment memory, long links, int slot, int neighbor) {
        SLOT.setRelease(memory, links + ((long) slot << 2), neighbor + 1 | EVICTABLE);
    }

    /** Returns the number of edges that point to a node. */
    @HotPath
    int inDegree(int node) {
        return (int) COUNT.getOpaque(inDegrees[node >>> PAGE_BITS], node & PAGE_MASK);
    }

    @HotPath
    void addInEdge(int node) {
        COUNT.getAndAdd(inDegrees[node >>> PAGE_BITS], node & PAGE_MASK, 1);
    }

    /** Non-atomic version of {@link #addInEdge} for single-threaded recovery. */
    void addInEdgePlain(int node) {
        inDegrees[node >>> PAGE_BITS][node & PAGE_MASK]++;
    }

    /** Decrements a node's in-degree unless it would reach zero. Returns whether it was decremented. */
    @HotPath
    boolean removeInEdgeUnlessLast(int node) {
        int[] counts = inDegrees[node >>> PAGE_BITS];
        if ((int) COUNT.getAndAdd(counts, node & PAGE_MASK, -1) > 1) {
            return true;
        }
        COUNT.getAndAdd(counts, node & PAGE_MASK, 1);
        return false;
    }

    /** Decrements a node's in-degree unconditionally. */
    @HotPath
    void removeInEdge(int node) {
        COUNT.getAndAdd(inDegrees[node >>> PAGE_BITS], node & PAGE_MASK, -1);
    }

    /** Returns the number of nodes whose code space is allocated. Requires the graph's lock. */
    int allocatedCodes() {
        return allocatedCodes;
    }

    /**
     * Allocates space for a node's code and neighbor list. Must be called in node order, under the graph's lock.
     *
     * @param nextRowBytes budget that the first graph file must leave free for rows that were accepted before the
     *     graph existed
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, leaving the graph unchanged
     */
    void allocate(int node, long nextRowBytes) {
        allocateCode(node, nextRowBytes);
        if (node >= allocatedNodes) {
            int end = preallocationEnd(node);
            long links = linksOffset(node);
            files[fileIndex(node)].zeroFillInPages(links, links + (long) (end - node) * NodeLayout.NEIGHBOR_LIST_BYTES);
            markAllocated(end);
        }
    }

    /**
     * Like {@link #allocate}, but for the code only. Zero-filling a neighbor list long before it is used would cause
     * needless writeback.
     */
    void allocateCode(int node, long nextRowBytes) {
        if (files.length == 0 && !budget.fits(layout.fileBytes() + nextRowBytes)) {
            throw new VectorsException(
                    Reason.BUDGET_EXCEEDED,
                    "disk budget exceeded: file " + path(0) + " needs " + layout.fileBytes() + " bytes in addition to "
                            + nextRowBytes + " bytes for new points; raise the budget");
        }
        while (node >>> shift >= files.length) {
            createFile();
        }
        if (node >= allocatedCodes) {
            int end = preallocationEnd(node);
            long codes = codeOffset(node) + (long) (end - node) * codeStride;
            if (codes > codeLimitOffset) {
                codeLimitOffset = files[fileIndex(node)].zeroFillToHugePageEnd(codeLimitOffset, codes, linksOffset);
            }
            allocatedCodes = end;
        }
    }

    private int preallocationEnd(int node) {
        return (int) Math.min((long) (fileIndex(node) + 1) << shift, (long) node + PREALLOCATION_NODES);
    }

    private void markAllocated(int end) {
        int pages = Math.ceilDiv(end, 1 << PAGE_BITS);
        if (pages > inDegrees.length) {
            int[][] grown = Arrays.copyOf(inDegrees, pages);
            for (int page = inDegrees.length; page < pages; page++) {
                grown[page] = new int[1 << PAGE_BITS];
            }
            inDegrees = grown;
        }
        allocatedNodes = end;
    }

    private void createFile() {
        Path path = path(files.length);
        long bytes = layout.fileBytes();
        budget.reserveOptional(path, bytes);
        try {
            Files.deleteIfExists(path);
            MappedFile file = MappedFile.create(path, bytes);
            try {
                file.zeroFill(0, NodeLayout.HEADER_BYTES);
                // A SIMD load of the last code can extend into the first neighbor list, so allocate that too.
                file.zeroFill(linksOffset, linksOffset + NodeLayout.NEIGHBOR_LIST_BYTES);
                NodeFileHeader.write(file.memory(), layout, seed, files.length);
                add(file);
                codeLimitOffset = NodeLayout.HEADER_BYTES;
            } catch (RuntimeException e) {
                file.close();
                throw e;
            }
        } catch (IOException e) {
            budget.release(bytes);
            throw new VectorsException(Reason.IO_FAILED, "cannot replace " + path, e);
        } catch (RuntimeException e) {
            budget.release(bytes);
            throw e;
        }
    }

    /**
     * Maps the files that contain the first {@code count} nodes.
     *
     * @throws VectorsException with {@code CORRUPT_FILE}, {@code UNSUPPORTED_VERSION}, {@code SHAPE_MISMATCH} or
     *     {@code IO_FAILED}
     */
    void open(int count) {
        for (int first = 0; first < count; first += layout.nodesPerFile()) {
            MappedFile file = MappedFile.open(path(files.length), layout.fileBytes());
            try {
                NodeFileHeader.validate(file.path(), file.memory(), layout, seed, files.length);
            } catch (RuntimeException e) {
                file.close();
                throw e;
            }
            budget.reserveUnchecked(file.bytes());
            add(file);
        }
        markAllocated(count);
        allocatedCodes = count;
        codeLimitOffset = codeOffset(count);
    }

    /**
     * Checks that the codes and neighbor lists of the nodes in {@code [from, to)} can be read from disk.
     *
     * @throws VectorsException with {@code CORRUPT_FILE}, naming the file and offset, if a read fails
     */
    void requireReadable(int from, int to) {
        for (int node = from; node < to; ) {
            int end = (int) Math.min(to, ((long) (node >>> shift) + 1) << shift);
            MappedFile file = files[node >>> shift];
            long codes = codeOffset(node);
            long links = linksOffset(node);
            file.requireReadable(codes, codes + (long) (end - node) * codeStride);
            file.requireReadable(links, links + (long) (end - node) * NodeLayout.NEIGHBOR_LIST_BYTES);
            node = end;
        }
    }

    private void add(MappedFile file) {
        MemorySegment[] newMappings = Arrays.copyOf(mappings, mappings.length + 1);
        newMappings[mappings.length] = file.memory();
        long[] newAddresses = Arrays.copyOf(baseAddresses, baseAddresses.length + 1);
        newAddresses[baseAddresses.length] = file.address();
        MappedFile[] grown = Arrays.copyOf(files, files.length + 1);
        grown[files.length] = file;
        mappings = newMappings;
        baseAddresses = newAddresses;
        files = grown;
    }

    private Path path(int index) {
        return directory.resolve("graph-" + index);
    }

    /**
     * Returns the size of the additional files needed for {@code count} nodes. Returns 0 until the first file exists,
     * because points can be stored without a graph. Thread-safe.
     */
    long newFileBytes(long count) {
        if (files.length == 0) {
            return 0;
        }
        long needed = (count + layout.nodesPerFile() - 1) >>> shift;
        return Math.max(0, needed - files.length) * layout.fileBytes();
    }

    /** Releases the disk budget charged by {@link #open}. Call after closing. */
    void releaseBudget() {
        budget.release(files.length * layout.fileBytes());
    }

    /** Syncs all files, flushing the ranges used by the first {@code count} nodes in chunks. */
    void sync(int count) {
        long remaining = count;
        for (MappedFile file : files) {
            long nodes = Math.min(remaining, layout.nodesPerFile());
            remaining -= nodes;
            file.syncInChunks(0, NodeLayout.HEADER_BYTES + nodes * codeStride);
            file.syncInChunks(linksOffset, linksOffset + nodes * NodeLayout.NEIGHBOR_LIST_BYTES);
            file.sync();
        }
    }

    @Override
    public void close() {
        for (MappedFile file : files) {
            file.close();
        }
    }
}
