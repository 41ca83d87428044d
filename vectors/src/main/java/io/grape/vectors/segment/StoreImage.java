package io.grape.vectors.segment;

import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorParams;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of a store's files that can be read while the store accepts writes.
 *
 * <p>Rows and payloads are append-only, and deletions record their sequence number, so any earlier state can be
 * reconstructed from the current files. Later rows and payloads read as zeros, and later deletions are undone.
 * Replicas that applied the same operations produce identical bytes.
 *
 * <p>An image needs only the files, not the open store, and may be used from any one thread. The files must not be
 * deleted while it is in use.
 *
 * @param directory directory of the store
 * @param layout layout of its segments
 * @param manifest the state that the image represents
 */
public record StoreImage(Path directory, SegmentLayout layout, StoreManifest manifest) {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG_HANDLE = LONG.varHandle();
    /** Must be a constant: creating the layout per access is about 100 times slower. */
    private static final ValueLayout.OfLong UNALIGNED_LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final int SYNC_CHUNK_BYTES = 1 << 19;

    /** Returned by {@link #previousFileIndex} for a file that the earlier image does not have. */
    public static final int NEW_FILE = -1;

    /** Creates an image, deriving the segment layout from the vector parameters. */
    public static StoreImage of(Path directory, VectorParams params, StoreManifest manifest) {
        SegmentLayout layout = new SegmentLayout(
                params.metric().code(),
                params.dimension(),
                DistanceKernel.strideBytes(params.dimension()),
                manifest.sizes().segmentRows());
        return new StoreImage(directory, layout, manifest);
    }

    /** Returns the number of files. Segments are numbered first, then payload files. */
    public int fileCount() {
        return manifest.sizes().segments() + manifest.extentUsed().length;
    }

    /** Returns the name of a file within the directory. */
    public String fileName(int file) {
        int segments = manifest.sizes().segments();
        return file < segments ? RowTable.segmentName(file) : RowTable.extentName(file - segments);
    }

    /** Returns the length of a file. */
    public long fileBytes(int file) {
        return isSegment(file) ? layout.fileBytes() : manifest.sizes().extentBytes();
    }

    private boolean isSegment(int file) {
        return file < manifest.sizes().segments();
    }

    /**
     * Syncs the data appended since an earlier image in small chunks. Call before {@link #sync}, because one large
     * sync stalls other syncs on the device.
     *
     * @param previous manifest of the earlier image, or null if there is none
     * @param throttle called after each chunk with the number of this image's bytes that it contained
     * @throws VectorsException with {@code IO_FAILED}, which is fatal
     */
    public void syncIncrementally(@Nullable StoreManifest previous, IntConsumer throttle) {
        int segments = manifest.sizes().segments();
        long stride = layout.strideBytes();
        long[] usedBefore = previous == null ? new long[0] : previous.extentUsed();
        for (int file = 0; file < segments; file++) {
            long first = previous == null ? 0 : rowsInSegment(previous, file);
            long end = rowsInSegment(manifest, file);
            sync(
                    file,
                    layout.vectorOffset() + stride * first,
                    layout.vectorOffset() + stride * end,
                    SYNC_CHUNK_BYTES,
                    throttle);
        }
        for (int extent = 0; extent < manifest.extentUsed().length; extent++) {
            long from = extent < usedBefore.length ? usedBefore[extent] : 0;
            sync(segments + extent, from, manifest.extentUsed()[extent], SYNC_CHUNK_BYTES, throttle);
        }
        if (stride * (manifest.rows() - (previous == null ? 0 : previous.rows())) >= MappedFile.HUGE_PAGE_BYTES) {
            // More rows may have been appended meanwhile. The final sync would include them, so flush them in chunks
            // too.
            long end = layout.vectorOffset() + stride * rowsInSegment(manifest, segments - 1);
            sync(segments - 1, end, layout.fileBytes(), MappedFile.HUGE_PAGE_BYTES, _ -> throttle.accept(0));
        }
    }

