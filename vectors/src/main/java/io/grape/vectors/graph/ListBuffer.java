package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import io.grape.vectors.segment.MappedFile;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * Holds the neighbor lists of one node file in anonymous memory, and writes the changed ones when the graph is checkpointed.
 *
 * <p>Insertions change lists all over a graph. The kernel would write a mapping of them back about twice a minute, which costs more per
 * insertion the larger the graph is. After a crash, the file has older lists instead, as it may after a power failure.
 *
 * <p>Any thread may change lists, and one at a time may write them.
 */
final class ListBuffer implements AutoCloseable {
    private static final int PAGE_BYTES = 4096;

    private final MappedFile file;
    private final long fileOffset;
    private final GraphMemory memory;
    private final MemorySegment lists;

    /** For each page of the file from the one with the first list, 1 if it may differ from the buffer. */
    private final AtomicIntegerArray changedPages;

    private final long allocation;

    private ListBuffer(MappedFile file, long fileOffset, GraphMemory memory) {
        long bytes = file.bytes() - fileOffset;
        this.file = file;
        this.fileOffset = fileOffset;
        this.memory = memory;
        this.changedPages = new AtomicIntegerArray(pageOf(bytes) + 1);
        this.allocation = NativeMemory.allocateZeroed(bytes + NodeLayout.NEIGHBOR_LIST_BYTES);
        this.lists = AddressSpace.ALL.asSlice(BitUtil.align(allocation, NodeLayout.NEIGHBOR_LIST_BYTES), bytes);
        NativeMemory.advise(lists.address(), bytes, NativeMemory.Advice.HUGE_PAGES);
    }

    /** Returns empty lists in place of those from an offset to the end of a file, or null if they exceed the memory. */
    static @Nullable ListBuffer create(MappedFile file, long fileOffset, GraphMemory memory) {
        return memory.tryReserve(file.bytes() - fileOffset) ? new ListBuffer(file, fileOffset, memory) : null;
    }

    long address() {
        return lists.address();
    }

    /** Reads a number of leading lists from the file. */
    void load(int count) {
        file.read(fileOffset, lists.asSlice(0, (long) count * NodeLayout.NEIGHBOR_LIST_BYTES));
    }

    /** Call after changing the slot at an address. */
    @HotPath
    void markChanged(long slotAddress) {
        changedPages.setRelease(pageOf(slotAddress - lists.address()), 1);
    }

    /** Writes the changes to a number of leading lists, in whole pages so that the kernel need not read them first. Does not sync. */
    void writeBack(int count) {
        long end = (long) count * NodeLayout.NEIGHBOR_LIST_BYTES;
        int lastPage = pageOf(end - 1);
        for (int page = 0; page <= lastPage; page++) {
            int first = page;
            // The last page is always written and keeps its mark, because it may also hold later lists.
            while (page <= lastPage && (page == lastPage || changedPages.getAndSet(page, 0) != 0)) {
                page++;
            }
            if (page > first) {
                write(first, page, end);
            }
        }
    }

    private void write(int firstPage, int endPage, long limit) {
        long from = Math.max(0, startOf(firstPage));
        try {
            file.writeSegment(fileOffset + from, lists.asSlice(from, Math.min(limit, startOf(endPage)) - from));
        } catch (RuntimeException e) {
            for (int page = firstPage; page < endPage; page++) {
                changedPages.set(page, 1);
            }
            throw e;
        }
    }

    @HotPath
    private int pageOf(long offset) {
        return (int) ((fileOffset % PAGE_BYTES + offset) / PAGE_BYTES);
    }

    private long startOf(int page) {
        return (long) page * PAGE_BYTES - fileOffset % PAGE_BYTES;
    }

    @Override
    public void close() {
        NativeMemory.free(allocation);
        memory.release(lists.byteSize());
    }
}
