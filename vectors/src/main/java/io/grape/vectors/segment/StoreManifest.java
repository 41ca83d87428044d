package io.grape.vectors.segment;

import io.grape.platform.Checksums;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checkpoint metadata of a store, sufficient to roll every file back to the checkpoint.
 *
 * <pre>
 * Manifest v5, little-endian
 * offset  size  field
 *      0     8  magic "GRAPEMAN"
 *      8     4  format version, 5
 *     12    32  position, sequence, oldestSequence, pointHash
 *     44    16  segmentRows (4), extentBytes (8), firstFileBytes (4)
 *     60    32  rows, deletions, revisions, ids (4 each), blobWords, livePayloadWords (8 each)
 *     92     4  staleChecksumRows
 *     96  31 c  per column: id (4), kind (1), dimension (4), metric code (1), datatype (1), firstRow (4),
 *               hash (8), liveBlobWords (8)
 *      +     4  CRC32C of all preceding bytes
 * </pre>
 *
 * @param position the caller's log position
 * @param sequence sequence number of the last write
 * @param oldestSequence oldest readable snapshot; data replaced by then has been compacted away
 * @param pointHash the part of the state hash that covers ids, versions and payloads
 * @param sizes the sizes that the files were created with
 * @param counts the amount of data in the files
 * @param columns the vector columns
 */