    /** Returns the number of rows in a segment according to a manifest. */
    private long rowsInSegment(StoreManifest snapshot, int segment) {
        int capacity = layout.rowCapacity();
        return Math.clamp(snapshot.rows() - (long) segment * capacity, 0, capacity);
    }

    /** Returns the index that a file had in an earlier image of the same store, or {@link #NEW_FILE}. */
    public int previousFileIndex(StoreManifest previous, int file) {
        int segmentsBefore = previous.sizes().segments();
        if (isSegment(file)) {
            return file < segmentsBefore ? file : NEW_FILE;
        }
        int extent = file - manifest.sizes().segments();
        return extent < previous.extentUsed().length ? segmentsBefore + extent : NEW_FILE;
    }

    /**
     * Returns whether a byte range is certainly unchanged since an earlier image, judging from the manifests alone.
     *
     * @param previous manifest of an earlier image of the same store that contains the file
     * @return false if the range may have changed
     */
    public boolean isUnchangedSince(StoreManifest previous, int file, long offset, int length) {
        long end = offset + length;
        if (!isSegment(file)) {
            int extent = file - manifest.sizes().segments();
            return end <= previous.extentUsed()[extent] || offset >= manifest.extentUsed()[extent];
        }
        long[] starts = columnStarts();
        for (int column = 0; column + 1 < starts.length; column++) {
            long width = (starts[column + 1] - starts[column]) / layout.rowCapacity();
            long unchangedRows = starts[column] == layout.deletedAtOffset() ? 0 : rowsInSegment(previous, file);
            if (offset < starts[column] + width * rowsInSegment(manifest, file)
                    && end > starts[column] + width * unchangedRows) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether a byte range may be left sparse: it reads as zeros, and a store opened from this image writes
     * it before reading it. This holds for most of a small store.
     */
    public boolean isUnused(int file, long offset, int length) {
        // Kernels read a few rows past the end.
        return usedRanges(file, SegmentLayout.ROW_MULTIPLE).stream()
                .noneMatch(used -> used.from() < offset + length && offset < used.to());
    }

    private record Range(long from, long to) {}

    /**
     * Returns the ranges occupied by the header and by the payloads or columns, extending each column by the given
     * number of rows.
     */
    private List<Range> usedRanges(int file, int extraRows) {
        if (!isSegment(file)) {
            return List.of(
                    new Range(0, manifest.extentUsed()[file - manifest.sizes().segments()]));
        }
        long rows = rowsInSegment(manifest, file) + extraRows;
        long[] starts = columnStarts();
        List<Range> used = new ArrayList<>(List.of(new Range(0, starts[0])));
        for (int column = 0; column + 1 < starts.length; column++) {
            long width = (starts[column + 1] - starts[column]) / layout.rowCapacity();
            used.add(new Range(starts[column], starts[column] + width * rows));
        }
        return used;
    }

    private long[] columnStarts() {
        return new long[] {
            layout.idOffset(),
            layout.versionOffset(),
            layout.createdAtOffset(),
            layout.deletedAtOffset(),
            layout.payloadRefOffset(),
            layout.payloadBytesOffset(),
            layout.inverseNormOffset(),
            layout.vectorOffset(),
            layout.fileBytes()
        };
    }

    private void sync(int file, long from, long to, int chunkBytes, IntConsumer throttle) {
        if (from >= to) {
            return;
        }
        Path path = directory.resolve(fileName(file));
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                Arena arena = Arena.ofConfined()) {
            MemorySegment memory = channel.map(FileChannel.MapMode.READ_WRITE, from, to - from, arena);
            for (long position = 0; position < memory.byteSize(); position += chunkBytes) {
                int bytes = (int) Math.min(chunkBytes, memory.byteSize() - position);
                memory.asSlice(position, bytes).force();
                throttle.accept(bytes);
            }
        } catch (IOException | RuntimeException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot sync " + path, e);
        }
    }

    /**
     * Syncs all files and their directory. The store may continue to write concurrently.
     *
     * @throws VectorsException with {@code IO_FAILED}, which is fatal because the state on disk is then unknown
     */
    public void sync() {
        for (int file = 0; file < fileCount(); file++) {
            Path path = directory.resolve(fileName(file));
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                    Arena arena = Arena.ofConfined()) {
                channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size(), arena)
                        .force();
                channel.force(true);
            } catch (IOException | RuntimeException e) {
                throw new VectorsException(Reason.IO_FAILED, "cannot sync " + path, e);
            }
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot sync directory " + directory, e);
        }
    }

    /**
     * Opens a file for reading.
     *
     * @throws VectorsException with {@code CORRUPT_FILE} if it is missing or has the wrong length
     */
    @SuppressWarnings("MustBeClosedChecker") // owned by the returned OpenFile
    public OpenFile open(int file) {
        Path path = directory.resolve(fileName(file));
        if (!Files.isRegularFile(path)) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is missing");
        }
        try {
            FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
            Arena arena = Arena.ofShared();
            try {
                long actual = channel.size();
                if (actual != fileBytes(file)) {
                    throw new VectorsException(
                            Reason.CORRUPT_FILE,
                            "file " + path + " has " + actual + " bytes instead of " + fileBytes(file)
                                    + "; it is truncated or belongs to another store");
                }
                MemorySegment memory = channel.map(FileChannel.MapMode.READ_ONLY, 0, actual, arena);
                return new OpenFile(channel, arena, memory, file);
            } catch (IOException | RuntimeException e) {
                arena.close();
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw DiskReads.openFailure(path, e);
        }
    }

    /** An open file of the image. Not thread-safe. */
    public final class OpenFile implements AutoCloseable {
        private final FileChannel channel;
        private final Arena arena;
        private final MemorySegment memory;
        private final int file;

        private OpenFile(FileChannel channel, Arena arena, MemorySegment memory, int file) {
            this.channel = channel;
            this.arena = arena;
            this.memory = memory;
            this.file = file;
        }

        /**
         * Reads a range as of the image's snapshot. {@code offset} and {@code length} must be multiples of 8.
         *
         * @throws VectorsException with {@code CORRUPT_FILE}, naming the file and offset, if the read fails
         */
        public void read(long offset, int length, MemorySegment target) {
            if (((offset | length) & (Long.BYTES - 1)) != 0) {
                throw new IllegalArgumentException(
                        "offset " + offset + " and length " + length + " must be multiples of 8");
            }
            MemorySegment bytes = target.asSlice(0, length).fill((byte) 0);
            for (Range used : usedRanges(file, 0)) {
                long from = Math.max(used.from(), offset);
                long to = Math.min(used.to(), offset + length);
                if (from < to) {
                    // Read through the channel, which unlike the mapping reports a device error as an exception.
                    DiskReads.readFully(
                            channel,
                            directory.resolve(fileName(file)),
                            from,
                            bytes.asSlice(from - offset, to - from).asByteBuffer());
                }
            }
            if (isSegment(file)) {
                undoDeletions(layout.deletedAtOffset(), rowsInSegment(manifest, file), offset, length, target);
            }
        }

        /**
         * Clears deletions newer than the snapshot. Rereads each value atomically, because the bulk read may have
         * torn a concurrent update.
         */
        private void undoDeletions(long column, long rows, long offset, int length, MemorySegment target) {
            long from = Math.max(column, offset);
            long to = Math.min(column + Long.BYTES * rows, offset + length);
            for (long position = from; position < to; position += Long.BYTES) {
                long deletedAt = (long) LONG_HANDLE.getAcquire(memory, position);
                target.set(UNALIGNED_LONG, position - offset, deletedAt > manifest.sequence() ? 0 : deletedAt);
            }
        }

        @Override
        public void close() {
            arena.close();
            try {
                channel.close();
            } catch (IOException e) {
                throw new VectorsException(Reason.IO_FAILED, "cannot close " + directory.resolve(fileName(file)), e);
            }
        }
    }
}
