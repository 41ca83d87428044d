package io.grape.vectors.segment;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Writes and validates the 64-byte header of the files of a {@link SegmentLayout}.
 *
 * <pre>
 * FileHeader v3, little-endian
 * offset  size  field          meaning
 *      0     8  magic          "GRAPESEG"
 *      8     4  formatVersion  3
 *     12     4  capacity       entries per array
 *     16     4  firstWidth     entry size of the first array
 *     20     4  secondWidth    entry size of the second array
 *     24     4  fileIndex      0, 1, 2... within the series
 *     28    36  reserved       zero
 * </pre>
 *
 * <p>The manifest determines every byte, so the header is compared rather than checksummed.
 */
final class FileHeader {
    static final int BYTES = 64;

    private static final int FORMAT_VERSION = 3;

    private FileHeader() {}

    static ByteBuffer encode(SegmentLayout layout, int fileIndex) {
        return ByteBuffer.allocate(BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put("GRAPESEG".getBytes(StandardCharsets.US_ASCII))
                .putInt(FORMAT_VERSION)
                .putInt(layout.capacity(fileIndex))
                .putInt(layout.firstWidth())
                .putInt(layout.secondWidth())
                .putInt(fileIndex)
                .clear();
    }

    static void validate(MappedFile file, SegmentLayout layout, int fileIndex) {
        long offset = file.memory().asSlice(0, BYTES).mismatch(MemorySegment.ofBuffer(encode(layout, fileIndex)));
        if (offset >= 0) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "file " + file.path() + " is corrupt at offset " + offset
                            + ": its header does not match the manifest");
        }
    }
}
