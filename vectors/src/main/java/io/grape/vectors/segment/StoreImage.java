package io.grape.vectors.segment;

import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorShape;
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
 * The files of a store as they were at a moment, read while the store goes on.
 *
 * <p>Rows and payloads are only ever appended, and the one field that changes later says when: so the bytes of any earlier
 * moment can be told from what the files hold now. Rows and payloads behind it read as zeros, deletions after it as not
 * made. Two replicas that applied the same operations read the same bytes. Needs the files only, not the store that writes
 * them.
 *
 * <p>Thread: any one. The files must not be deleted while an image is in use.
 *
 * @param directory of the store
 * @param layout of its segments
 * @param manifest the moment
 */
public record StoreImage(Path directory, SegmentLayout layout, StoreManifest manifest) {
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG_HANDLE = LONG.varHandle();
    /** A constant: a layout that is made for each access makes each access a hundred times as long. */
    private static final ValueLayout.OfLong UNALIGNED_LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final int PIECE_BYTES = 1 << 19;

    /** A file that was not there at an earlier moment. */
    public static final int NEW_FILE = -1;

    /** The image of a store of a shape. */
    public static StoreImage of(Path directory, VectorShape shape, StoreManifest manifest) {
        SegmentLayout layout = new SegmentLayout(
                shape.metric().code(),
                shape.dimension(),
                DistanceKernel.strideBytes(shape.dimension()),
                manifest.sizes().segmentRows());
        return new StoreImage(directory, layout, manifest);
    }

    /** Number of files: segments, then payload files. */
    public int fileCount() {
        return manifest.sizes().segments() + manifest.extentUsed().length;
    }

    /** Name of a file within the directory. */
    public String fileName(int file) {
        int segments = manifest.sizes().segments();
        return file < segments ? RowTable.segmentName(file) : RowTable.extentName(file - segments);
    }

    /** Length of a file. */
    public long fileBytes(int file) {
        return isSegment(file) ? layout.fileBytes() : manifest.sizes().extentBytes();
    }

    private boolean isSegment(int file) {
        return file < manifest.sizes().segments();
    }

    /**
     * Sends to disk what was appended since an earlier moment, piece by piece, so that {@link #force} finds little left to do: while
     * much is forced at once, everybody else's forces wait.
     *
     * @param before the earlier moment; null if there is none
     * @param pause  told after each piece how many bytes of this moment it had
     * @throws VectorsException IO_FAILED, as {@link #force}
     */
    public void writeAhead(@Nullable StoreManifest before, IntConsumer pause) {
        int segments = manifest.sizes().segments();
        long stride = layout.strideBytes();
        long[] usedBefore = before == null ? new long[0] : before.extentUsed();
        for (int file = 0; file < segments; file++) {
            long first = before == null ? 0 : rowsOf(before, file);
            long end = rowsOf(manifest, file);
            force(
                    file,
                    layout.vectorOffset() + stride * first,
                    layout.vectorOffset() + stride * end,
                    PIECE_BYTES,
                    pause);
        }
        for (int extent = 0; extent < manifest.extentUsed().length; extent++) {
            long from = extent < usedBefore.length ? usedBefore[extent] : 0;
            force(segments + extent, from, manifest.extentUsed()[extent], PIECE_BYTES, pause);
        }
        if (stride * (manifest.rows() - (before == null ? 0 : before.rows())) >= MappedFile.HUGE_PAGE_BYTES) {
            // That took its time, and the store has gone on: a force of the file takes the rows behind this moment too.
            long end = layout.vectorOffset() + stride * rowsOf(manifest, segments - 1);
            force(segments - 1, end, layout.fileBytes(), MappedFile.HUGE_PAGE_BYTES, _ -> pause.accept(0));
        }
    }

    /** Rows of a segment at a moment. */
    private long rowsOf(StoreManifest moment, int segment) {
        int capacity = layout.rowCapacity();
        return Math.clamp(moment.rows() - (long) segment * capacity, 0, capacity);
    }

    /** Returns the number that a file of this image had at an earlier moment of the same store, or {@link #NEW_FILE}. */
    public int fileAt(StoreManifest before, int file) {
        int segmentsBefore = before.sizes().segments();
        if (isSegment(file)) {
            return file < segmentsBefore ? file : NEW_FILE;
        }
        int extent = file - manifest.sizes().segments();
        return extent < before.extentUsed().length ? segmentsBefore + extent : NEW_FILE;
    }

