package io.grape.vectors.segment;

import io.grape.platform.file.DurableFile;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Checkpoint metadata of a store, sufficient to roll every file back to the checkpoint.
 *
 * <pre>
 * Manifest v2, little-endian
 * offset  size  field           meaning
 *      0     8  magic           "GRAPEMAN"
 *      8     4  formatVersion   2
 *     12     4  segments        number of segment files
 *     16     4  extents         number of payload files, e
 *     20     4  segmentRows     row capacity of a segment
 *     24     8  position        the caller's log position
 *     32     8  sequence        sequence number of the last applied operation
 *     40     8  liveCount       number of live points
 *     48     8  stateHash       order-independent hash of the live points
 *     56     8  rows            total number of rows; all segments but the last are full
 *     64     8  extentBytes     length of a payload file
 *     72     8  oldestSequence  oldest readable snapshot sequence number
 *     80   8 e  extentUsed      bytes in use in each payload file
 *      +     4  crc             CRC32C of all preceding bytes
 * </pre>
 *
 * <p>The file is replaced atomically: a temporary file is written, synced and renamed, and the directory is synced.
 *
 * @param position the caller's log position
 * @param sequence sequence number of the last applied operation
 * @param liveCount number of live points
 * @param stateHash order-independent hash of the live points
 * @param rows total number of rows
 * @param sizes segment count and configured file sizes
 * @param oldestSequence oldest readable snapshot sequence number; rows deleted by then have been compacted away
 * @param extentUsed bytes in use in each payload file
 */
@SuppressWarnings("ArrayRecordComponent") // read once, never shared
public record StoreManifest(
        long position,
        long sequence,
        long liveCount,
        long stateHash,
        long rows,
        Sizes sizes,
        long oldestSequence,
        long[] extentUsed) {
    /**
     * The segment count and the sizes that the files were created with.
     *
     * @param segments number of segment files
     * @param segmentRows row capacity of a segment
     * @param extentBytes length of a payload file
     */
    public record Sizes(int segments, int segmentRows, long extentBytes) {}

    static final int FORMAT_VERSION = 2;
    static final int FIXED_BYTES = 80;
    private static final long MAGIC = 0x4E414D4550415247L; // "GRAPEMAN"
    private static final String FILE_NAME = "manifest";

    /** Returns whether the directory contains a manifest. */
    public static boolean exists(Path directory) {
        return Files.exists(directory.resolve(FILE_NAME));
    }

    /**
     * Reads the manifest in a directory, or writes one for an empty store if there is none.
     *
     * @param sizes file sizes for a new store
     * @throws VectorsException with {@code CORRUPT_FILE} (also if there are segments but no manifest),
     *     {@code UNSUPPORTED_VERSION} or {@code IO_FAILED}
     */
    public static StoreManifest readOrCreate(Path directory, Sizes sizes) {
        if (exists(directory)) {
            return read(directory);
        }
        if (Files.exists(directory.resolve("segment-0"))) {
            throw new VectorsException(Reason.CORRUPT_FILE, "directory " + directory + " has segments but no manifest");
        }
        StoreManifest empty = empty(sizes, 0);
        empty.write(directory);
        return empty;
    }

    /** Returns the manifest of an empty store with the given oldest readable sequence number. */
    public static StoreManifest empty(Sizes sizes, long oldestSequence) {
        return new StoreManifest(0, 0, 0, 0, 0, sizes, oldestSequence, new long[0]);
    }

    /** Returns the manifest's bytes, checksum included. */
    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + Long.BYTES * extentUsed.length + Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(MAGIC).putInt(FORMAT_VERSION).putInt(sizes.segments()).putInt(extentUsed.length);
        bytes.putInt(sizes.segmentRows())
                .putLong(position)
                .putLong(sequence)
                .putLong(liveCount)
                .putLong(stateHash);
        bytes.putLong(rows).putLong(sizes.extentBytes()).putLong(oldestSequence);
        for (long used : extentUsed) {
            bytes.putLong(used);
        }
        bytes.putInt(crc(bytes.array(), bytes.position()));
        return bytes.array();
    }

    /**
     * Atomically and durably replaces the manifest in a directory.
     *
     * @throws VectorsException with {@code IO_FAILED} if the write fails
     */
    public void write(Path directory) {
        ByteBuffer bytes = ByteBuffer.wrap(encode());
        try {
            DurableFile.replace(directory, FILE_NAME, bytes);
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot write " + directory.resolve(FILE_NAME), e);
        }
    }

    /**
     * Reads the manifest in a directory.
     *
     * @throws VectorsException with {@code CORRUPT_FILE} or {@code UNSUPPORTED_VERSION}
     */
    public static StoreManifest read(Path directory) {
        Path path = directory.resolve(FILE_NAME);
        return decode(DiskReads.readAllBytes(path), path);
    }

    /**
     * Decodes and validates a manifest.
     *
     * @param path source of the bytes, for error messages
     * @throws VectorsException with {@code CORRUPT_FILE} or {@code UNSUPPORTED_VERSION}
     */
    public static StoreManifest decode(byte[] content, Path path) {
        ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        if (content.length < FIXED_BYTES + Integer.BYTES || bytes.getLong(0) != MAGIC) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is truncated or is not a manifest");
        }
        int crcOffset = content.length - Integer.BYTES;
        if (bytes.getInt(crcOffset) != crc(content, crcOffset)) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is corrupt: checksum mismatch");
        }
        int version = bytes.getInt(8);
        if (version != FORMAT_VERSION) {
            throw new VectorsException(
                    Reason.UNSUPPORTED_VERSION,
                    "file " + path + " has format version " + version + ", expected " + FORMAT_VERSION);
        }
        int extents = bytes.getInt(16);
        if (extents < 0 || FIXED_BYTES + (long) Long.BYTES * extents != crcOffset) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "file " + path + " is corrupt: payload file count " + extents + " does not match its length");
        }
        long[] used = new long[extents];
        for (int i = 0; i < extents; i++) {
            used[i] = bytes.getLong(FIXED_BYTES + Long.BYTES * i);
        }
        StoreManifest manifest = new StoreManifest(
                bytes.getLong(24),
                bytes.getLong(32),
                bytes.getLong(40),
                bytes.getLong(48),
                bytes.getLong(56),
                new Sizes(bytes.getInt(12), bytes.getInt(20), bytes.getLong(64)),
                bytes.getLong(72),
                used);
        if (!manifest.isValid()) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE,
                    "file " + path + " has a valid checksum but inconsistent values: " + manifest.sizes);
        }
        return manifest;
    }

    private boolean isValid() {
        boolean valid = sizes.segments() >= 0
                && sizes.segmentRows() > 0
                && sizes.segmentRows() % SegmentLayout.ROW_MULTIPLE == 0
                && sizes.extentBytes() > 0
                && oldestSequence >= 0
                && sequence >= oldestSequence
                && rows >= 0
                && rows <= (long) sizes.segments() * sizes.segmentRows()
                && liveCount >= 0
                && liveCount <= rows;
        for (long used : extentUsed) {
            valid &= used >= 0 && used <= sizes.extentBytes();
        }
        return valid;
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
