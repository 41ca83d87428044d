package io.grape.backup;

import io.grape.client.RowTransfer;
import io.grape.client.bulk.EncodedRow;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.json.CatalogCodec;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.SchemaInvariants;
import io.grape.platform.Checksums;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The file of a {@link CollectionSnapshot}: the magic {@code GRAPESNP}, version 1, and frames with a CRC32C each. The
 * last frame has the definition and the digest of all rows. docs/design/durability.md#snapshot-files gives the layout.
 *
 * <p>Files are uploaded, so the reader trusts nothing. The format has neither paths nor compression, and the limits on
 * frames bound both the memory for one frame and the number of frames per megabyte.
 */
final class SnapshotFormat {
    private static final byte[] MAGIC = "GRAPESNP".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int FILE_HEADER_BYTES = 12;
    private static final int FRAME_HEADER_BYTES = 12;
    private static final int ROWS = 1;
    private static final int END = 2;

    /** Only the last frame of rows may be smaller. */
    private static final int MIN_ROWS_BYTES = 2 << 20;

    /** Leaves space for a row that is larger than any that a cluster imports. */
    private static final int MAX_ROWS_BYTES = 16 << 20;

    /** The catalog limits a definition to 1 MiB. */
    private static final int MAX_END_BYTES = Long.BYTES + (1 << 20);

    @SuppressWarnings("ArrayRecordComponent") // never compared or shared
    private record Frame(int type, byte[] content, long checksum) {}

    private SnapshotFormat() {}

    /** Encodes one snapshot. Not thread-safe. */
    static final class Encoder {
        private final OutputStream out;
        private final List<EncodedRow> pending = new ArrayList<>();
        private long pendingBytes;
        private long digest;

        private Encoder(OutputStream out) {
            this.out = out;
        }

        static Encoder start(OutputStream out) throws IOException {
            byte[] header = new byte[FILE_HEADER_BYTES];
            wrap(header).put(MAGIC).putInt(VERSION);
            out.write(header);
            return new Encoder(out);
        }

        /** Appends rows, whose ids must ascend. */
        void add(List<EncodedRow> rows) throws IOException {
            Rows.verify(rows);
            for (EncodedRow row : rows) {
                if (row.length() > MAX_ROWS_BYTES - MIN_ROWS_BYTES) {
                    throw new GrapeException(
                            ErrorCode.MESSAGE_TOO_LARGE,
                            "point " + row.id() + " has " + row.length() + " bytes, but the limit in a snapshot is "
                                    + (MAX_ROWS_BYTES - MIN_ROWS_BYTES) + "; delete some of its vectors");
                }
                pending.add(row);
                pendingBytes += row.length();
                digest += row.digest();
                if (pendingBytes >= MIN_ROWS_BYTES) {
                    flushRows();
                }
            }
        }

        void finish(CollectionDefinition definition) throws IOException {
            if (!pending.isEmpty()) {
                flushRows();
            }
            byte[] json = CatalogCodec.encodeDefinition(definition.aliases(List.of()));
            byte[] end = new byte[Long.BYTES + json.length];
            wrap(end).putLong(digest).put(json);
            writeFrame(END, end);
        }

        private void flushRows() throws IOException {
            writeFrame(ROWS, EncodedRow.join(pending));
            pending.clear();
            pendingBytes = 0;
        }

        private void writeFrame(int type, byte[] content) throws IOException {
            byte[] header = new byte[FRAME_HEADER_BYTES];
            wrap(header).putInt(type).putInt(content.length).putInt(Checksums.of(content));
            out.write(header);
            out.write(content);
        }
    }

