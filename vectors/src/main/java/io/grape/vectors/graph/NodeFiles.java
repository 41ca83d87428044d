package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.DiskBudget;
import io.grape.vectors.segment.MappedFile;
import io.grape.vectors.segment.NativeArray;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the quantized codes and neighbor lists of all nodes in memory-mapped files, and tracks each
 * node's in-degree. The lists of a large graph's later files are held in a {@link ListBuffer} each, as far as memory allows.
 *
 * <p>Inserters modify a list under its lock in {@link NodeLocks}. Readers hold a pin and take no lock. In-degrees are
 * used only by inserters; they are kept in native memory and rebuilt on reopening.
 */
final class NodeFiles implements AutoCloseable {
    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);
    static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SLOT = INT.varHandle();
    private static final VarHandle COUNT = ValueLayout.JAVA_INT.varHandle();
    /** Slot flag for an edge that any new edge may replace. */
    private static final int EVICTABLE = Integer.MIN_VALUE;

    /** The lists of this many nodes are too few for their writeback to matter, so they stay in evictable pages. */
    static final int UNBUFFERED_NODES = 1 << 18;

    private static final int PREALLOCATION_NODES = 1024;
    private static final int COPY_BYTES = 1 << 16;

    private final Path directory;
    private final NodeLayout layout;
    private final long seed;
    private final DiskBudget budget;
    private final GraphMemory listMemory;
    private final int shift;
    private final int mask;
    private final int codeStride;
    private final Arena arena = Arena.ofShared();
    private final NativeArray inDegrees = new NativeArray(arena, Integer.BYTES);
    private final NativeArray diverseSlots = new NativeArray(arena, Integer.BYTES);
    private volatile MappedFile[] files = {};
    private volatile MemorySegment[] mappings = {};
    private volatile @Nullable ListBuffer[] buffers = {};
    private volatile long[] baseAddresses = {};

    private Runnable releasePreloaded = () -> {};
    private volatile int nodeLimit;
    private int allocatedNodes;
    private int allocatedCodes;
    /** Offset in the last file up to which space for codes is allocated. */
    private long codeLimitOffset;

    NodeFiles(Path directory, NodeLayout layout, long seed, DiskBudget budget, GraphMemory listMemory) {
        this.directory = directory;
        this.layout = layout;
        this.seed = seed;
        this.budget = budget;
        this.listMemory = listMemory;
        this.shift = Integer.numberOfTrailingZeros(layout.fileNodes(0));
        this.mask = layout.fileNodes(0) - 1;
        this.codeStride = layout.codeStride();
    }

    NodeLayout layout() {
        return layout;
    }

    /** Creates an array of derived data, which is freed with these files. */
    NativeArray newArray(int width) {
        return new NativeArray(arena, width);
    }

    /** Returns the file mappings. The array is copy-on-write. */
    @HotPath
    MemorySegment[] mappingsAcquire() {
        return mappings;
    }

    /**
     * Returns the addresses of the codes and of the neighbor lists for each range of as many nodes as the first file
     * has. The array is copy-on-write.
     */
    @HotPath
    long[] baseAddressesAcquire() {
        return baseAddresses;
    }

    /** Returns the address of a node's code in {@code AddressSpace.ALL}. */
    @HotPath
    long codeAddress(long[] addresses, int node) {
        return addresses[2 * (node >>> shift)] + (long) (node & mask) * codeStride;
    }

    /** Returns the address of a node's neighbor list in {@code AddressSpace.ALL}. */
    @HotPath
    long linksAddress(long[] addresses, int node) {
        return addresses[2 * (node >>> shift) + 1] + (long) (node & mask) * NodeLayout.NEIGHBOR_LIST_BYTES;
    }

    /** Like the other overload, with the latest addresses. */
    @HotPath
    long linksAddress(int node) {
        return linksAddress(baseAddresses, node);
    }

    /** Returns the index in {@link #mappingsAcquire} of the file that contains a node. */
    @HotPath
    int fileIndex(int node) {
        int fileShift = Integer.numberOfTrailingZeros(layout.fileNodes(node));
        return fileShift - shift + (node >>> fileShift);
    }

    @HotPath
    long codeOffset(int node) {
        return NodeLayout.HEADER_BYTES + (long) indexInFile(node) * codeStride;
    }

    @HotPath
    long linksOffset(int node) {
        return layout.linksOffset(node) + (long) indexInFile(node) * NodeLayout.NEIGHBOR_LIST_BYTES;
    }

    @HotPath
    private int indexInFile(int node) {
        return node & (layout.fileNodes(node) - 1);
    }

    /** Returns the first node of the next file, or {@code limit} if that is lower. */
    private int endOfFile(int node, long limit) {
        return (int)
                Math.min(Math.min(limit, Integer.MAX_VALUE), (long) node - indexInFile(node) + layout.fileNodes(node));
    }

    /** Returns the number of nodes that the existing files can hold. */
    private int capacity() {
        return (int) Math.min(Integer.MAX_VALUE, (long) (baseAddresses.length / 2) << shift);
    }

    /** Encodes a rotated, centered vector for a node whose code space is allocated. */
    @HotPath
    void writeCode(int node, float[] vector, float distanceOffset) {
        RaBitQEncoder.encode(vector, distanceOffset, mappings[fileIndex(node)], codeOffset(node), layout);
    }

    /** Returns whether a node with allocated code space has a complete code. That of a zero vector counts as none. */
    @HotPath
    boolean hasCodeAcquire(int node) {
        float factor = AddressSpace.ALL.get(FLOAT, codeAddress(baseAddresses, node) + layout.factorOffset());
        VarHandle.acquireFence();
        return factor > 0;
    }

    /** Returns the neighbor in a slot, or -1 if there is none. Lists have no checksum, so an invalid id counts as none. */
    @HotPath
    int neighbor(long links, int slot) {
        int neighbor = uncheckedNeighbor(links, slot);
        return neighbor < nodeLimit ? neighbor : -1;
    }

    /** Returns whether a row has edges. Skipped and removed rows have none. */
    @HotPath
    boolean hasNeighbors(int node) {
        long links = linksAddress(node);
        for (int slot = 0; slot < NodeLayout.MAX_DEGREE; slot++) {
            if (neighbor(links, slot) >= 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the id in a slot, which may be corrupt, or -1 if the slot is empty. */
    @HotPath
    private static int uncheckedNeighbor(long links, int slot) {
        return ((int) SLOT.getAcquire(AddressSpace.ALL, links + ((long) slot << 2)) & ~EVICTABLE) - 1;
    }

    /** Returns whether a slot holds an edge that any new edge may replace. */
    @HotPath
    static boolean isEvictable(long links, int slot) {
        return (int) SLOT.getOpaque(AddressSpace.ALL, links + ((long) slot << 2)) < 0;
    }

    /**
     * Copies a neighbor list in bulk, avoiding 32 bounds checks. Each value is the node id plus one, or 0 for an
     * empty slot. Slots are aligned and cannot tear, but a concurrent update may yield a mix of old and new slots.
     */
    @HotPath
    static void readNeighbors(long links, int[] dest) {
        readSlots(links, dest);
        for (int slot = 0; slot < NodeLayout.MAX_DEGREE; slot++) {
            dest[slot] &= ~EVICTABLE;
        }
    }

    /** Like {@link #readNeighbors}, but saves a pass by leaving each value to be decoded with {@link #neighborOf}. */
    @HotPath
    static void readSlots(long links, int[] dest) {
        MemorySegment.copy(AddressSpace.ALL, INT, links, dest, 0, NodeLayout.MAX_DEGREE);
    }

    /** Returns the id in the value of a slot, which may be corrupt, or -1 if the slot is empty. */
    @HotPath
    static int neighborOf(int value) {
        return (value & ~EVICTABLE) - 1;
    }

    /**
     * Sets a slot, or clears it if the neighbor is -1. Release ordering makes the neighbor's code visible to readers
     * of the slot. Requires the node's lock.
     */
    @HotPath
    void setNeighborRelease(int node, int slot, int neighbor) {
        setEdgeRelease(node, slot, neighbor, false);
    }

    /** Like {@link #setNeighborRelease}, for an edge that may be evictable. */
    @HotPath
    void setEdgeRelease(int node, int slot, int neighbor, boolean evictable) {
        long address = linksAddress(node) + ((long) slot << 2);
        SLOT.setRelease(AddressSpace.ALL, address, neighbor + 1 | (evictable ? EVICTABLE : 0));
        ListBuffer buffer = node < UNBUFFERED_NODES ? null : buffers[fileIndex(node)];
        if (buffer != null) {
            buffer.markChanged(address);
        }
    }

    /**
     * Returns a bit set of slots whose neighbors are known not to prune each other. It only saves work, and is empty
     * after reopening. Requires the node's lock.
     */
    @HotPath
    int diverseSlots(int node) {
        return (int) COUNT.get(AddressSpace.ALL, diverseSlots.address(node));
    }

    @HotPath
    void setDiverseSlots(int node, int slots) {
        COUNT.set(AddressSpace.ALL, diverseSlots.address(node), slots);
    }

    /** Reads every slot of a list as {@link #neighbor} would, but faster. Returns a bit set of the evictable slots. */
    @HotPath
    int readList(int node, int[] neighbors) {
        readSlots(linksAddress(node), neighbors);
        int limit = nodeLimit;
        int evictableSlots = 0;
        for (int slot = 0; slot < NodeLayout.MAX_DEGREE; slot++) {
            evictableSlots |= (neighbors[slot] >>> (Integer.SIZE - 1)) << slot;
            int neighbor = neighborOf(neighbors[slot]);
            neighbors[slot] = neighbor < limit ? neighbor : -1;
        }
        return evictableSlots;
    }

    /** Returns the neighbor in a node's first slot, whose edge back to the node is never evicted, or -1. */
    @HotPath
    int anchorOf(int node) {
        return neighbor(linksAddress(node), 0);
    }

    /** Returns the number of a node's neighbors whose ids are in a range, which includes both bounds. */
    @HotPath
    int countNeighbors(int node, int minId, int maxId) {
        long links = linksAddress(node);
        int count = 0;
        for (int slot = 0; slot < NodeLayout.MAX_DEGREE; slot++) {
            int neighbor = neighbor(links, slot);
            count += neighbor >= minId && neighbor <= maxId ? 1 : 0;
        }
        return count;
    }

    /** Returns the number of edges that point to a node. */
    @HotPath
    int inDegree(int node) {
        return (int) COUNT.getOpaque(AddressSpace.ALL, inDegrees.address(node));
    }

    @HotPath
    void addInEdge(int node) {
        COUNT.getAndAdd(AddressSpace.ALL, inDegrees.address(node), 1);
    }

    /** Non-atomic version of {@link #addInEdge} for single-threaded recovery. */
    void addInEdgePlain(int node) {
        long address = AddressSpace.bounded(inDegrees.address(node));
        AddressSpace.ALL.set(ValueLayout.JAVA_INT, address, AddressSpace.ALL.get(ValueLayout.JAVA_INT, address) + 1);
    }

    /** Decrements a node's in-degree unless it would reach zero. Returns whether it was decremented. */
    @HotPath
    boolean removeInEdgeUnlessLast(int node) {

        if ((int) COUNT.getAndAdd(AddressSpace.ALL, inDegrees.address(node), -1) > 1) {
            return true;
        }
        COUNT.getAndAdd(AddressSpace.ALL, inDegrees.address(node), 1);
        return false;
    }

    /** Decrements a node's in-degree unconditionally. */
    @HotPath
    void removeInEdge(int node) {
        COUNT.getAndAdd(AddressSpace.ALL, inDegrees.address(node), -1);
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
            long bytes = (long) (end - node) * NodeLayout.NEIGHBOR_LIST_BYTES;
            files[fileIndex(node)].zeroFillInPages(links, links + bytes);
            if (buffers[fileIndex(node)] != null) {
                AddressSpace.ALL.asSlice(linksAddress(node), bytes).fill((byte) 0);
            }
            markAllocated(end);
        }
        COUNT.set(AddressSpace.ALL, inDegrees.address(node), 0);
        nodeLimit = node + 1;
    }

    /** Makes {@link #allocate} start again at node 0 and clear each list. Requires the graph's lock. */
    void discardLists() {
        allocatedNodes = 0;
        nodeLimit = 0;
    }

    /**
     * Like {@link #allocate}, but for the code only. Zero-filling a neighbor list long before it is used would cause
     * needless writeback.
     */
    void allocateCode(int node, long nextRowBytes) {
        if (files.length == 0 && !budget.fits(layout.fileBytes(0) + nextRowBytes)) {
            throw new VectorsException(
                    Reason.BUDGET_EXCEEDED,
                    "disk budget exceeded: file " + path(0) + " needs " + layout.fileBytes(0) + " bytes in addition to "
                            + nextRowBytes + " bytes for new points; raise the budget");
        }
        while (node >= capacity()) {
            createFile();
        }
        if (node >= allocatedCodes) {
            int end = preallocationEnd(node);
            long codes = codeOffset(node) + (long) (end - node) * codeStride;
            if (codes > codeLimitOffset) {
                codeLimitOffset =
                        files[fileIndex(node)].zeroFillToHugePageEnd(codeLimitOffset, codes, layout.linksOffset(node));
            }
            allocatedCodes = end;
        }
    }

    private int preallocationEnd(int node) {
        return endOfFile(node, (long) node + PREALLOCATION_NODES);
    }

    private void markAllocated(int end) {
        inDegrees.ensureCapacity(end);
        diverseSlots.ensureCapacity(end);
        allocatedNodes = end;
    }

    private void createFile() {
        Path path = path(files.length);
        long bytes = layout.fileBytes(capacity());
        long linksOffset = linksOffset(capacity());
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
        while (capacity() < count) {
            MappedFile file = MappedFile.open(path(files.length), layout.fileBytes(capacity()));
            try {
                NodeFileHeader.validate(file.path(), file.memory(), layout, seed, files.length);
            } catch (RuntimeException e) {
                file.close();
                throw e;
            }
            budget.reserveUnchecked(file.bytes());
            add(file);
        }
        for (int node = 0; node < count; node = endOfFile(node, count)) {
            ListBuffer buffer = buffers[fileIndex(node)];
            if (buffer != null) {
                buffer.load(endOfFile(node, count) - node);
            }
        }
        markAllocated(count);
        nodeLimit = count;
        allocatedCodes = count;
        codeLimitOffset = codeOffset(count);
    }

    /**
     * Checks that the codes and neighbor lists of the nodes in {@code [from, to)} can be read from disk.
     *
     * @throws VectorsException with {@code CORRUPT_FILE}, naming the file and offset, if a read fails
     */
    void requireReadable(int from, int to) {
        forEachRange(from, to, (file, start, end, _) -> file.requireReadable(start, end));
    }

    /**
     * Reads the first {@code count} nodes into memory, so that searches do not fault them in one by one.
     *
     * @return the number of nodes that fit in the budget and were read
     */
    int preload(int count, GraphMemory memory) {
        long bytes = memory.reserveUpTo((long) count * layout.nodeBytes());
        releasePreloaded = () -> memory.release(bytes);
        int loaded = (int) (bytes / layout.nodeBytes());
        // These pages will be evicted repeatedly, so a fault must not read their neighbors too.
        forEachRange(
                loaded,
                count,
                (file, from, to, _) ->
                        NativeMemory.advise(file.address() + from, to - from, NativeMemory.Advice.RANDOM));
        forEachRange(0, loaded, (file, from, to, address) -> {
            if (from == NodeLayout.HEADER_BYTES && loaded == count) {
                // Only codes get huge pages, because a change to a neighbor list would write back the whole page.
                NativeMemory.advise(file.address(), to & -MappedFile.HUGE_PAGE_BYTES, NativeMemory.Advice.HUGE_PAGES);
            }
            if (!NativeMemory.advise(address, to - from, NativeMemory.Advice.POPULATE)) {
                file.requireReadable(from, to);
            }
        });
        return loaded;
    }

    /** Copies the first {@code count} nodes to files of the same names in another directory, while lists may change. */
    void copyTo(Path target, int count) {
        forEachRange(0, count, (file, from, to, address) -> {
            Path path = target.resolve(file.path().getFileName());
            budget.requireSpareSpace(path, to - from);
            try (RandomAccessFile copy = new RandomAccessFile(path.toFile(), "rw")) {
                copy.setLength(file.bytes());
                long start = from == NodeLayout.HEADER_BYTES ? 0 : from;
                copy.seek(start);
                // Copying ints keeps each slot intact.
                int[] ints = new int[COPY_BYTES / Integer.BYTES];
                ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES).order(INT.order());
                for (long offset = start; offset < to; offset += COPY_BYTES) {
                    int length = (int) Math.min(COPY_BYTES, to - offset);
                    MemorySegment.copy(AddressSpace.ALL, INT, address + offset - from, ints, 0, length / Integer.BYTES);
                    bytes.asIntBuffer().put(ints);
                    copy.write(bytes.array(), 0, length);
                }
            } catch (IOException e) {
                throw new VectorsException(Reason.IO_FAILED, "cannot write " + path, e);
            }
        });
    }

    private interface RangeAction {
        /** @param address where the range's current contents are, which is in the mapping or in a buffer */
        void accept(MappedFile file, long fromOffset, long toOffset, long address);
    }

    /** Visits the codes and then the neighbor lists of the nodes in {@code [from, to)}, file by file. */
    private void forEachRange(int from, int to, RangeAction action) {
        for (int node = from; node < to; node = endOfFile(node, to)) {
            long count = (long) endOfFile(node, to) - node;
            MappedFile file = files[fileIndex(node)];
            action.accept(
                    file, codeOffset(node), codeOffset(node) + count * codeStride, codeAddress(baseAddresses, node));
            long linksEnd = linksOffset(node) + count * NodeLayout.NEIGHBOR_LIST_BYTES;
            action.accept(file, linksOffset(node), linksEnd, linksAddress(node));
        }
    }

    private void add(MappedFile file) {
        file.releaseDescriptor();
        long linksOffset = linksOffset(capacity());
        ListBuffer buffer = capacity() < UNBUFFERED_NODES ? null : ListBuffer.create(file, linksOffset, listMemory);
        long firstList = buffer == null ? file.address() + linksOffset : buffer.address();
        @Nullable ListBuffer[] newBuffers = Arrays.copyOf(buffers, buffers.length + 1);
        newBuffers[buffers.length] = buffer;
        MemorySegment[] newMappings = Arrays.copyOf(mappings, mappings.length + 1);
        newMappings[mappings.length] = file.memory();
        long[] newAddresses =
                Arrays.copyOf(baseAddresses, baseAddresses.length + 2 * (layout.fileNodes(capacity()) >>> shift));
        for (int i = baseAddresses.length; i < newAddresses.length; i += 2) {
            int node = (i / 2) << shift;
            newAddresses[i] = file.address() + codeOffset(node);
            newAddresses[i + 1] = firstList + linksOffset(node) - linksOffset;
        }
        MappedFile[] grown = Arrays.copyOf(files, files.length + 1);
        grown[files.length] = file;
        mappings = newMappings;
        buffers = newBuffers;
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
        long bytes = 0;
        for (int node = capacity(); node < Math.min(count, Integer.MAX_VALUE); node = endOfFile(node, count)) {
            bytes += layout.fileBytes(node);
        }
        return bytes;
    }

    /** Releases the disk budget charged by {@link #open}. Call after closing. */
    void releaseBudget() {
        budget.release(Arrays.stream(files).mapToLong(MappedFile::bytes).sum());
    }

    /** Syncs all files, flushing the ranges used by the first {@code count} nodes in chunks. */
    void sync(int count) {
        for (int node = 0; node < count; node = endOfFile(node, count)) {
            ListBuffer buffer = buffers[fileIndex(node)];
            if (buffer != null) {
                buffer.writeBack(endOfFile(node, count) - node);
            }
            forEachRange(node, endOfFile(node, count), (file, from, to, _) -> file.syncInChunks(from, to));
        }
        for (MappedFile file : files) {
            file.sync();
        }
    }

    @Override
    public void close() {
        arena.close();
        releasePreloaded.run();
        Arrays.stream(buffers).filter(Objects::nonNull).forEach(ListBuffer::close);
        for (MappedFile file : files) {
            file.close();
        }
    }
}
