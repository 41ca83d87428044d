package io.grape.testbed;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tracks the unsynced byte ranges of one file. The state is stored in a separate memory-mapped file, so it survives
 * SIGKILL.
 *
 * <pre>
 * UnsyncedWrites, native byte order
 * offset  size  field
 *      0     8  number of ranges written
 *      8     8  number of ranges synced
 *     16     4  path length
 *     20     n  path of the tracked file, UTF-8
 *   3584   512  first sector of the tracked file before the latest write at position 0
 *   4096    16  ring of ranges: position, length
 * </pre>
 *
 * <p>A lost header write reverts to the previous header. Other lost sectors are zeroed, which the journal treats like
 * stale batches. One thread records writes and another records syncs.
 */
final class UnsyncedWrites {
    private static final int WRITE_COUNT_OFFSET = 0;
    private static final int SYNCED_COUNT_OFFSET = 8;
    private static final int PATH_LENGTH_OFFSET = 16;
    private static final int PATH_OFFSET = 20;
    private static final int RING_OFFSET = 4096;
    private static final int RANGE_BYTES = 16;
    private static final int RING_CAPACITY = 1 << 14;
    private static final int SECTOR_BYTES = 512;
    private static final int OLD_HEADER_OFFSET = RING_OFFSET - SECTOR_BYTES;

    private final UnsafeBuffer buffer;

    private UnsyncedWrites(UnsafeBuffer buffer) {
        this.buffer = buffer;
    }

    static UnsyncedWrites open(Path directory, Path trackedFile) throws IOException {
        Files.createDirectories(directory);
        UnsyncedWrites writes = map(stateFile(directory, trackedFile));
        byte[] name = trackedFile.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8);
        writes.buffer.putBytes(PATH_OFFSET, name);
        writes.buffer.putInt(PATH_LENGTH_OFFSET, name.length);
        return writes;
    }

    private static UnsyncedWrites map(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer mapping =
                    channel.map(MapMode.READ_WRITE, 0, RING_OFFSET + (long) RING_CAPACITY * RANGE_BYTES);
            mapping.order(ByteOrder.nativeOrder());
            return new UnsyncedWrites(new UnsafeBuffer(mapping));
        }
    }

    private static Path stateFile(Path directory, Path trackedFile) {
        // The journals of a node's pipelines use the same file names.
        return directory.resolve(
                UUID.nameUUIDFromBytes(trackedFile.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8))
                        + ".unforced");
    }

    static void delete(Path directory, Path trackedFile) throws IOException {
        Files.deleteIfExists(stateFile(directory, trackedFile));
    }

    /** Records a range. Must be called before the range is written. */
    void add(long position, int length) throws IOException {
        if (position == 0) {
            try (InputStream file = Files.newInputStream(trackedFile())) {
                buffer.putBytes(OLD_HEADER_OFFSET, Arrays.copyOf(file.readNBytes(SECTOR_BYTES), SECTOR_BYTES));
            }
        }
        long writeCount = writeCount();
        if (writeCount - buffer.getLongVolatile(SYNCED_COUNT_OFFSET) == RING_CAPACITY) {
            throw new IllegalStateException("more than " + RING_CAPACITY + " writes without a sync");
        }
        int slotOffset = slotOffset(writeCount);
        buffer.putLong(slotOffset, position);
        buffer.putLong(slotOffset + Long.BYTES, length);
        buffer.putLongVolatile(WRITE_COUNT_OFFSET, writeCount + 1);
    }

    /** Returns the total number of ranges recorded. */
    long writeCount() {
        return buffer.getLongVolatile(WRITE_COUNT_OFFSET);
    }

    /** Marks the first {@code count} ranges as durable. */
    void markSynced(long count) {
        buffer.putLongVolatile(SYNCED_COUNT_OFFSET, count);
    }

    private static int slotOffset(long range) {
        return RING_OFFSET + (int) (range % RING_CAPACITY) * RANGE_BYTES;
    }

    /** Returns whether any tracked file has unsynced writes. The node may be running. */
    static boolean hasAny(Path directory) throws IOException {
        for (Path file : stateFiles(directory)) {
            UnsyncedWrites writes = map(file);
            if (writes.writeCount() > writes.buffer.getLongVolatile(SYNCED_COUNT_OFFSET)) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> stateFiles(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /**
     * Simulates a power cut by discarding all unsynced sectors, or a random subset of them. The node must be stopped.
     *
     * @return the number of sectors lost
     */
    static int cutPower(Path directory, boolean partialLoss, RandomGenerator random) throws IOException {
        int lostSectors = 0;
        for (Path file : stateFiles(directory)) {
            lostSectors += map(file).discardUnsynced(partialLoss, random);
        }
        return lostSectors;
    }

    private Path trackedFile() {
        return Path.of(buffer.getStringWithoutLengthUtf8(PATH_OFFSET, buffer.getInt(PATH_LENGTH_OFFSET)));
    }

    private int discardUnsynced(boolean partialLoss, RandomGenerator random) throws IOException {
        Path trackedFile = trackedFile();
        int lostSectors = 0;
        long writeCount = writeCount();
        if (Files.exists(trackedFile)) {
            try (FileChannel channel = FileChannel.open(trackedFile, StandardOpenOption.WRITE)) {
                for (long range = buffer.getLongVolatile(SYNCED_COUNT_OFFSET); range < writeCount; range++) {
                    int slotOffset = slotOffset(range);
                    lostSectors += discardRange(
                            channel,
                            buffer.getLong(slotOffset),
                            buffer.getLong(slotOffset + Long.BYTES),
                            partialLoss,
                            random);
                }
                channel.force(false);
            }
        }
        markSynced(writeCount);
        return lostSectors;
    }

    private int discardRange(
            FileChannel channel, long position, long length, boolean partialLoss, RandomGenerator random)
            throws IOException {
        int lostSectors = 0;
        long end = Math.min(position + length, channel.size());
        for (long offset = position; offset < end; offset = (offset / SECTOR_BYTES + 1) * SECTOR_BYTES) {
            if (!partialLoss || random.nextBoolean()) {
                int bytes = (int) (Math.min(end, (offset / SECTOR_BYTES + 1) * SECTOR_BYTES) - offset);
                byte[] replacement = new byte[bytes];
                if (offset == 0) {
                    buffer.getBytes(OLD_HEADER_OFFSET, replacement);
                }
                channel.write(ByteBuffer.wrap(replacement), offset);
                lostSectors++;
            }
        }
        return lostSectors;
    }
}
