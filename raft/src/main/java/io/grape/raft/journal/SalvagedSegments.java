package io.grape.raft.journal;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.journal.record.FrameReader;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDescriptor;
import io.grape.raft.journal.segment.SegmentDescriptor.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Maps the segments of a journal for reading, even if they are truncated or have no valid header. Not thread-safe. */
final class SalvagedSegments implements AutoCloseable {
    private final List<Segment> opened = new ArrayList<>();
    private final NavigableMap<Long, File> byPosition = new TreeMap<>();

    /** A segment with its stored or reconstructed header. */
    record File(Segment segment, Header header, FrameReader reader) {}

    /** Opens the files of a directory, which need not exist. */
    void load(Path directory, Optional<SyncMark> mark) throws IOException {
        FileOps files = new PlatformFiles();
        List<Segment> headerless = new ArrayList<>();
        List<Path> paths =
                Files.isDirectory(directory) ? files.list(directory, SegmentDescriptor.FILE_SUFFIX) : List.of();
        for (Path path : paths) {
            int length = (int) Math.min(Files.size(path), JournalConfig.MAX_SEGMENT_BYTES);
            if (length < SegmentDescriptor.HEADER_LENGTH) {
                continue;
            }
            Segment segment = Segment.open(path, files.open(path, true), false, length);
            opened.add(segment);
            Header header = decodeHeader(segment);
            if (header == null) {
                headerless.add(segment);
            } else if (header.formatVersion() != SegmentDescriptor.FORMAT_VERSION) {
                throw new GrapeException(
                        ErrorCode.DATA_FORMAT_UNSUPPORTED,
                        "journal segment " + path + " has format version " + header.formatVersion()
                                + "; use the Grape release that wrote it");
            } else if (header.sequence() != SegmentDescriptor.FREE) {
                add(segment, header);
            }
        }
        Optional<SyncMark> reference = all().stream()
                .findFirst()
                .map(file -> new SyncMark(file.header().basePosition(), SegmentDescriptor.journalSaltOf(file.header())))
                .or(() -> mark);
        reference.ifPresent(known -> headerless.forEach(segment -> identify(segment, known)));
    }

    /** Decodes a header with at most one flipped bit. A false correction would yield a salt that verifies no record. */
    private static @Nullable Header decodeHeader(Segment segment) {
        byte[] stored = new byte[SegmentDescriptor.HEADER_LENGTH];
        segment.buffer().getBytes(0, stored);
        Header header = SegmentDescriptor.decode(ByteBuffer.wrap(stored));
        for (int bit = 0; header == null && bit < stored.length * Byte.SIZE; bit++) {
            byte[] corrected = stored.clone();
            corrected[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            header = SegmentDescriptor.decode(ByteBuffer.wrap(corrected));
        }
        return header;
    }

    /** Tries the salts of the unused sequence numbers near a known position, latest first. */
    private void identify(Segment segment, SyncMark known) {
        int length = opened.stream().mapToInt(Segment::length).max().orElseThrow();
        long middle = known.position() / length;
        for (long sequence = middle + opened.size(); sequence >= Math.max(0, middle - opened.size()); sequence--) {
            int salt = SegmentDescriptor.saltOf(sequence, known.journalSalt());
            FrameReader reader = new FrameReader(segment.mapping(), segment.length(), salt);
            int frame = byPosition.containsKey(sequence * length)
                    ? FrameReader.NULL_OFFSET
                    : reader.nextBatchHeader(SegmentDescriptor.HEADER_LENGTH);
            if (frame != FrameReader.NULL_OFFSET) {
                add(
                        segment,
                        new Header(
                                SegmentDescriptor.FORMAT_VERSION, salt, sequence, length, 0, 0, reader.ordinal(frame)));
                return;
            }
        }
    }

    private void add(Segment segment, Header header) {
        var reader = new FrameReader(segment.mapping(), segment.length(), header.salt());
        byPosition.put(header.basePosition(), new File(segment, header, reader));
    }

    /** Returns the segments in journal order. */
    List<File> all() {
        return List.copyOf(byPosition.values());
    }

    /** Returns the segment that holds the record at a position. */
    File at(long position) {
        return Objects.requireNonNull(byPosition.floorEntry(position)).getValue();
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : opened) {
            segment.close();
        }
    }
}