    /** Verifies a whole file. Each range of the result has one chunk, whose key is the position of its frame. */
    static Manifest.Entry scan(FileChannel file) throws IOException {
        checkHeader(file);
        List<Manifest.Range> ranges = new ArrayList<>();
        long position = FILE_HEADER_BYTES;
        int previousBytes = MIN_ROWS_BYTES;
        PointId previousId = null;
        Frame frame = readFrame(file, position);
        while (frame.type() == ROWS) {
            require(previousBytes >= MIN_ROWS_BYTES, "a short frame precedes offset " + position);
            List<EncodedRow> rows = verifiedRows(frame, position);
            for (EncodedRow row : rows) {
                require(previousId == null || previousId.compareTo(row.id()) < 0, "its points are out of order");
                previousId = row.id();
            }
            previousBytes = frame.content().length;
            var chunk = new Manifest.Chunk(Long.toString(position), previousBytes, frame.checksum());
            ranges.add(Manifest.Range.of(new RowTransfer.Page(rows, RowTransfer.UNBOUNDED), List.of(chunk)));
            position += (long) FRAME_HEADER_BYTES + previousBytes;
            frame = readFrame(file, position);
        }
        byte[] end = frame.content();
        require(position + FRAME_HEADER_BYTES + end.length == file.size(), "bytes follow its last frame");
        long digest = ranges.stream().mapToLong(range -> range.digest().sum()).sum();
        require(wrap(end).getLong() == digest, "points are missing");
        try {
            CollectionDefinition definition = LogDecoder.definition(Arrays.copyOfRange(end, Long.BYTES, end.length));
            return new Manifest.Entry(SchemaInvariants.check(definition), ranges);
        } catch (RuntimeException invalid) {
            throw damaged("its collection is invalid (" + invalid.getMessage() + ")");
        }
    }

    /** Reads a range that {@link #scan} returned. Thread-safe. */
    static List<EncodedRow> rows(FileChannel file, Manifest.Range range) throws IOException {
        Manifest.Chunk chunk = range.chunks().getFirst();
        Frame frame = readFrame(file, Long.parseLong(chunk.key()));
        require(frame.checksum() == chunk.checksum(), "it changed during the recovery");
        return EncodedRow.split(ByteBuffer.wrap(frame.content()));
    }

    private static void checkHeader(FileChannel file) throws IOException {
        if (file.size() < FILE_HEADER_BYTES || !read(file, 0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))) {
            throw new GrapeException(
                    ErrorCode.BAD_REQUEST,
                    "the file is not a Grape snapshot. Grape cannot read Qdrant's snapshots; recover the file on a"
                            + " Qdrant server, and copy its collections with 'grape migrate'");
        }
        int version = read(file, MAGIC.length, Integer.BYTES).getInt();
        if (version != VERSION) {
            throw new GrapeException(
                    ErrorCode.BAD_REQUEST,
                    "the snapshot has format " + version + ", but this version reads format " + VERSION
                            + "; upgrade Grape");
        }
    }

    private static List<EncodedRow> verifiedRows(Frame frame, long position) {
        try {
            List<EncodedRow> rows = EncodedRow.split(ByteBuffer.wrap(frame.content()));
            Rows.verify(rows);
            return rows;
        } catch (GrapeException corrupt) {
            throw damaged("a point in the frame at offset " + position + " is corrupt");
        }
    }

    private static Frame readFrame(FileChannel file, long position) throws IOException {
        ByteBuffer header = read(file, position, FRAME_HEADER_BYTES);
        int type = header.getInt();
        int length = header.getInt();
        long checksum = Integer.toUnsignedLong(header.getInt());
        String frame = "the frame at offset " + position;
        require(type == ROWS || type == END, frame + " has the unknown type " + type);
        require(
                length >= Long.BYTES && length <= (type == ROWS ? MAX_ROWS_BYTES : MAX_END_BYTES),
                frame + " has the impossible length " + length);
        byte[] content = readBytes(file, position + FRAME_HEADER_BYTES, length);
        require(ManifestCodec.checksum(content) == checksum, frame + " fails its checksum");
        return new Frame(type, content, checksum);
    }

    private static ByteBuffer read(FileChannel file, long position, int length) throws IOException {
        return wrap(readBytes(file, position, length));
    }

    private static byte[] readBytes(FileChannel file, long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            require(file.read(buffer, position + buffer.position()) >= 0, "it is truncated");
        }
        return bytes;
    }

    private static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw damaged(problem);
        }
    }

    private static GrapeException damaged(String problem) {
        return new GrapeException(
                ErrorCode.BAD_REQUEST,
                "the snapshot is damaged: " + problem + "; transfer the file again, or use another snapshot");
    }
}
