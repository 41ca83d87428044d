package io.grape.vectors.segment;

import io.grape.platform.HotPath;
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
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A file of fixed length, mapped for reading and writing as a whole.
 *
 * <p>A store into a hole of a mapped file on a full disk kills the process, so whoever stores calls {@link #zeroFill}
 * first: it really writes the range and as a rule turns a full disk into an exception (docs/adr/0097). Threads: the creator writes and closes;
 * readers must be pinned while they look at {@link #memory()}.
 */
public final class MappedFile implements AutoCloseable {
    /**
     * What the machine maps as one page instead of 512, where the file system keeps it in one piece. Linux does so if it was written by
     * one call (ext4 from 6.16 on, XFS); a search's reads then need no look-up of a page each.
     */
    public static final int HUGE_PAGE_BYTES = 2 << 20;

    private static final int PAGE_BYTES = 4096;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(HUGE_PAGE_BYTES).asReadOnlyBuffer();

    private static final int READ_BYTES = 1 << 16;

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
    }

    /** Makes a new file whose contents are a hole; {@code bytes} must have been reserved from the budget. */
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
     * Opens a file that must have this length.
     *
     * @throws VectorsException CORRUPT_FILE when the file is missing or has another length, or the disk does not give its first page
     */
    public static MappedFile open(Path path, long bytes) {
        if (!Files.isRegularFile(path)) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is missing");
        }
        try {
            FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            try {
                requireLength(path, channel, bytes);
                DiskReads.require(channel, path, 0, Math.min(bytes, PAGE_BYTES), ByteBuffer.allocate(PAGE_BYTES));
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
            return map(path, channel, bytes);
        } catch (IOException e) {
            throw DiskReads.notOpened(path, e);
        }
    }

    private static void requireLength(Path path, FileChannel channel, long bytes) throws IOException {
        long actual = channel.size();
        if (actual != bytes) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "file " + path + " has " + actual + " bytes instead of " + bytes + ": truncated or foreign");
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

    /** Where the file lies. */
    public Path path() {
        return path;
    }

    /** The whole file. */
    public MemorySegment memory() {
        return memory;
    }

    /** Where the file begins in {@code AddressSpace.ALL}. */
    public long address() {
        return memory.address();
    }

    /** Length in bytes. */
    public long bytes() {
        return memory.byteSize();
    }

    /**
     * Writes zeros to {@code [from, to)}, so that later stores into the mapping find blocks that exist. For bytes that are stored
     * to once, in order: where the range holds a whole huge page, it becomes one.
     *
     * @throws VectorsException DISK_FULL
     */
    public void zeroFill(long from, long to) {
        zeroFill(zeros, from, to, HUGE_PAGE_BYTES);
    }

    /** As {@link #zeroFill}, for another thread than the writer's, which leaves the range alone meanwhile. */
    void zeroFillBeside(long from, long to) {
        zeroFill(ZEROS.duplicate(), from, to, HUGE_PAGE_BYTES);
    }

    /**
     * As {@link #zeroFill}, for bytes that change here and there for as long as the file lives: what was written by one call is
     * written to the disk again as a whole whenever a byte of it has changed.
     */
    public void zeroFillInPages(long from, long to) {
        zeroFill(zeros, from, to, PAGE_BYTES);
    }

    /** One call for each piece, which begins at a multiple of its length, a power of two. */
    private void zeroFill(ByteBuffer source, long from, long to, int pieceBytes) {
        try {
            for (long at = from; at < to; ) {
                long end = Math.min(to, (at & -pieceBytes) + pieceBytes);
                source.clear().limit((int) (end - at));
                at += channel.write(source, at);
            }
        } catch (IOException e) {
            throw notWritten(from, to, e);
        }
    }

    /** Returns where the page ends that holds a byte, or the file if that is sooner; the length of a page is a power of two. */
    long endOfPage(long offset, int pageBytes) {
        return Math.min(bytes(), (offset & -pageBytes) + pageBytes);
    }

    /**
     * Writes zeros as {@link #zeroFill} does, up to the end of a huge page.
     *
     * @param limit where what is filled ends at the latest
     * @return where the zeros end
     */
    public long zeroFillAhead(long from, long to, long limit) {
        long end = Math.min(limit, endOfPage(to - 1, HUGE_PAGE_BYTES));
        zeroFill(from, end);
        return end;
    }

    /**
     * Writes bytes from {@code from} on, which readers of the mapping then see.
     *
     * @throws VectorsException DISK_FULL
     */
    @HotPath
    public void write(ByteBuffer bytes, long from) {
        long to = from + bytes.remaining();
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes, to - bytes.remaining());
            }
        } catch (IOException e) {
            throw notWritten(from, to, e);
        }
    }

    /** As {@link #write}, into a range that was filled, through the mapping: that may cost page faults, and waits for nobody who writes to the file. */
    @HotPath
    void store(ByteBuffer bytes, long from) {
        int length = bytes.remaining();
        window.wrap(address() + Objects.checkFromIndexSize(from, length, bytes()), length);
        window.putBytes(0, bytes, length);
    }

    private VectorsException notWritten(long from, long to, IOException cause) {
        return new VectorsException(
                Reason.DISK_FULL, "cannot write bytes " + from + ".." + to + " of " + path + ": disk full?", cause);
    }

    /**
     * Asks the disk for {@code [from, to)}, before it is looked at through the mapping.
     *
     * @throws VectorsException CORRUPT_FILE, naming the offset, if it does not give it
     */
    public void requireReadable(long from, long to) {
        DiskReads.require(channel, path, from, to, ByteBuffer.allocateDirect(READ_BYTES));
    }

    /**
     * Sends {@code [from, to)} to the disk a huge page at a time, but for a last part of one, so that {@link #force} finds little left: while
     * much is forced at once, everybody else's forces wait. Any thread; a failure is as final.
     */
    public void forceInPieces(long from, long to) {
        try {
            for (long at = from & -HUGE_PAGE_BYTES; at + HUGE_PAGE_BYTES <= to; at += HUGE_PAGE_BYTES) {
                memory.asSlice(at, HUGE_PAGE_BYTES).force();
            }
        } catch (UncheckedIOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot force " + path, e);
        }
    }

    /** Forces everything written so far to the device. A failure is final: the caller stops. */
    public void force() {
        try {
            memory.force();
            channel.force(true);
        } catch (IOException | RuntimeException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot force " + path, e);
        }
    }

    /** Unmaps the file. No reader may be pinned. */
    @Override
    public void close() {
        arena.close();
        try {
            channel.close();
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot close " + path, e);
        }
    }
}