public record StoreManifest(
        long position,
        long sequence,
        long oldestSequence,
        long pointHash,
        Sizes sizes,
        Counts counts,
        List<ColumnState> columns) {
    /**
     * File sizes. The maximums are powers of two.
     *
     * @param segmentRows maximum number of rows per file, from 16 to 2^24
     * @param extentBytes maximum capacity of a payload file, from 1 KiB to 1 GiB; vector files are up to four times as large
     * @param firstFileBytes size limit of the first file of each kind, unless 16 entries need more
     */
    public record Sizes(int segmentRows, long extentBytes, int firstFileBytes) {
        static final int MIN_SEGMENT_ROWS = 16;

        public Sizes {
            requirePowerOfTwo("segmentRows", segmentRows, MIN_SEGMENT_ROWS, 1 << 24);
            requirePowerOfTwo("extentBytes", extentBytes, 1 << 10, 1 << 30);
        }

        private static void requirePowerOfTwo(String name, long value, long min, long max) {
            if (value < min || value > max || Long.bitCount(value) != 1) {
                throw new VectorsException(
                        Reason.INVALID_CONFIG,
                        name + " is " + value + ", but must be a power of two between " + min + " and " + max);
            }
        }
    }

    /**
     * The amount of data in a store.
     *
     * @param rows number of rows
     * @param deletions number of rows that are deleted or replaced
     * @param revisions number of revisions
     * @param ids number of distinct ids among all rows
     * @param blobWords length of the blob log, in 8-byte words
     * @param livePayloadWords the part of it that holds current payloads
     * @param staleChecksumRows number of leading rows whose blob checksums may include dropped or damaged values
     */
    public record Counts(
            int rows,
            int deletions,
            int revisions,
            int ids,
            long blobWords,
            long livePayloadWords,
            int staleChecksumRows) {}

    /**
     * The state of a column.
     *
     * @param column its definition
     * @param firstRow number of rows that existed when it was added
     * @param hash its part of the state hash
     * @param liveBlobWords the part of the blob log that holds its live values
     */
    public record ColumnState(Column column, int firstRow, long hash, long liveBlobWords) {}

    static final int FORMAT_VERSION = 5;
    private static final int PREFIX_BYTES = 12;
    private static final int FIXED_BYTES = 96;
    private static final int COLUMN_BYTES = 31;
    private static final long MAGIC = 0x4E414D4550415247L; // "GRAPEMAN"

    /** Returns the number of live points. */
    public long liveCount() {
        return (long) counts.rows() - counts.deletions();
    }

    /** Returns the manifest of an empty store with the given oldest readable sequence number. */
    public static StoreManifest empty(Sizes sizes, List<Column> columns, long oldestSequence) {
        List<ColumnState> states =
                columns.stream().map(column -> new ColumnState(column, 0, 0, 0)).toList();
        return new StoreManifest(0, 0, oldestSequence, 0, sizes, new Counts(0, 0, 0, 0, 0, 0, 0), states);
    }

    /** Returns the manifest's bytes, checksum included. */
    @SuppressWarnings("EnumOrdinal") // documented as part of the format
    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + COLUMN_BYTES * columns.size() + Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(MAGIC).putInt(FORMAT_VERSION);
        bytes.putLong(position).putLong(sequence).putLong(oldestSequence).putLong(pointHash);
        bytes.putInt(sizes.segmentRows()).putLong(sizes.extentBytes()).putInt(sizes.firstFileBytes());
        bytes.putInt(counts.rows()).putInt(counts.deletions()).putInt(counts.revisions());
        bytes.putInt(counts.ids()).putLong(counts.blobWords()).putLong(counts.livePayloadWords());
        bytes.putInt(counts.staleChecksumRows());
        for (ColumnState state : columns) {
            Column column = state.column();
            bytes.putInt(column.id()).put((byte) column.kind().ordinal()).putInt(column.dimension());
            bytes.put((byte) column.metric().code())
                    .put((byte) column.datatype().ordinal());
            bytes.putInt(state.firstRow()).putLong(state.hash()).putLong(state.liveBlobWords());
        }
        return Checksums.putTrailer(bytes).array();
    }

    /**
     * Decodes and validates a manifest.
     *
     * @param path source of the bytes, for error messages
     * @throws VectorsException with {@code CORRUPT_FILE} or {@code UNSUPPORTED_VERSION}
     */
    public static StoreManifest decode(byte[] content, Path path) {
        ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        if (content.length < PREFIX_BYTES + Integer.BYTES || bytes.getLong(0) != MAGIC) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is truncated or is not a manifest");
        }
        if (!Checksums.hasValidTrailer(bytes)) {
            throw new VectorsException(Reason.CORRUPT_FILE, "file " + path + " is corrupt: checksum mismatch");
        }
        int version = bytes.getInt(8);
        if (version != FORMAT_VERSION) {
            throw new VectorsException(
                    Reason.UNSUPPORTED_VERSION,
                    "file " + path + " has format version " + version + ", expected " + FORMAT_VERSION
                            + "; export the data with the Grape version that wrote it, and import it into a new directory");
        }
        try {
            return readFields(bytes.position(PREFIX_BYTES).limit(content.length - Integer.BYTES))
                    .validated();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | VectorsException e) {
            throw new VectorsException(
                    Reason.CORRUPT_FILE, "file " + path + " has a valid checksum but inconsistent values: " + e, e);
        }
    }

    @SuppressWarnings("EnumOrdinal") // documented as part of the format
    private static StoreManifest readFields(ByteBuffer bytes) {
        long position = bytes.getLong();
        long sequence = bytes.getLong();
        long oldestSequence = bytes.getLong();
        long pointHash = bytes.getLong();
        Sizes sizes = new Sizes(bytes.getInt(), bytes.getLong(), bytes.getInt());
        Counts counts = new Counts(
                bytes.getInt(),
                bytes.getInt(),
                bytes.getInt(),
                bytes.getInt(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getInt());
        List<ColumnState> columns = new ArrayList<>();
        while (bytes.hasRemaining()) {
            Column column = new Column(
                    bytes.getInt(),
                    Column.Kind.values()[bytes.get()],
                    bytes.getInt(),
                    Metric.ofCode(bytes.get()),
                    Datatype.values()[bytes.get()]);
            columns.add(new ColumnState(column, bytes.getInt(), bytes.getLong(), bytes.getLong()));
        }
        return new StoreManifest(position, sequence, oldestSequence, pointHash, sizes, counts, List.copyOf(columns));
    }

    private StoreManifest validated() {
        requireWithin("oldestSequence", oldestSequence, sequence);
        requireWithin("deletions", counts.deletions(), counts.rows());
        requireWithin("revisions", counts.revisions(), sequence);
        requireWithin("ids", counts.ids(), counts.rows());
        requireWithin("livePayloadWords", counts.livePayloadWords(), counts.blobWords());
        columns.forEach(column -> requireWithin("firstRow", column.firstRow(), counts.rows()));
        return this;
    }

    private static void requireWithin(String name, long value, long max) {
        if (value < 0 || value > max) {
            throw new VectorsException(Reason.CORRUPT_FILE, name + " " + value + " is not between 0 and " + max);
        }
    }
}
