package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A fixed-length file that is memory-mapped in full for reading and writing.
 *
 * <p>Writing through the mapping to a sparse region crashes the process if the disk is full. Callers therefore first
 * allocate the range with {@link #zeroFill}, which on most file systems reports a full disk as an exception.
 *
 * <p>The owning thread writes and closes the file. Readers must hold a pin while accessing {@link #memory()}.
 */
public final class MappedFile implements AutoCloseable {
    /**
     * Size of a huge page. Linux maps an aligned range as one huge page if it was written in a single call (XFS, and
     * ext4 since 6.16), which reduces TLB misses during searches.
     */
    public static final int HUGE_PAGE_BYTES = 2 << 20;

    private static final int PAGE_BYTES = 4096;
    private static final ByteBuffer ZEROS =
            NativeMemory.allocateSparse(HUGE_PAGE_BYTES).asReadOnlyBuffer();

    private static final int READ_BYTES = 1 << 16;

    private static final AtomicInteger OPEN_FILES = new AtomicInteger();

    private final Path path;
    private final FileChannel channel;
    private final Arena arena;
    private final MemorySegment memory;
    private final ByteBuffer zeros = ZEROS.duplicate();
    private final UnsafeBuffer window = new UnsafeBuffer();

    private MappedFile(Path path, FileChannel channel, Arena arena, MemorySegment memory) {
        this.path = path;
        this.channel = channel;
        this.arena = arena;
        this.memory = memory;
        OPEN_FILES.incrementAndGet();
    }

    /** Returns the number of open instances in this process, each of which uses one memory mapping. Thread-safe. */
    @HotPath
    public static int openCount() {
        return OPEN_FILES.get();
    }

    /** Creates a sparse file. The caller must have reserved {@code bytes} from the disk budget. */
    public static MappedFile create(Path path, long bytes) {
        try {
            FileChannel channel = FileChannel.open(
                    path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
            return map(path, channel, bytes);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot create " + path, e);
        }
    }

    /**
     * Opens an existing file of the given length.
     *
     * @throws VectorsException with {@code CORRUPT_FILE} if the file is missing, has a different length, or its first
     *     page is unreadable
     */
    public static MappedFile open(Path path, long bytes) {
        if (!Files.isRegularFile(path)) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is missing");
        }
        try {
            FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            try {
                requireLength(path, channel.size(), bytes);
                DiskReads.requireReadable(
                        channel, path, 0, Math.min(bytes, PAGE_BYTES), ByteBuffer.allocate(PAGE_BYTES));
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
            return map(path, channel, bytes);
        } catch (IOException e) {
            throw DiskReads.openFailure(path, e);
        }
    }

    static void requireLength(Path path, long actual, long bytes) {
        if (actual != bytes) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "file " + path + " has " + actual + " bytes instead of " + bytes
                            + "; it is truncated or belongs to another store");
        }
    }

    @SuppressWarnings("MustBeClosedChecker") // owned by the file and closed with it
    private static MappedFile map(Path path, FileChannel channel, long bytes) throws IOException {
        Arena arena = Arena.ofShared();
        try {
            MemorySegment memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
            return new MappedFile(path, channel, arena, memory);
        } catch (IOException | RuntimeException e) {
            arena.close();
            channel.close();
            throw e;
        }
    }

    /**
     * Closes the file descriptor and keeps the mapping. {@link #write} is then unavailable, and other I/O opens the file
     * briefly. No I/O may be in progress. Idempotent.
     */
    public void releaseDescriptor() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot close " + path, e);
        }
    }

    @HotPath
    boolean hasDescriptor() {
        return channel.isOpen();
    }

    /** Returns a channel that the caller must close, or null if the file still has its own. */
    private @Nullable FileChannel reopenIfReleased() throws IOException {
        return hasDescriptor() ? null : FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Returns the path of the file. */
    public Path path() {
        return path;
    }

    /** Returns the mapping of the whole file. */
    public MemorySegment memory() {
        return memory;
    }

    /** Returns the address of the mapping within {@code AddressSpace.ALL}. */
    public long address() {
        return memory.address();
    }

    /** Returns the file length. */
    public long bytes() {
        return memory.byteSize();
    }

    /**
     * Allocates disk blocks for {@code [from, to)} by writing zeros, in huge pages where possible. Intended for
     * append-only data.
     *
     * @throws VectorsException with {@code DISK_FULL} if the write fails
     */
    public void zeroFill(long from, long to) {
        zeroFill(zeros, from, to, HUGE_PAGE_BYTES);
    }

    /**
     * Like {@link #zeroFill}, but callable from a background thread. The writer must not access the range meanwhile.
     */
    void zeroFillConcurrently(long from, long to) {
        zeroFill(ZEROS.duplicate(), from, to, HUGE_PAGE_BYTES);
    }

    /**
     * Like {@link #zeroFill}, but in 4 KiB pages. Intended for randomly updated data, because changing one byte of a
     * huge page writes back all of it.
     */
    public void zeroFillInPages(long from, long to) {
        zeroFill(zeros, from, to, PAGE_BYTES);
    }

    /** Issues one write per aligned chunk. The chunk size must be a power of two. */
    private void zeroFill(ByteBuffer source, long from, long to, int chunkBytes) {
        try (FileChannel reopened = reopenIfReleased()) {
            for (long position = from; position < to; ) {
                long end = Math.min(to, (position & -chunkBytes) + chunkBytes);
                source.clear().limit((int) (end - position));
                position += Objects.requireNonNullElse(reopened, channel).write(source, position);
            }
        } catch (IOException e) {
            throw writeFailure(from, to, e);
        }
    }

    /**
     * Returns the end of the page that contains {@code offset}, capped at the file length. The page size must be a
     * power of two.
     */
    long endOfPage(long offset, int pageBytes) {
        return Math.min(bytes(), (offset & -pageBytes) + pageBytes);
    }

    /**
     * Like {@link #zeroFill}, but extends the range to the next huge page boundary.
     *
     * @param limit maximum end offset
     * @return the end offset of the filled range
     */
    public long zeroFillToHugePageEnd(long from, long to, long limit) {
        long end = Math.min(limit, endOfPage(to - 1, HUGE_PAGE_BYTES));
        zeroFill(from, end);
        return end;
    }

    /**
     * Writes through the channel at offset {@code from}. The data becomes visible in the mapping.
     *
     * @throws VectorsException with {@code DISK_FULL} if the write fails
     */
    @HotPath
    public void write(ByteBuffer bytes, long from) {
        long to = from + bytes.remaining();
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes, to - bytes.remaining());
            }
        } catch (IOException e) {
            throw writeFailure(from, to, e);
        }
    }

    /** Like {@link #write}, but also after {@link #releaseDescriptor}. */
    public void writeSegment(long from, MemorySegment source) {
        try (FileChannel reopened = reopenIfReleased()) {
            for (ByteBuffer bytes = source.asByteBuffer(); bytes.hasRemaining(); ) {
                Objects.requireNonNullElse(reopened, channel).write(bytes, from + bytes.position());
            }
        } catch (IOException e) {
            throw writeFailure(from, from + source.byteSize(), e);
        }
    }

    /** Fills the target from an offset without using the mapping. Fails like {@link #requireReadable}. */
    public void read(long from, MemorySegment target) {
        try (FileChannel reopened = reopenIfReleased()) {
            DiskReads.readFully(Objects.requireNonNullElse(reopened, channel), path, from, target.asByteBuffer());
        } catch (IOException e) {
            throw DiskReads.openFailure(path, e);
        }
    }

    /**
     * Writes to an allocated range through the mapping. Unlike {@link #write}, this may incur page faults but does
     * not contend for the inode lock.
     */
    @HotPath
    void writeMapped(ByteBuffer bytes, long from) {
        int length = bytes.remaining();
        window.wrap(address() + Objects.checkFromIndexSize(from, length, bytes()), length);
        window.putBytes(0, bytes, length);
    }

    private VectorsException writeFailure(long from, long to, IOException cause) {
        return new VectorsException(
                Reason.DISK_FULL,
                "cannot write bytes " + from + ".." + to + " of " + path + "; the disk may be full",
                cause);
    }

    /**
     * Checks that {@code [from, to)} is readable, before it is accessed through the mapping.
     *
     * @throws VectorsException with {@code CORRUPT_FILE}, naming the offset, if a read fails
     */
    public void requireReadable(long from, long to) {
        try (FileChannel reopened = reopenIfReleased()) {
            DiskReads.requireReadable(
                    Objects.requireNonNullElse(reopened, channel), path, from, to, ByteBuffer.allocate(READ_BYTES));
        } catch (IOException e) {
            throw DiskReads.openFailure(path, e);
        }
    }

    /**
     * Syncs {@code [from, to)} one huge page at a time, skipping a trailing partial page. Call before {@link #sync},
     * because one large sync stalls other syncs on the device. Thread-safe. A failure is fatal.
     */
    public void syncInChunks(long from, long to) {
        try {
            for (long position = from & -HUGE_PAGE_BYTES;
                    position + HUGE_PAGE_BYTES <= to;
                    position += HUGE_PAGE_BYTES) {
                memory.asSlice(position, HUGE_PAGE_BYTES).force();
            }
        } catch (UncheckedIOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot sync " + path, e);
        }
    }

    /** Syncs all writes to the device. A failure is fatal and must not be retried. */
    public void sync() {
        try (FileChannel reopened = reopenIfReleased()) {
            memory.force();
            Objects.requireNonNullElse(reopened, channel).force(true);
        } catch (IOException | RuntimeException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot sync " + path, e);
        }
    }

    /** Unmaps and closes the file. No reader may hold a pin. */
    @Override
    public void close() {
        arena.close();
        OPEN_FILES.decrementAndGet();
        releaseDescriptor();
    }
}
