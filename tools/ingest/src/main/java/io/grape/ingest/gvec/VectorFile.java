package io.grape.ingest.gvec;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Vector;
import io.grape.platform.Checksums;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * Memory-mapped reader for {@code .gvec} files of labelled vectors.
 *
 * <pre>
 * VectorFile v1, little-endian
 *         offset            size  field          meaning
 *              0               8  magic          ASCII GRAPEVEC
 *              8               4  formatVersion  1
 *             12               4  encoding       VectorEncoding code
 *             16               4  count          number of rows, at least 1
 *             20               4  dimension      1 to 65,536
 *             24               8  labelsOffset   64 + count * row length
 *             32               8  fileLength     total size in bytes
 *             40              24  reserved       zero
 *             64  count * length  rows           encoded vectors, in label order
 *   labelsOffset          varies  labels         per row: a length byte (0 to 255), then UTF-8 bytes
 * fileLength - 4               4  crc            CRC32C of all preceding bytes
 * </pre>
 *
 * <p>Rows start at offset 64, so float32 rows whose dimension is a multiple of 16 are cache-line aligned.
 * {@link #open} validates the entire file. Concurrent reads are safe until {@link #close} is called.
 */
public final class VectorFile implements AutoCloseable {
    /** ASCII GRAPEVEC, read as a little-endian long. */
    public static final long MAGIC = 0x4345_5645_5041_5247L;

    /** The current format version. */
    public static final int FORMAT_VERSION = 1;

    /** Bytes before the first row. */
    public static final int HEADER_LENGTH = 64;

    /** Bytes of the final checksum. */
    public static final int CRC_LENGTH = 4;

    /** Maximum bytes of a label. */
    public static final int MAX_LABEL_LENGTH = 255;

    static final int FORMAT_VERSION_OFFSET = 8;
    static final int ENCODING_OFFSET = 12;
    static final int COUNT_OFFSET = 16;
    static final int DIMENSION_OFFSET = 20;
    static final int LABELS_OFFSET_OFFSET = 24;
    static final int FILE_LENGTH_OFFSET = 32;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final Path path;
    private final Arena arena;
    private final MemorySegment file;
    private final VectorEncoding encoding;
    private final int dimension;
    private final String[] labels;

    /** Validates a mapped file, checking each field before it is used. */
    private VectorFile(Path path, Arena arena, MemorySegment file) {
        this.path = path;
        this.arena = arena;
        this.file = file;
        require("magic", MAGIC, file.get(LONG, 0));
        int version = file.get(INT, FORMAT_VERSION_OFFSET);
        if (version > FORMAT_VERSION) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + ": unsupported format version " + version + "; the latest supported version is "
                            + FORMAT_VERSION);
        }
        require("formatVersion", FORMAT_VERSION, version);
        long crcOffset = file.byteSize() - CRC_LENGTH;
        require("fileLength", file.byteSize(), file.get(LONG, FILE_LENGTH_OFFSET));
        require("crc", Checksums.of(file.asSlice(0, crcOffset).asByteBuffer()), file.get(INT, crcOffset));

        VectorEncoding declared = VectorEncoding.ofCode(file.get(INT, ENCODING_OFFSET));
        if (declared == null) {
            throw corrupt(path, "encoding", "0 to 2", file.get(INT, ENCODING_OFFSET));
        }
        encoding = declared;
        int count = readInRange("count", COUNT_OFFSET, Integer.MAX_VALUE);
        dimension = readInRange("dimension", DIMENSION_OFFSET, Vector.MAX_DIMENSION);
        long labelsOffset = HEADER_LENGTH + (long) count * encoding.rowLengthBytes(dimension);
        require("labelsOffset", labelsOffset, file.get(LONG, LABELS_OFFSET_OFFSET));
        if (labelsOffset + count > crcOffset) {
            throw corrupt(path, "count", "consistent with the file size", count);
        }
        labels = readLabels(labelsOffset, crcOffset, count);
    }

    /**
     * Maps and validates a file.
     *
     * @throws IOException if the file cannot be read
     * @throws GrapeException with {@code DATA_CORRUPT} if validation fails, or {@code DATA_FORMAT_UNSUPPORTED} if the
     *     format version is too new
     */
    @SuppressWarnings("MustBeClosedChecker") // the arena is closed by close() or on failure
    public static VectorFile open(Path path) throws IOException {
        Arena arena = Arena.ofShared();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            long length = channel.size();
            if (length < HEADER_LENGTH + CRC_LENGTH || length > Integer.MAX_VALUE) {
                throw corrupt(path, "length", HEADER_LENGTH + CRC_LENGTH + " bytes to 2 GiB", length);
            }
            MemorySegment file = channel.map(FileChannel.MapMode.READ_ONLY, 0, length, arena);
            return new VectorFile(path, arena, file);
        } catch (IOException | RuntimeException failure) {
            arena.close();
            throw failure;
        }
    }

    /** Returns the number of rows. */
    public int count() {
        return labels.length;
    }

    /** Returns the vector dimension. */
    public int dimension() {
        return dimension;
    }

    /** Returns the row encoding. */
    public VectorEncoding encoding() {
        return encoding;
    }

    /** Returns the label of a row, 0 to {@link #count()} - 1. */
    public String label(int row) {
        return labels[row];
    }

    /** Reads a row, 0 to {@link #count()} - 1, into {@code target}, whose length must be the dimension. */
    public void vector(int row, float[] target) {
        if (target.length != dimension) {
            throw new IllegalArgumentException("target has " + target.length + " dimensions, expected " + dimension);
        }
        Objects.checkIndex(row, labels.length);
        encoding.decode(file, HEADER_LENGTH + (long) row * encoding.rowLengthBytes(dimension), target);
    }

    /** Unmaps the file. */
    @Override
    public void close() {
        arena.close();
    }

    private static GrapeException corrupt(Path path, String field, Object expected, Object actual) {
        return new GrapeException(
                ErrorCode.DATA_CORRUPT,
                path + ": corrupt vector file: " + field + " should be " + expected + " but is " + actual);
    }

    private void require(String field, long expected, long actual) {
        if (expected != actual) {
            throw corrupt(path, field, expected, actual);
        }
    }

    private int readInRange(String field, int offset, int max) {
        int value = file.get(INT, offset);
        if (value < 1 || value > max) {
            throw corrupt(path, field, "1 to " + max, value);
        }
        return value;
    }

    private String[] readLabels(long start, long end, int count) {
        String[] result = new String[count];
        long offset = start;
        for (int i = 0; i < count; i++) {
            int length = offset < end ? file.get(ValueLayout.JAVA_BYTE, offset) & 0xFF : 0;
            if (offset + 1 + length > end) {
                throw corrupt(path, "label " + i, "before offset " + end, offset + 1 + length);
            }
            result[i] = decodeLabel(file.asSlice(offset + 1, length).asByteBuffer(), i);
            offset += 1 + length;
        }
        require("end of the labels", end, offset);
        return result;
    }

    private String decodeLabel(ByteBuffer bytes, int row) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException malformed) {
            throw new GrapeException(ErrorCode.DATA_CORRUPT, path + ": label " + row + " is not UTF-8", malformed);
        }
    }
}
