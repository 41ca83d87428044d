package io.grape.benchmarks.chaos.nodes;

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
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tracks the unsynced byte ranges of one file. The state is stored in a separate memory-mapped file, so it survives
 * SIGKILL.
 *
 * <pre>
 * UnforcedWrites, native byte order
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
final class UnforcedWrites {
    private static final int ADDED = 0;
    private static final int FORCED = 8;
    private static final int PATH_LENGTH = 16;
    private static final int PATH = 20;
    private static final int RING = 4096;
    private static final int RANGE = 16;
    private static final int PLACES = 1 << 14;
    private static final int SECTOR = 512;
    private static final int OLD_HEADER = RING - SECTOR;

    private final UnsafeBuffer buffer;

    private UnforcedWrites(UnsafeBuffer buffer) {
        this.buffer = buffer;
    }

    static UnforcedWrites open(Path directory, Path watched) throws IOException {
        Files.createDirectories(directory);
        UnforcedWrites writes = map(file(directory, watched));
        byte[] name = watched.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8);
        writes.buffer.putBytes(PATH, name);
        writes.buffer.putInt(PATH_LENGTH, name.length);
        return writes;
    }

    private static UnforcedWrites map(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer mapping = channel.map(MapMode.READ_WRITE, 0, RING + (long) PLACES * RANGE);
            mapping.order(ByteOrder.nativeOrder());
            return new UnforcedWrites(new UnsafeBuffer(mapping));
        }
    }

    private static Path file(Path directory, Path watched) {
        return directory.resolve(watched.getFileName() + ".unforced");
    }

    static void forget(Path directory, Path watched) throws IOException {
        Files.deleteIfExists(file(directory, watched));
    }

    /** Records a range. Must be called before the range is written. */
    void add(long position, int length) throws IOException {
        if (position == 0) {
            try (InputStream file = Files.newInputStream(watched())) {
                buffer.putBytes(OLD_HEADER, Arrays.copyOf(file.readNBytes(SECTOR), SECTOR));
            }
        }
        long added = added();
        if (added - buffer.getLongVolatile(FORCED) == PLACES) {
            throw new IllegalStateException("more than " + PLACES + " writes without a sync");
        }
        int place = place(added);
        buffer.putLong(place, position);
        buffer.putLong(place + Long.BYTES, length);
        buffer.putLongVolatile(ADDED, added + 1);
    }

    /** Returns the total number of ranges recorded. */
    long added() {
        return buffer.getLongVolatile(ADDED);
    }

    /** Marks the first {@code count} ranges as durable. */
    void forced(long count) {
        buffer.putLongVolatile(FORCED, count);
    }

    private static int place(long range) {
        return RING + (int) (range % PLACES) * RANGE;
    }

    /** Returns whether any tracked file has unsynced writes. The node may be running. */
    static boolean hasAny(Path directory) throws IOException {
        for (Path file : files(directory)) {
            UnforcedWrites writes = map(file);
            if (writes.added() > writes.buffer.getLongVolatile(FORCED)) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> files(Path directory) throws IOException {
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
    static int cutPower(Path directory, boolean keepsSome, RandomGenerator random) throws IOException {
        int lost = 0;
        for (Path file : files(directory)) {
            lost += map(file).loseSectors(keepsSome, random);
        }
        return lost;
    }

    private Path watched() {
        return Path.of(buffer.getStringWithoutLengthUtf8(PATH, buffer.getInt(PATH_LENGTH)));
    }

    private int loseSectors(boolean keepsSome, RandomGenerator random) throws IOException {
        Path watched = watched();
        int lost = 0;
        long added = added();
        if (Files.exists(watched)) {
            try (FileChannel channel = FileChannel.open(watched, StandardOpenOption.WRITE)) {
                for (long range = buffer.getLongVolatile(FORCED); range < added; range++) {
                    int place = place(range);
                    lost += lose(channel, buffer.getLong(place), buffer.getLong(place + Long.BYTES), keepsSome, random);
                }
                channel.force(false);
            }
        }
        forced(added);
        return lost;
    }

    private int lose(FileChannel channel, long position, long length, boolean keepsSome, RandomGenerator random)
            throws IOException {
        int lost = 0;
        long end = Math.min(position + length, channel.size());
        for (long at = position; at < end; at = (at / SECTOR + 1) * SECTOR) {
            if (!keepsSome || random.nextBoolean()) {
                int bytes = (int) (Math.min(end, (at / SECTOR + 1) * SECTOR) - at);
                byte[] old = new byte[bytes];
                if (at == 0) {
                    buffer.getBytes(OLD_HEADER, old);
                }
                channel.write(ByteBuffer.wrap(old), at);
                lost++;
            }
        }
        return lost;
    }
}