    /**
     * Tells without reading whether bytes must be as they were at an earlier moment, since rows and payloads are only appended and only
     * one column changes later.
     *
     * @param before an earlier moment of the same store, at which the file was there
     * @return false if they may differ
     */
    public boolean isAsBefore(StoreManifest before, int file, long offset, int length) {
        long end = offset + length;
        if (!isSegment(file)) {
            int extent = file - manifest.sizes().segments();
            return end <= before.extentUsed()[extent] || offset >= manifest.extentUsed()[extent];
        }
        long[] starts = columnStarts();
        for (int column = 0; column + 1 < starts.length; column++) {
            long width = (starts[column + 1] - starts[column]) / layout.rowCapacity();
            long kept = starts[column] == layout.deletedAtOffset() ? 0 : rowsOf(before, file);
            if (offset < starts[column] + width * rowsOf(manifest, file) && end > starts[column] + width * kept) {
                return false;
            }
        }
        return true;
    }

    /**
     * Tells whether bytes may be a hole: they read as zeros, and a store that is opened at this moment writes them before it looks at them. Most of a
     * small store is.
     */
    public boolean isUnused(int file, long offset, int length) {
        // A kernel reads a few rows beyond the last.
        return usedRanges(file, SegmentLayout.ROW_MULTIPLE).stream()
                .noneMatch(used -> used.from() < offset + length && offset < used.to());
    }

    private record Range(long from, long to) {}

    /** The header, and the payloads or each column as far as it has rows, and so many more. */
    private List<Range> usedRanges(int file, int moreRows) {
        if (!isSegment(file)) {
            return List.of(
                    new Range(0, manifest.extentUsed()[file - manifest.sizes().segments()]));
        }
        long rows = rowsOf(manifest, file) + moreRows;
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

    private void force(int file, long from, long to, int pieceBytes, IntConsumer pause) {
        if (from >= to) {
            return;
        }
        Path path = directory.resolve(fileName(file));
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                Arena arena = Arena.ofConfined()) {
            MemorySegment memory = channel.map(FileChannel.MapMode.READ_WRITE, from, to - from, arena);
            for (long at = 0; at < memory.byteSize(); at += pieceBytes) {
                int bytes = (int) Math.min(pieceBytes, memory.byteSize() - at);
                memory.asSlice(at, bytes).force();
                pause.accept(bytes);
            }
        } catch (IOException | RuntimeException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot force " + path, e);
        }
    }

    /**
     * Makes durable what the files held when this was called, and their names. The store may go on meanwhile.
     *
     * @throws VectorsException IO_FAILED: final, as nobody knows what the disk holds then
     */
    public void force() {
        for (int file = 0; file < fileCount(); file++) {
            Path path = directory.resolve(fileName(file));
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                    Arena arena = Arena.ofConfined()) {
                channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size(), arena)
                        .force();
                channel.force(true);
            } catch (IOException | RuntimeException e) {
                throw new VectorsException(Reason.IO_FAILED, "cannot force " + path, e);
            }
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot force " + directory, e);
        }
    }

    /**
     * Opens a file for reading.
     *
     * @throws VectorsException CORRUPT_FILE when it is missing or has another length
     */
    @SuppressWarnings("MustBeClosedChecker") // closed with what is returned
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
                                    + ": truncated or foreign");
                }
                MemorySegment memory = channel.map(FileChannel.MapMode.READ_ONLY, 0, actual, arena);
                return new OpenFile(channel, arena, memory, file);
            } catch (IOException | RuntimeException e) {
                arena.close();
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw DiskReads.notOpened(path, e);
        }
    }

    /** A file of the image. One thread at a time. */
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
         * Copies bytes of the moment out; {@code offset} and {@code length} are multiples of 8.
         *
         * @throws VectorsException CORRUPT_FILE, naming file and offset, if the disk does not give them
         */
        public void read(long offset, int length, MemorySegment target) {
            if (((offset | length) & (Long.BYTES - 1)) != 0) {
                throw new IllegalArgumentException("offset " + offset + ", length " + length);
            }
            MemorySegment bytes = target.asSlice(0, length).fill((byte) 0);
            for (Range used : usedRanges(file, 0)) {
                long from = Math.max(used.from(), offset);
                long to = Math.min(used.to(), offset + length);
                if (from < to) {
                    // A read and not a copy of the mapping: it tells of a page that the disk does not give.
                    DiskReads.fill(
                            channel,
                            directory.resolve(fileName(file)),
                            from,
                            bytes.asSlice(from - offset, to - from).asByteBuffer());
                }
            }
            if (isSegment(file)) {
                undoDeletions(layout.deletedAtOffset(), rowsOf(manifest, file), offset, length, target);
            }
        }

        /** Read again one by one: a copy of many bytes may tear a field that the writer sets meanwhile. */
        private void undoDeletions(long column, long rows, long offset, int length, MemorySegment target) {
            long from = Math.max(column, offset);
            long to = Math.min(column + Long.BYTES * rows, offset + length);
            for (long at = from; at < to; at += Long.BYTES) {
                long deletedAt = (long) LONG_HANDLE.getAcquire(memory, at);
                target.set(UNALIGNED_LONG, at - offset, deletedAt > manifest.sequence() ? 0 : deletedAt);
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
