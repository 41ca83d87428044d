package io.grape.vectors.segment;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Writes and validates the 64-byte header of segment and payload files.
 *
 * <pre>
 * FileHeader v1, little-endian
 * offset  size  field          meaning
 *      0     8  magic          "GRAPESEG" or "GRAPEPAY", as bytes in this order
 *      8     4  formatVersion  1
 *     12     4  metric         code of the metric; 0 in a payload file
 *     16     4  dimension      number of vector dimensions; 0 in a payload file
 *     20     4  strideBytes    size of a padded vector; 0 in a payload file
 *     24     4  rowCapacity    rows the file can hold; 0 in a payload file
 *     28     4  fileIndex      0, 1, 2... within the store
 *     32     8  fileBytes      length of the file
 *     40    20  reserved       zero
 *     60     4  crc            CRC32C of bytes 0..59
 * </pre>
 *
 * <p>The size keeps the columns that follow aligned to a cache line. The header is written once, before any row.
 */
public final class FileHeader {
    /** Length of the header. */
    public static final int BYTES = 64;

    static final int FORMAT_VERSION = 1;
    static final long SEGMENT_MAGIC = magic("GRAPESEG");
    static final long PAYLOAD_MAGIC = magic("GRAPEPAY");
    static final int MAGIC_OFFSET = 0;
    static final int VERSION_OFFSET = MAGIC_OFFSET + Long.BYTES;
    static final int METRIC_OFFSET = VERSION_OFFSET + Integer.BYTES;
    static final int DIMENSION_OFFSET = METRIC_OFFSET + Integer.BYTES;
    static final int STRIDE_OFFSET = DIMENSION_OFFSET + Integer.BYTES;
    static final int ROW_CAPACITY_OFFSET = STRIDE_OFFSET + Integer.BYTES;
    static final int FILE_INDEX_OFFSET = ROW_CAPACITY_OFFSET + Integer.BYTES;
    static final int FILE_BYTES_OFFSET = FILE_INDEX_OFFSET + Integer.BYTES;
    static final int RESERVED_OFFSET = FILE_BYTES_OFFSET + Long.BYTES;
    static final int CRC_OFFSET = BYTES - Integer.BYTES;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);

    private FileHeader() {}

    static void write(MemorySegment file, long magic, SegmentLayout layout, int fileIndex) {
        file.set(LONG, MAGIC_OFFSET, magic);
        file.set(INT, VERSION_OFFSET, FORMAT_VERSION);
        file.set(INT, METRIC_OFFSET, layout.metricCode());
        file.set(INT, DIMENSION_OFFSET, layout.dimension());
        file.set(INT, STRIDE_OFFSET, layout.strideBytes());
        file.set(INT, ROW_CAPACITY_OFFSET, layout.rowCapacity());
        file.set(INT, FILE_INDEX_OFFSET, fileIndex);
        file.set(LONG, FILE_BYTES_OFFSET, file.byteSize());
        file.asSlice(RESERVED_OFFSET, CRC_OFFSET - RESERVED_OFFSET).fill((byte) 0);
        file.set(INT, CRC_OFFSET, crc(file, CRC_OFFSET));
    }

    static void validate(Path path, MemorySegment file, long magic, SegmentLayout layout, int fileIndex) {
        expect(path, MAGIC_OFFSET, "magic", magic, file.get(LONG, MAGIC_OFFSET), Reason.CORRUPT_FILE);
        int crc = crc(file, CRC_OFFSET);
        expect(path, CRC_OFFSET, "header CRC", crc, file.get(INT, CRC_OFFSET), Reason.CORRUPT_FILE);
        int version = file.get(INT, VERSION_OFFSET);
        expect(path, VERSION_OFFSET, "format version", FORMAT_VERSION, version, Reason.UNSUPPORTED_VERSION);
        expectParam(path, METRIC_OFFSET, "metric", layout.metricCode(), file);
        expectParam(path, DIMENSION_OFFSET, "dimension", layout.dimension(), file);
        expectParam(path, STRIDE_OFFSET, "stride", layout.strideBytes(), file);
        expectParam(path, ROW_CAPACITY_OFFSET, "row capacity", layout.rowCapacity(), file);
        int index = file.get(INT, FILE_INDEX_OFFSET);
        expect(path, FILE_INDEX_OFFSET, "file index", fileIndex, index, Reason.CORRUPT_FILE);
        long bytes = file.get(LONG, FILE_BYTES_OFFSET);
        expect(path, FILE_BYTES_OFFSET, "file length", file.byteSize(), bytes, Reason.CORRUPT_FILE);
    }

    private static void expectParam(Path path, int offset, String field, int expected, MemorySegment file) {
        expect(path, offset, field, expected, file.get(INT, offset), Reason.SHAPE_MISMATCH);
    }

    static int crc(MemorySegment file, int bytes) {
        CRC32C crc = new CRC32C();
        crc.update(file.asSlice(0, bytes).toArray(ValueLayout.JAVA_BYTE));
        return (int) crc.getValue();
    }

    private static void expect(Path path, int offset, String field, long expected, long actual, Reason reason) {
        if (expected != actual) {
            throw new VectorsException(
                    reason,
                    "file " + path + " has " + field + " " + actual + " at offset " + offset + ", expected "
                            + expected);
        }
    }

    private static long magic(String text) {
        long magic = 0;
        for (int i = text.length() - 1; i >= 0; i--) {
            magic = magic << Byte.SIZE | text.charAt(i);
        }
        return magic;
    }
}
