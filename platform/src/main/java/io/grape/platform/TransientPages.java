package io.grape.platform;

import static io.grape.platform.NativeMemory.PAGE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Loads ranges of mapped files for one use, and on closing evicts the pages that were not cached before. A scan of more data
 * than memory then displaces nothing. Does nothing except on Linux. Not thread-safe.
 */
public final class TransientPages implements AutoCloseable {
    private static final int FADVISE_DONT_NEED = 4;

    /** Linux may ignore the rest of a larger read-ahead request. */
    private static final int MAX_RUN_BYTES = 1 << 17;

    private final List<Run> loaded = new ArrayList<>();

    private record Run(Path file, long address, long offset, long bytes) {}

    /**
     * Starts reading the pages of {@code [from, to)} that are not cached.
     *
     * @param mapping a shared mapping from the start of the file, which must outlive this object
     */
    public void load(Path file, MemorySegment mapping, long from, long to) {
        long end = Math.min(to, mapping.byteSize());
        if (!NativeMemory.IS_LINUX || from >= end) {
            return;
        }
        long start = from & -PAGE_BYTES;
        BitSet missing = missingPages(mapping.address() + start, end - start);
        for (int page = missing.nextSetBit(0); page >= 0; ) {
            int count = (int) Math.min(missing.nextClearBit(page) - page, MAX_RUN_BYTES / PAGE_BYTES);
            long offset = start + page * PAGE_BYTES;
            Run run = new Run(file, mapping.address() + offset, offset, count * PAGE_BYTES);
            NativeMemory.advise(run.address(), run.bytes(), NativeMemory.Advice.WILL_NEED);
            loaded.add(run);
            page = missing.nextSetBit(page + count);
        }
    }

    static BitSet missingPages(long address, long bytes) {
        BitSet missing = new BitSet();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment isCached = arena.allocate(Math.ceilDiv(bytes, PAGE_BYTES));
            if ((int) Libc.MINCORE.invokeExact(address, bytes, isCached.address()) == 0) {
                for (int page = 0; page < isCached.byteSize(); page++) {
                    missing.set(page, (isCached.get(JAVA_BYTE, page) & 1) == 0);
                }
            }
            return missing;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call mincore", e);
        }
    }

    /** Evicts the pages of a range that are neither dirty nor mapped. */
    static void evict(Path file, long offset, long bytes) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    (int) Libc.OPEN.invokeExact(arena.allocateFrom(file.toString()), Libc.READ_ONLY_CLOSE_ON_EXEC);
            if (descriptor >= 0) {
                Libc.FADVISE.invokeExact(descriptor, offset, bytes, FADVISE_DONT_NEED);
                Libc.CLOSE.invokeExact(descriptor);
            }
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call posix_fadvise", e);
        }
    }

    @Override
    public void close() {
        for (Run run : loaded) {
            NativeMemory.advise(run.address(), run.bytes(), NativeMemory.Advice.DONT_NEED);
            evict(run.file(), run.offset(), run.bytes());
        }
        loaded.clear();
    }
}
