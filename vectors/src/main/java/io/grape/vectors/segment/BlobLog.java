package io.grape.vectors.segment;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.platform.RowHash;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/**
 * An append-only log of variable-length values: payloads, sparse vectors and multi-vectors. Positions count 8-byte
 * words, and a value may continue in the next file.
 *
 * <pre>
 * Blob v2, little-endian
 * offset  size  field
 *      0     4  length of the value
 *      4     4  column id, or -1 for a payload
 *      8     4  checksum of the value; see Row
 *     12     4  hash of the position and the preceding fields
 *     16     *  value, padded to a multiple of 8 bytes
 * </pre>
 *
 * <p>Single writer; readers must hold a pin.
 */
final class BlobLog {
    static final long NONE = -1;
    static final int MAX_OVERHEAD_BYTES = 24;

    static final int HEADER_WORDS = 2;

    /** The pages of a longer value are requested together before it is read. */
    static final int LARGE_VALUE_WORDS = (8 << 10) / Long.BYTES;

    private final MappedArray words;

    BlobLog(MappedArray words) {
        this.words = words;
    }

    /** Returns the space that a value of a row needs, which is 0 if it has none. */
    @HotPath
    static long wordsFor(Row row, int columnId) {
        return row.has(columnId) ? wordsFor(row.length(columnId)) : 0;
    }

    @HotPath
    static long wordsFor(int length) {
        return (long) HEADER_WORDS + Math.ceilDiv(length, Long.BYTES);
    }

    @HotPath
    long end() {
        return words.countAcquire();
    }

    MappedArray array() {
        return words;
    }

    long nextFileBytes() {
        return words.nextFileBytes();
    }

    @HotPath
    long newFileBytes(long bytes) {
        return words.newFileBytes(Math.ceilDiv(bytes, Long.BYTES));
    }

    @HotPath
    void allocate(long additionalWords) {
        words.allocate(end() + additionalWords, false);
    }

    /** Appends a value of a row, if it has one. Call {@link #allocate} first. */
    @HotPath
    void append(Row row, int columnId) {
        if (!row.has(columnId)) {
            return;
        }
        long position = end();
        int length = row.length(columnId);
        long descriptor = (long) columnId << Integer.SIZE | length;
        AddressSpace.ALL.set(MappedArray.LONG, words.address(position), descriptor);
        AddressSpace.ALL.set(
                MappedArray.LONG, words.address(position + 1), checkWord(position, descriptor, row.checksum(columnId)));
        for (int done = 0; done < length; ) {
            long word = position + HEADER_WORDS + done / Long.BYTES;
            int bytes = Math.min(length - done, words.contiguousEntries(word) * Long.BYTES);
            MemorySegment.copy(
                    row.array(),
                    row.offset(columnId) + done,
                    AddressSpace.ALL,
                    ValueLayout.JAVA_BYTE,
                    words.address(word),
                    bytes);
            done += bytes;
        }
        words.countRelease(position + wordsFor(length));
    }

    /** Returns the position of a column's value among the blobs from {@code start} to {@code end}, or {@link #NONE}. */
    @HotPath
    long find(long start, long end, int columnId) {
        for (long position = start; position < end; position = next(position)) {
            if ((int) (descriptor(position) >> Integer.SIZE) == columnId) {
                return position;
            }
        }
        return NONE;
    }

    @HotPath
    long next(long position) {
        return position + wordsFor((int) descriptor(position));
    }

    /** Returns the checksum of a blob that {@link #find} returned. */
    @HotPath
    int checksum(long position) {
        return (int) word(position + 1);
    }

    /** Verifies a blob and adds it to a row with the id of its point. */
    @HotPath
    void read(long position, Row target) {
        long descriptor = descriptor(position);
        int length = (int) descriptor;
        requestIfLarge(position, length);
        int start = target.reserve(length);
        for (int done = 0; done < length; ) {
            long word = position + HEADER_WORDS + done / Long.BYTES;
            int bytes = Math.min(length - done, words.contiguousEntries(word) * Long.BYTES);
            MemorySegment.copy(
                    AddressSpace.ALL, ValueLayout.JAVA_BYTE, words.address(word), target.array(), start + done, bytes);
            done += bytes;
        }
        if (!target.accept((int) (descriptor >> Integer.SIZE), length, checksum(position))) {
            throw checksumMismatch(position, wordsFor(length));
        }
    }

    /** Verifies a blob of a point in place and returns its value, or returns null if it continues in another file. */
    @Nullable
    MemorySegment mapped(long position, Row point) {
        long descriptor = descriptor(position);
        int length = (int) descriptor;
        if (wordsFor(length) > words.contiguousEntries(position)) {
            return null;
        }
        requestIfLarge(position, length);
        MemorySegment value = AddressSpace.ALL.asSlice(words.address(position) + HEADER_WORDS * Long.BYTES, length);
        if (point.checksumOf((int) (descriptor >> Integer.SIZE), value.asByteBuffer()) != checksum(position)) {
            throw checksumMismatch(position, wordsFor(length));
        }
        return value;
    }

    @HotPath
    private void requestIfLarge(long position, int length) {
        if (wordsFor(length) > LARGE_VALUE_WORDS) {
            words.startReading(position, position + wordsFor(length));
        }
    }

    /** Returns whether the padding of a blob is still zero. No checksum covers it, and no read uses it. */
    boolean hasZeroPadding(long position) {
        int bytesInLastWord = (int) descriptor(position) % Long.BYTES;
        return bytesInLastWord == 0 || word(next(position) - 1) >>> (bytesInLastWord * Byte.SIZE) == 0;
    }

    @HotPath
    private long descriptor(long position) {
        long descriptor = word(position);
        long check = word(position + 1);
        if (check != checkWord(position, descriptor, (int) check)) {
            throw checksumMismatch(position, HEADER_WORDS);
        }
        return descriptor;
    }

    private VectorsException checksumMismatch(long position, long wordCount) {
        VectorsException mismatch = words.checksumMismatch(position);
        return wordCount <= words.contiguousEntries(position)
                ? mismatch
                : new VectorsException(
                        Reason.CORRUPT_FILE,
                        mismatch.getMessage() + " in " + wordCount * Long.BYTES
                                + " bytes that continue in the following files");
    }

    @HotPath
    private long word(long position) {
        return AddressSpace.ALL.get(MappedArray.LONG, words.address(position));
    }

    @HotPath
    static long checkWord(long position, long descriptor, int checksum) {
        return RowHash.mix(RowHash.mix(RowHash.mix(position) ^ descriptor) ^ checksum) << Integer.SIZE
                | Integer.toUnsignedLong(checksum);
    }
}
