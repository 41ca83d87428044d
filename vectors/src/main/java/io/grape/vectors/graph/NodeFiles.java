package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.LinkLoads;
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
 * Codes and edges of all nodes, in mapped files of a fixed number of nodes, and the number of edges that lead to each.
 *
 * <p>Threads: linkers write, a node's list under its lock in {@link NodeLocks}; pinned readers read without one. The
 * in-degrees are the linkers' own, on the heap, and counted again after a reopening.
 */
final class NodeFiles implements AutoCloseable {
    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);
    static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SLOT = INT.varHandle();
    private static final VarHandle COUNT = MethodHandles.arrayElementVarHandle(int[].class);
    /** In a slot: the edge is spare. */
    private static final int SPARE = Integer.MIN_VALUE;

    private static final int WRITE_AHEAD_NODES = 1024;

    /** In-degrees come in pages, as nodes do: those of a whole file would be a megabyte for the smallest graph. */
    private static final int PAGE_BITS = 13;

    private static final int IN_PAGE = (1 << PAGE_BITS) - 1;

    private final Path directory;
    private final NodeLayout layout;
    private final long seed;
    private final DiskBudget budget;
    private final int shift;
    private final int mask;
    private final int codeStride;
    private final long linksOffset;
    private volatile MappedFile[] files = {};
    private volatile MemorySegment[] memories = {};
    private volatile long[] bases = {};
    private volatile int[][] inDegrees = {};
    private int prepared;
    private int withCodes;
    /** Up to where codes may be written in the last file. */
    private long preparedCodes;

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

    /** The mapped files; the array is never changed. */
    @HotPath
    MemorySegment[] memoriesAcquire() {
        return memories;
    }

    /** Addresses at which the mapped files begin; the array is never changed. */
    @HotPath
    long[] basesAcquire() {
        return bases;
    }

    /** Where a node's code is in {@code AddressSpace.ALL}. */
    @HotPath
    long codeAddress(long[] addresses, int node) {
        return addresses[node >>> shift] + NodeLayout.HEADER_BYTES + (long) (node & mask) * codeStride;
    }

    /** Where a node's edges are in {@code AddressSpace.ALL}. */
    @HotPath
    long linksAddress(long[] addresses, int node) {
        return addresses[node >>> shift] + linksOffset + (long) (node & mask) * NodeLayout.LINK_BYTES;
    }

    /** Which of {@link #memoriesAcquire} holds a node. */
    @HotPath
    int file(int node) {
        return node >>> shift;
    }

    @HotPath
    long codeOffset(int node) {
        return NodeLayout.HEADER_BYTES + (long) (node & mask) * codeStride;
    }

    @HotPath
    long linksOffset(int node) {
        return linksOffset + (long) (node & mask) * NodeLayout.LINK_BYTES;
    }

    /** Writes the code of a node that is prepared; the vector is in the space of the codes. */
    @HotPath
    void writeCode(int node, float[] vector) {
        NodeCode.write(vector, memories[file(node)], codeOffset(node), layout);
    }

    /** The neighbour in a slot, or -1. */
    @HotPath
    static int neighbour(MemorySegment memory, long links, int slot) {
        return ((int) SLOT.getOpaque(memory, links + ((long) slot << 2)) & ~SPARE) - 1;
    }

    /** Whether a slot holds an edge that may be given up for any other. */
    @HotPath
    static boolean isSpare(MemorySegment memory, long links, int slot) {
        return (int) SLOT.getOpaque(memory, links + ((long) slot << 2)) < 0;
    }

    /**
     * Copies all slots of a list: one more than the neighbour, 0 for none. Each is read whole, because they are
     * aligned, as a mixture of old and new ones; vectors spare the checks of 32 single reads.
     */
    @HotPath
    static void neighbours(MemorySegment memory, long links, int[] into) {
        if (Kernels.usesVectors()) {
            LinkLoads.copy(memory, links, into, NodeLayout.DEGREE);
        } else {
            MemorySegment.copy(memory, INT, links, into, 0, NodeLayout.DEGREE);
            for (int slot = 0; slot < NodeLayout.DEGREE; slot++) {
                into[slot] &= ~SPARE;
            }
        }
    }

    /** Sets a slot, -1 to empty it; whoever reads the neighbour also sees its code. Under the node's lock. */
    @HotPath
    static void neighbourRelease(MemorySegment memory, long links, int slot, int neighbour) {
        SLOT.setRelease(memory, links + ((long) slot << 2), neighbour + 1);
    }

    /** As {@link #neighbourRelease}, for an edge that may be given up for any other. */
    @HotPath
    static void spareRelease(MemorySegment memory, long links, int slot, int neighbour) {
        SLOT.setRelease(memory, links + ((long) slot << 2), neighbour + 1 | SPARE);
    }

    /** Edges that lead to a node. */
    @HotPath
    int inDegree(int node) {
        return (int) COUNT.getOpaque(inDegrees[node >>> PAGE_BITS], node & IN_PAGE);
    }

    @HotPath
    void addInEdge(int node) {
        COUNT.getAndAdd(inDegrees[node >>> PAGE_BITS], node & IN_PAGE, 1);
    }

    /** As {@link #addInEdge} while there is no other thread. */
    void countInEdge(int node) {
        inDegrees[node >>> PAGE_BITS][node & IN_PAGE]++;
    }

    /** Counts an edge off, unless it is the last one that leads to the node. */
    @HotPath
    boolean dropInEdge(int node) {
        int[] counts = inDegrees[node >>> PAGE_BITS];
        if ((int) COUNT.getAndAdd(counts, node & IN_PAGE, -1) > 1) {
            return true;
        }
        COUNT.getAndAdd(counts, node & IN_PAGE, 1);
        return false;
    }

    /** Counts an edge off, even the last one. */
    @HotPath
    void removeInEdge(int node) {
        COUNT.getAndAdd(inDegrees[node >>> PAGE_BITS], node & IN_PAGE, -1);
    }

    /** Codes of the nodes below it may be written. Under the graph's lock. */
    int withCodes() {
        return withCodes;
    }

    /**
     * Makes sure that a node may be written. Under the graph's lock, nodes in order.
     *
     * @param nextRowBytes what the files of the next rows take: the first file of a graph leaves it, because rows may have been admitted
     *     before there was a graph to count
     * @throws VectorsException BUDGET_EXCEEDED, DISK_FULL; nothing changed then
     */
    void prepare(int node, long nextRowBytes) {
        prepareCode(node, nextRowBytes);
        if (node >= prepared) {
            int end = endAhead(node);
            long links = linksOffset(node);
            files[file(node)].zeroFillInPages(links, links + (long) (end - node) * NodeLayout.LINK_BYTES);
            preparedUpTo(end);
        }
    }

    /** As {@link #prepare}, for the code alone: zeros for edges that come a minute later would be written to the disk for nothing. */
    void prepareCode(int node, long nextRowBytes) {
        if (files.length == 0 && !budget.fits(layout.fileBytes() + nextRowBytes)) {
            throw new VectorsException(
                    Reason.BUDGET_EXCEEDED,
                    "file " + path(0) + " needs " + layout.fileBytes() + " bytes, the next points " + nextRowBytes
                            + ", and the budget has not both: raise it");
        }
        while (node >>> shift >= files.length) {
            createFile();
        }
        if (node >= withCodes) {
            int end = endAhead(node);
            long codes = codeOffset(node) + (long) (end - node) * codeStride;
            if (codes > preparedCodes) {
                preparedCodes = files[file(node)].zeroFillAhead(preparedCodes, codes, linksOffset);
            }
            withCodes = end;
        }
    }

    private int endAhead(int node) {
        return (int) Math.min((long) (file(node) + 1) << shift, (long) node + WRITE_AHEAD_NODES);
    }

    private void preparedUpTo(int end) {
        int pages = Math.ceilDiv(end, 1 << PAGE_BITS);
        if (pages > inDegrees.length) {
            int[][] more = Arrays.copyOf(inDegrees, pages);
            for (int page = inDegrees.length; page < pages; page++) {
                more[page] = new int[1 << PAGE_BITS];
            }
            inDegrees = more;
        }
        prepared = end;
    }

    private void createFile() {
        Path path = path(files.length);
        long bytes = layout.fileBytes();
        budget.reserveSpare(path, bytes);
        try {
            Files.deleteIfExists(path);
            MappedFile file = MappedFile.create(path, bytes);
            try {
                file.zeroFill(0, NodeLayout.HEADER_BYTES);
                // A vector load at the last code may reach into the links, which must exist by then.
                file.zeroFill(linksOffset, linksOffset + NodeLayout.LINK_BYTES);
                NodeFileHeader.write(file.memory(), layout, seed, files.length);
                add(file);
                preparedCodes = NodeLayout.HEADER_BYTES;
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
     * Maps the files that hold nodes below {@code count}.
     *
     * @throws io.grape.vectors.model.VectorsException CORRUPT_FILE, UNSUPPORTED_VERSION, SHAPE_MISMATCH, IO_FAILED
     */
    void open(int count) {
        for (int first = 0; first < count; first += layout.nodesPerFile()) {
            MappedFile file = MappedFile.open(path(files.length), layout.fileBytes());
            try {
                NodeFileHeader.check(file.path(), file.memory(), layout, seed, files.length);
            } catch (RuntimeException e) {
                file.close();
                throw e;
            }
            budget.adopt(file.bytes());
            add(file);
        }
        preparedUpTo(count);
        withCodes = count;
        preparedCodes = codeOffset(count);
    }

    /**
     * Asks the disk for codes and edges of the nodes in {@code [from, to)}.
     *
     * @throws io.grape.vectors.model.VectorsException CORRUPT_FILE, naming file and offset, if it does not give them
     */
    void requireReadable(int from, int to) {
        for (int node = from; node < to; ) {
            int end = (int) Math.min(to, ((long) (node >>> shift) + 1) << shift);
            MappedFile file = files[node >>> shift];
            long codes = codeOffset(node);
            long links = linksOffset(node);
            file.requireReadable(codes, codes + (long) (end - node) * codeStride);
            file.requireReadable(links, links + (long) (end - node) * NodeLayout.LINK_BYTES);
            node = end;
        }
    }

    private void add(MappedFile file) {
        MemorySegment[] moreMemories = Arrays.copyOf(memories, memories.length + 1);
        moreMemories[memories.length] = file.memory();
        long[] moreBases = Arrays.copyOf(bases, bases.length + 1);
        moreBases[bases.length] = file.address();
        MappedFile[] more = Arrays.copyOf(files, files.length + 1);
        more[files.length] = file;
        memories = moreMemories;
        bases = moreBases;
        files = more;
    }

    private Path path(int index) {
        return directory.resolve("graph-" + index);
    }

    /**
     * Bytes of the files that {@code count} nodes would need beside those that exist. None before the first: points do without a graph
     * that has no room. Any thread.
     */
    long newFileBytes(long count) {
        if (files.length == 0) {
            return 0;
        }
        long needed = (count + layout.nodesPerFile() - 1) >>> shift;
        return Math.max(0, needed - files.length) * layout.fileBytes();
    }

    /** Gives back what {@link #open} counted, after a close. */
    void releaseAll() {
        budget.release(files.length * layout.fileBytes());
    }

    /** Forces all files, and what the first {@code count} nodes take of them in pieces. */
    void force(int count) {
        long left = count;
        for (MappedFile file : files) {
            long nodes = Math.min(left, layout.nodesPerFile());
            left -= nodes;
            file.forceInPieces(0, NodeLayout.HEADER_BYTES + nodes * codeStride);
            file.forceInPieces(linksOffset, linksOffset + nodes * NodeLayout.LINK_BYTES);
            file.force();
        }
    }

    @Override
    public void close() {
        for (MappedFile file : files) {
            file.close();
        }
    }
}
