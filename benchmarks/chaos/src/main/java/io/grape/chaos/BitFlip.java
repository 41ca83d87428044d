package io.grape.chaos;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A flipped bit in a data directory. The factories choose a non-zero byte that is in use, so the node must detect the
 * change. They return empty if there is no such byte yet. The layouts are in {@code docs/reference/storage-formats.md}.
 * The node must be paused or stopped.
 *
 * @param value the damaged byte
 * @param header the start of the file, which changes when a journal segment is recycled
 */
record BitFlip(Path file, int offset, byte value, ByteBuffer header) {
    private static final int HEADER_BYTES = 64;
    private static final int SEGMENT_SEQUENCE_OFFSET = 16;
    private static final int SEGMENT_BASE_OFFSET = 40;
    private static final int SEGMENT_ORDINAL_OFFSET = 48;
    private static final int FRAME_ORDINAL_OFFSET = 16;
    private static final int FRAME_LENGTH_OFFSET = 32;
    private static final int FRAME_SYNCED_OFFSET = 40;
    private static final int MAX_BYTES = 1 << 20;

    /** Returns whether the file still has the damage, and has been neither deleted nor recycled. */
    boolean isPresent() throws IOException {
        try {
            ByteBuffer bytes = read(file);
            return offset < bytes.limit()
                    && bytes.get(offset) == value
                    && bytes.limit(HEADER_BYTES).equals(header);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Damages the rows or vectors of a collection in one group. */
    static Optional<BitFlip> inStore(Path data, int collectionId, RandomGenerator random) throws IOException {
        String pattern = "collections/\\d+/" + collectionId + "([@~]\\d+)?/(rows|segment-0)-0+";
        for (Path file : shuffled(find(data, pattern), random)) {
            Optional<BitFlip> flip = flip(file, HEADER_BYTES, MAX_BYTES, random);
            if (flip.isPresent()) {
                return flip;
            }
        }
        return Optional.empty();
    }

    /** Damages the latest manifest of one group. */
    static Optional<BitFlip> inManifest(Path data, RandomGenerator random) throws IOException {
        Map<Path, Long> indexes = new HashMap<>();
        for (Path file : find(data, "checkpoints/\\d+/\\d+\\.checkpoint")) {
            indexes.put(file, Long.parseLong(file.getFileName().toString().replace(".checkpoint", "")));
        }
        return indexes.isEmpty() ? Optional.empty() : flip(latest(indexes, random), 0, MAX_BYTES, random);
    }

    /** Damages the latest segment of one journal. */
    static Optional<BitFlip> inJournal(Path data, RandomGenerator random) throws IOException {
        Map<Path, Long> sequences = new HashMap<>();
        for (Path file : find(data, "journal/.*\\.journal")) {
            if (Files.size(file) >= HEADER_BYTES && read(file).getLong(0) != 0) {
                sequences.put(file, read(file).getLong(SEGMENT_SEQUENCE_OFFSET));
            }
        }
        Path file = latest(sequences, random);
        // The newest entries may not be applied yet, and damage to those may stop a running node.
        return flip(file, HEADER_BYTES, syncedBytes(read(file)) / 2, random);
    }

    /** Returns the length that a complete frame shows as synced. Damage beyond it would look like a torn write. */
    private static int syncedBytes(ByteBuffer segment) {
        long ordinal = segment.getLong(SEGMENT_ORDINAL_OFFSET);
        long synced = 0;
        long syncedInLastFrame = 0;
        for (int frame = HEADER_BYTES;
                frame + HEADER_BYTES <= segment.limit() && segment.getLong(frame + FRAME_ORDINAL_OFFSET) == ordinal++;
                frame += segment.getInt(frame + FRAME_LENGTH_OFFSET)) {
            synced = syncedInLastFrame;
            syncedInLastFrame = segment.getLong(frame + FRAME_SYNCED_OFFSET) - segment.getLong(SEGMENT_BASE_OFFSET);
        }
        return Math.clamp(synced, 0, segment.limit());
    }

    /** Returns the file with the highest number in a random directory. */
    private static Path latest(Map<Path, Long> numbers, RandomGenerator random) {
        Path directory =
                shuffled(List.copyOf(numbers.keySet()), random).getFirst().resolveSibling("");
        return numbers.keySet().stream()
                .filter(file -> directory.equals(file.getParent()))
                .max(Comparator.comparing(numbers::get))
                .orElseThrow();
    }

    private static List<Path> shuffled(List<Path> files, RandomGenerator random) {
        List<Path> copy = new ArrayList<>(files);
        Collections.sort(copy);
        Collections.shuffle(copy, random);
        return copy;
    }

    private static List<Path> find(Path data, String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> data.relativize(file).toString().matches(pattern))
                    .toList();
        }
    }

    private static ByteBuffer read(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            return ByteBuffer.wrap(in.readNBytes(MAX_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        }
    }

    private static Optional<BitFlip> flip(Path file, int from, int to, RandomGenerator random) throws IOException {
        ByteBuffer bytes = read(file);
        int[] offsets = IntStream.range(from, Math.min(to, bytes.limit()))
                .filter(offset -> bytes.get(offset) != 0)
                .toArray();
        if (offsets.length == 0) {
            return Optional.empty();
        }
        int offset = offsets[random.nextInt(offsets.length)];
        byte value = (byte) (bytes.get(offset) ^ (1 << random.nextInt(Byte.SIZE)));
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rwd")) {
            out.seek(offset);
            out.write(value);
        }
        return Optional.of(
                new BitFlip(file, offset, value, bytes.put(offset, value).limit(HEADER_BYTES)));
    }
}
