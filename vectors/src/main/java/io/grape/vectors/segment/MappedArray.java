package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import io.grape.platform.TransientPages;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One of the two append-only arrays in {@link SegmentFiles}. Single writer; readers must hold a pin. */
final class MappedArray {
    static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    /** Allocation step of a short array. It is small because a node may have a thousand nearly empty stores. */
    private static final int INITIAL_STEP_BYTES = 1 << 16;

    private static final int STEP_BYTES = 1 << 19;

    /** Linux may ignore the rest of a larger request to read ahead. */
    static final int MAX_REQUEST_BYTES = 1 << 17;

    private final SegmentFiles files;
    private final int width;
    private final SegmentLayout layout;
    private final int array;
    private final Executor preallocationExecutor;
    private final AtomicLong count;
    private @Nullable PagePreallocator preallocator;
    private long allocatedBytes;

    /** Creates an array with {@code count} entries. Anything after them in the files is overwritten. */
    MappedArray(SegmentFiles files, int array, long count, Executor preallocationExecutor) {
        this.files = files;
        this.width = files.layout().width(array);
        this.layout = files.layout();
        this.array = array;
        this.preallocationExecutor = preallocationExecutor;
        this.count = new AtomicLong(count);
        this.allocatedBytes = count * width;
    }

    @HotPath
    int width() {
        return width;
    }

    @HotPath
    long countAcquire() {
        return count.getAcquire();
    }

    @HotPath
    void countRelease(long entries) {
        count.setRelease(entries);
    }

    /** Returns the address of an entry in {@code AddressSpace.ALL}. */
    @HotPath
    long address(long entry) {
        return files.origin(layout.fileOf(entry), array) + entry * width;
    }

    @HotPath
    private long offsetInFile(long entry) {
        return address(entry) - files.file(layout.fileOf(entry)).address();
    }

    /** Returns the number of entries from the given one to the end of its file. */
    @HotPath
    int contiguousEntries(long entry) {
        return (int) (layout.firstEntry(layout.fileOf(entry) + 1) - entry);
    }

    long nextFileBytes() {
        return layout.fileBytes(files.count());
    }

    @HotPath
    long newFileBytes(long additionalEntries) {
        return files.newFileBytes(countAcquire() + additionalEntries);
    }

    /**
     * Allocates files and disk blocks for a total number of entries.
     *
     * @param hugePages whether to allocate huge pages, which speed up searches but take milliseconds to clear
     * @throws VectorsException with {@code BUDGET_EXCEEDED} or {@code DISK_FULL}, with no visible change
     */
    @HotPath
    void allocate(long entries, boolean hugePages) {
        while (allocatedBytes < entries * width) {
            allocatePage(hugePages ? MappedFile.HUGE_PAGE_BYTES : STEP_BYTES);
        }
    }

    /** Records that disk blocks for a total number of entries were allocated before the files were opened. */
    void assumeAllocated(long entries) {
        allocatedBytes = entries * width;
    }

    private void allocatePage(int pageBytes) {
        int index = layout.fileOf(allocatedBytes / width);
        if (index == files.count()) {
            files.createNext();
        }
        MappedFile file = files.file(index);
        long offset = layout.offset(index, array);
        long from = offset + allocatedBytes - layout.firstEntry(index) * width;
        long limit = offset + (long) layout.capacity(index) * width;
        if (preallocator == null || from == offset) {
            if (preallocator != null) {
                preallocator.finish();
            }
            preallocator = new PagePreallocator(file, preallocationExecutor);
        }
        boolean isShort = allocatedBytes < STEP_BYTES;
        long to = preallocator.awaitOrCancel();
        if (to <= from) {
            to = Math.min(limit, file.endOfPage(from, isShort ? INITIAL_STEP_BYTES : pageBytes));
            file.zeroFill(from, to);
        }
        allocatedBytes += to - from;
        if (!isShort) {
            preallocator.request(to, Math.min(limit, file.endOfPage(to, pageBytes)));
        }
    }

    /**
     * Writes allocated entries of one file.
     *
     * @param isBulk whether a system call costs less than the page faults of writing through the mapping
     */
    @HotPath
    void write(long entry, ByteBuffer bytes, boolean isBulk) {
        MappedFile file = files.file(layout.fileOf(entry));
        if (isBulk && file.hasDescriptor() && (preallocator == null || !preallocator.isPending())) {
            file.write(bytes, offsetInFile(entry));
        } else {
            file.writeMapped(bytes, offsetInFile(entry));
        }
    }

    /** Reads all entries through the channel, which unlike the mapping reports a device error as an exception. */
    void requireReadable() {
        for (long entry = 0; entry < countAcquire(); entry += contiguousEntries(entry)) {
            long offset = offsetInFile(entry);
            files.file(layout.fileOf(entry))
                    .requireReadable(
                            offset, offset + Math.min(contiguousEntries(entry), countAcquire() - entry) * width);
        }
    }

    /** Starts reading the entries {@code [from, to)} into the page cache. */
    @HotPath
    void startReading(long from, long to) {
        for (long entry = from; entry < to; entry += contiguousEntries(entry)) {
            long bytes = Math.min(contiguousEntries(entry), to - entry) * width;
            for (long done = 0; done < bytes; done += MAX_REQUEST_BYTES) {
                NativeMemory.advise(
                        address(entry) + done,
                        Math.min(MAX_REQUEST_BYTES, bytes - done),
                        NativeMemory.Advice.WILL_NEED);
            }
        }
    }

    /** Loads the entries {@code [from, to)} for one use. */
    void load(long from, long to, TransientPages pages) {
        for (long entry = from; entry < to; entry += contiguousEntries(entry)) {
            MappedFile file = files.file(layout.fileOf(entry));
            long offset = offsetInFile(entry);
            pages.load(file.path(), file.memory(), offset, offset + (to - entry) * width);
        }
    }

    VectorsException checksumMismatch(long entry) {
        return new VectorsException(
                Reason.CORRUPT_FILE,
                "file " + files.file(layout.fileOf(entry)).path() + " is corrupt at offset " + offsetInFile(entry)
                        + ": checksum mismatch");
    }

    /** Waits for background preallocation. Call before closing the files. */
    void stopPreallocation() {
        if (preallocator != null) {
            preallocator.awaitOrCancel();
        }
    }
}
