package io.grape.vectors.segment;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a {@link SegmentLayout} without mapping or modifying them. Headers are ignored, and bytes that are
 * missing or unreadable are returned as zeros, which fail their checksums. Not thread-safe.
 */
final class SalvagedSeries implements AutoCloseable {
    private final Path directory;
    private final SegmentLayout layout;
    private final Map<Integer, Optional<FileChannel>> channels = new HashMap<>();

    SalvagedSeries(Path directory, SegmentLayout layout) {
        this.directory = directory;
        this.layout = layout;
    }

    /** Returns the numbers of the files that exist. */
    IntStream files() {
        String prefix = layout.name() + "-";
        return Arrays.stream(Objects.requireNonNullElse(directory.toFile().list(), new String[0]))
                .filter(name -> name.matches(prefix + "\\d{1,6}"))
                .mapToInt(name -> Integer.parseInt(name.substring(prefix.length())));
    }

    /** Returns the number of files that have the length that the layout requires. */
    long matchingFiles() {
        return files().filter(file -> path(file).toFile().length() == layout.fileBytes(file))
                .count();
    }

    /** Returns the number of entries up to the end of the last file. */
    long capacity() {
        return layout.firstEntry(files().max().orElse(-1) + 1);
    }

    /** Returns the number of records up to the last valid one, or {@code min} if that is more. */
    int countRecords(int array, int min) {
        int count = Math.clamp(capacity(), min, Integer.MAX_VALUE);
        while (count > min && record(array, count - 1) == null) {
            count--;
        }
        return count;
    }

    /**
     * Returns the fields of a {@link RecordTable} record, or null if it is damaged. One flipped bit is corrected: at most
     * 512 attempts leave 55 bits of the check word to verify the result.
     */
    long @Nullable [] record(int array, int index) {
        long[] words = words(array, index, layout.width(array) / Long.BYTES);
        if (RecordTable.isValid(index, words)) {
            return words;
        }
        boolean isBlank = words[words.length - 1] == 0;
        for (int bit = 0; !isBlank && bit < words.length * Long.SIZE; bit++) {
            long mask = 1L << (bit % Long.SIZE);
            words[bit / Long.SIZE] ^= mask;
            if (RecordTable.isValid(index, words)) {
                return words;
            }
            words[bit / Long.SIZE] ^= mask;
        }
        return null;
    }

    /** Returns 64-bit words from the start of an entry. */
    long[] words(int array, long entry, int count) {
        byte[] bytes = new byte[count * Long.BYTES];
        read(array, entry, bytes, 0, bytes.length);
        long[] words = new long[count];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(words);
        return words;
    }

    /** Copies bytes from the start of an entry. They may continue in later files. */
    void read(int array, long firstEntry, byte[] target, int offset, int length) {
        Arrays.fill(target, offset, offset + length, (byte) 0);
        int width = layout.width(array);
        for (int done = 0; done < length; ) {
            long entry = firstEntry + done / width;
            int file = layout.fileOf(entry);
            int bytes = (int) Math.min(length - done, (layout.firstEntry(file + 1) - entry) * width);
            long position = layout.offset(file, array) + (entry - layout.firstEntry(file)) * width;
            readAvailable(file, position, ByteBuffer.wrap(target, offset + done, bytes));
            done += bytes;
        }
    }

    private void readAvailable(int file, long position, ByteBuffer target) {
        try {
            channels.computeIfAbsent(file, this::open)
                    .ifPresent(channel -> DiskReads.readFully(channel, path(file), position, target));
        } catch (VectorsException e) {
            if (e.reason() != Reason.CORRUPT_FILE) {
                throw e;
            }
        }
    }

    private Optional<FileChannel> open(int file) {
        try {
            return Optional.of(FileChannel.open(path(file)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        } catch (IOException e) {
            throw DiskReads.openFailure(path(file), e);
        }
    }

    private Path path(int file) {
        return directory.resolve(layout.fileName(file));
    }

    @Override
    public void close() {
        CloseHelper.closeAll(
                channels.values().stream().flatMap(Optional::stream).toList());
    }
}
