package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static io.grape.raft.journal.Journals.segments;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FaultException;
import io.grape.platform.SaltedCrc;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests format version 1, whose trailer checksum covers every byte of the frame. Such segments are read and verified
 * but never appended to.
 */
class OlderFormatTest {
    private static final int ENTRIES = 30;

    @TempDir
    Path directory;

    private void writeAsVersion1(int entries) throws IOException {
        try (Journal journal = Journals.open(directory)) {
            for (int i = 0; i < entries; i++) {
                append(journal.group(1), 1, 301);
                journal.flush();
                journal.sync();
            }
        }
        for (Path file : segments(directory)) {
            toVersion1(file);
        }
    }

    private static void toVersion1(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        SegmentDescriptor.Header current = SegmentDescriptor.decode(bytes);
        assertThat(current).isNotNull();
        ByteBuffer header = new SegmentDescriptor.Header(
                        1,
                        current.salt(),
                        current.sequence(),
                        current.segmentLength(),
                        current.nodeId(),
                        current.pipelineId(),
                        current.firstOrdinal())
                .encode();
        bytes.put(0, header, 0, SegmentDescriptor.HEADER_LENGTH);
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        SaltedCrc crc = new SaltedCrc();
        int frame = SegmentDescriptor.HEADER_LENGTH;
        while (RecordDescriptor.length(buffer, frame) == RecordDescriptor.BATCH_HEADER_LENGTH) {
            int length = RecordDescriptor.intField(buffer, frame, RecordDescriptor.FRAME_LENGTH_OFFSET);
            int trailer = frame + length - RecordDescriptor.BATCH_TRAILER_LENGTH;
            bytes.putInt(
                    trailer + RecordDescriptor.FRAME_CRC_OFFSET,
                    crc.compute(bytes.duplicate(), frame, trailer, current.salt(), length));
            bytes.putInt(trailer + RecordDescriptor.COVERAGE_OFFSET, RecordDescriptor.COVERS_BYTES);
            bytes.putInt(
                    trailer + RecordDescriptor.CRC_OFFSET,
                    crc.compute(
                            bytes.duplicate(),
                            trailer + RecordDescriptor.RECORD_TYPE_OFFSET,
                            frame + length,
                            current.salt(),
                            RecordDescriptor.BATCH_TRAILER_LENGTH));
            frame += length;
        }
        Files.write(file, bytes.array());
    }

    private static int versionOf(Path file) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(file))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(SegmentDescriptor.FORMAT_VERSION_OFFSET);
    }

    private void assertContinuesInNewSegment(int entries) throws IOException {
        List<Path> oldSegments = segments(directory);
        byte[] last = Files.readAllBytes(oldSegments.getLast());
        for (int restart = 0; restart < 3; restart++) {
            try (Journal journal = Journals.open(directory)) {
                GroupLog log = journal.group(1);
                assertThat(log.lastIndex()).isEqualTo(entries + restart);
                for (long index = 1; index <= log.lastIndex(); index++) {
                    assertEntry(log, index, 1, 301);
                }
                append(log, 1, 301);
                journal.flush();
                journal.sync();
            }
        }
        assertThat(Files.readAllBytes(oldSegments.getLast())).isEqualTo(last);
        List<Path> allSegments = segments(directory);
        assertThat(allSegments).hasSize(oldSegments.size() + 1);
        assertThat(versionOf(oldSegments.getLast())).isEqualTo(1);
        assertThat(versionOf(allSegments.getLast())).isEqualTo(SegmentDescriptor.FORMAT_VERSION);
    }

    @Test
    void version1JournalIsReadAndContinuesInNewSegment() throws IOException {
        writeAsVersion1(ENTRIES);
        assertContinuesInNewSegment(ENTRIES);
    }

    @Test
    void emptyVersion1JournalContinuesInNewSegment() throws IOException {
        writeAsVersion1(0);
        assertContinuesInNewSegment(0);
    }

    @Test
    void corruptionInVersion1SegmentsIsDetected() throws IOException {
        writeAsVersion1(ENTRIES);
        Path file = segments(directory).getFirst();
        byte[] intact = Files.readAllBytes(file);
        for (int offset = 0; offset < 2_000; offset += 13) {
            byte[] flipped = intact.clone();
            flipped[SegmentDescriptor.HEADER_LENGTH + offset] ^= (byte) (1 << (offset & 7));
            Files.write(file, flipped);
            assertThatThrownBy(() -> Journals.open(directory))
                    .as("byte %d", offset)
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining(file.toString());
        }
        Files.write(file, intact);
        assertContinuesInNewSegment(ENTRIES);
    }
}
