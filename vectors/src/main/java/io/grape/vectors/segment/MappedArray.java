package io.grape.vectors.segment;

import io.grape.platform.HotPath;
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

    private final SegmentFiles files;
    private final int width;
    private final long offset;
    private final int shift;
    private final int mask;
    private final Executor preallocationExecutor;
    private final AtomicLong count;
    private @Nullable PagePreallocator preallocator;
    private long allocatedBytes;

    /** Creates an array with {@code count} entries. Anything after them in the files is overwritten. */
    MappedArray(SegmentFiles files, int array, long count, Executor preallocationExecutor) {
        this.files = files;
        this.width = files.layout().width(array);
        this.offset = files.layout().offset(array);
        this.mask = files.layout().capacity() - 1;
        this.shift = Integer.bitCount(mask);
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
        return files.address((int) (entry >>> shift)) + offsetInFile(entry);
    }

    @HotPath
    private long offsetInFile(long entry) {
        return offset + (entry & mask) * width;
    }

    /** Returns the number of entries from the given one to the end of its file. */
    @HotPath
    int contiguousEntries(long entry) {
        return mask + 1 - (int) (entry & mask);
    }

    long fileBytes() {
        return files.layout().fileBytes();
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
        long bytesPerFile = (long) width << shift;
        int index = (int) (allocatedBytes / bytesPerFile);
        if (index == files.count()) {
            files.createNext();
        }
        MappedFile file = files.file(index);
        long from = offset + allocatedBytes % bytesPerFile;
        long limit = offset + bytesPerFile;
        if (preallocator == null || from == offset) {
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
        MappedFile file = files.file((int) (entry >>> shift));
        if (isBulk && (preallocator == null || !preallocator.isPending())) {
            file.write(bytes, offsetInFile(entry));
        } else {
            file.writeMapped(bytes, offsetInFile(entry));
        }
    }

    /** Reads all entries through the channel, which unlike the mapping reports a device error as an exception. */
    void requireReadable() {
        for (long entry = 0; entry < countAcquire(); entry += mask + 1) {
            files.file((int) (entry >>> shift))
                    .requireReadable(offset, offset + Math.min(mask + 1, countAcquire() - entry) * width);
        }
    }

    VectorsException checksumMismatch(long entry) {
        return new VectorsException(
                Reason.CORRUPT_FILE,
                "file " + files.file((int) (entry >>> shift)).path() + " is corrupt at offset " + offsetInFile(entry)
                        + ": checksum mismatch");
    }

    /** Waits for background preallocation. Call before closing the files. */
    void stopPreallocation() {
        if (preallocator != null) {
            preallocator.awaitOrCancel();
        }
    }
}
