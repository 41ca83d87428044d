package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.raft.journal.record.RecordDescriptor;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Flips bits in every type of record that precedes an intact batch. Opening must fail with an error that gives the
 * location.
 */
class RecordFlipScenario {
    private static final Path DIRECTORY = Path.of("virtual");
    private static final JournalConfig CONFIG = Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE);

    private final VirtualFiles files = new VirtualFiles();

    /** Writes segments that start with group state and incarnation records and contain every other record type. */
    @BeforeEach
    void write() {
        try (Journal journal = Journal.open(CONFIG, files)) {
            GroupLog first = journal.group(1);
            GroupLog second = journal.group(2);
            first.recordIncarnation(1, 77, 1, 0);
            second.recordIncarnation(2, 78, 3, 1);
            append(first, 1, 40);
            append(second, 1, 42);
            first.hardState(1, 1, 1);
            journal.flush();
            journal.sync();
            for (int i = 0; i < 8; i++) {
                append(first, 1, 300);
                append(first, 2, 200);
                first.truncateFrom(first.lastIndex());
                append(second, 2, 300);
                second.hardState(2 + i, 1, second.lastIndex() - 1);
                journal.flush();
                journal.sync();
                second.compactTo(second.lastIndex() - 1, 2);
                journal.flush();
                journal.sync();
            }
        }
    }

    @Test
    void corruptionOfAnyRecordIsRejectedWithItsLocation() {
        Set<String> types = new TreeSet<>();
        Path last = newest();
        for (Path path : files.paths()) {
            UnsafeBuffer segment = new UnsafeBuffer(files.bytes(path));
            if (sequence(path) < 0 || path.equals(last)) {
                continue;
            }
            int record = SegmentDescriptor.HEADER_LENGTH;
            while (record < segment.capacity() && RecordDescriptor.length(segment, record) > 0) {
                int length = RecordDescriptor.length(segment, record);
                types.add(RecordDescriptor.nameOf(RecordDescriptor.recordType(segment, record)));
                for (int offset = record; offset < record + length; offset += offset < record + 24 ? 1 : 37) {
                    assertRejected(path, offset);
                }
                record += RecordDescriptor.align(length);
            }
        }
        assertThat(types)
                .contains("ENTRY", "HARD_STATE", "TRUNCATION", "SNAPSHOT_MARK", "GROUP_STATE", "INCARNATION")
                .hasSize(8);
    }

    private Path newest() {
        Path newest = files.paths().getFirst();
        for (Path path : files.paths()) {
            newest = sequence(path) > sequence(newest) ? path : newest;
        }
        return newest;
    }

    private long sequence(Path path) {
        SegmentDescriptor.Header header = SegmentDescriptor.decode(files.bytes(path));
        return header == null ? SegmentDescriptor.FREE : header.sequence();
    }

    private void assertRejected(Path path, int offset) {
        VirtualFiles corrupted = files.copy();
        ByteBuffer bytes = corrupted.bytes(path);
        bytes.put(offset, (byte) (bytes.get(offset) ^ 1 << (offset & 7)));
        assertThatThrownBy(() -> Journal.open(CONFIG, corrupted).close())
                .as("byte %d of %s", offset, path)
                .isInstanceOfSatisfying(
                        FaultException.class, fault -> assertThat(fault.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                .hasMessageContaining(path.toString())
                .hasMessageContaining("offset");
    }
}
