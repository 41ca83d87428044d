package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.file.JournalFile;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests corrupt segment headers and unreadable pages, both on a replica with peers and on a standalone node. */
class UnreadableSegmentTest {
    private static final int ENTRIES = 40;
    private static final int ENTRY_BYTES = 3000;
    private static final Path DIRECTORY = Path.of("virtual");

    /** Multi-page segments of about five batches each. */
    private static final JournalConfig CONFIG = JournalConfig.defaults(DIRECTORY, 1, 0)
            .withSizes(1 << 14, 1 << 12, ENTRY_BYTES)
            .withMinFreeAndSalt(0, 77);

    private final VirtualFiles files = writeJournal();

    @TempDir
    Path root;

    private static VirtualFiles writeJournal() {
        VirtualFiles files = new VirtualFiles();
        try (Journal journal = Journal.open(CONFIG, files)) {
            for (int i = 0; i < ENTRIES; i++) {
                GroupLog log = journal.group(1);
                append(log, 1, ENTRY_BYTES);
                log.hardState(1, 1, log.lastIndex() - 1);
                journal.flush();
                journal.sync();
            }
        }
        return files;
    }

    private static List<Path> segments(VirtualFiles files) {
        return files.paths().stream()
                .filter(path -> sequence(files, path) >= 0)
                .sorted(Comparator.comparingLong(path -> sequence(files, path)))
                .toList();
    }

    private static long sequence(VirtualFiles files, Path path) {
        SegmentDescriptor.Header header = SegmentDescriptor.decode(files.bytes(path));
        return header == null ? -1 : header.sequence();
    }

    private static void assertRejected(VirtualFiles corrupted, Path file) {
        assertThatThrownBy(() -> Journal.open(CONFIG, corrupted))
                .isInstanceOfSatisfying(
                        FaultException.class, fault -> assertThat(fault.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                .hasMessageContaining(file.toString());
    }

    @Test
    void corruptHeaderIsReconstructedFromBatches() {
        List<Path> segments = segments(files);
        assertThat(segments).hasSizeGreaterThan(4);
        for (Path file : segments) {
            VirtualFiles corrupted = files.copy();
            ByteBuffer bytes = corrupted.bytes(file);
            bytes.put(20, (byte) (bytes.get(20) ^ 1));
            assertRejected(corrupted.copy(), file);
            for (int restart = 0; restart < 2; restart++) {
                try (Journal journal = Journals.openForRepair(CONFIG, corrupted)) {
                    assertThat(journal.corruptions()).singleElement().asString().contains(file.toString());
                    GroupLog log = journal.group(1);
                    assertThat(log.isUnderRepair()).isFalse();
                    assertThat(log.lastIndex()).isEqualTo(ENTRIES + restart);
                    for (int index = 1; index <= log.lastIndex(); index++) {
                        assertEntry(log, index, 1, ENTRY_BYTES);
                    }
                    append(log, 1, ENTRY_BYTES);
                    journal.flush();
                }
            }
        }
    }

    @Test
    void batchesLostWithHeaderPutGroupUnderRepair() {
        List<Path> segments = segments(files);
        for (Path file : segments.subList(1, segments.size())) {
            VirtualFiles corrupted = files.copy();
            ByteBuffer bytes = corrupted.bytes(file);
            for (int offset = 0; offset < JournalFile.PAGE_BYTES; offset++) {
                bytes.put(offset, (byte) 0x55);
            }
            assertRejected(corrupted.copy(), file);
            try (Journal journal = Journals.openForRepair(CONFIG, corrupted)) {
                GroupLog log = journal.group(1);
                assertThat(log.isUnderRepair()).isTrue();
                assertThat(log.repairThrough()).isEqualTo(ENTRIES);
                assertThat(log.lastIndex()).isLessThan(ENTRIES);
                for (int index = 1; index <= log.lastIndex(); index++) {
                    assertEntry(log, index, 1, ENTRY_BYTES);
                }
            }
        }
    }

    @Test
    void unreadablePageIsTreatedAsCorruption() {
        List<Path> segments = segments(files);
        for (Path file : segments.subList(0, segments.size() - 1)) {
            for (int page = 0; page < CONFIG.segmentBytes(); page += JournalFile.PAGE_BYTES) {
                VirtualFiles corrupted = files.copy();
                corrupted.makeUnreadable(file, page);
                VirtualFiles standalone = files.copy();
                standalone.makeUnreadable(file, page);
                assertThatThrownBy(() -> Journal.open(CONFIG, standalone))
                        .isInstanceOf(FaultException.class)
                        .hasMessageContaining("virtual");
                try (Journal journal = Journals.openForRepair(CONFIG, corrupted)) {
                    assertThat(journal.corruptions()).isNotEmpty();
                    GroupLog log = journal.group(1);
                    assertThat(log.isUnderRepair()).isTrue();
                    assertThat(log.repairThrough()).isEqualTo(ENTRIES);
                    for (int index = 1; index <= log.lastIndex(); index++) {
                        assertEntry(log, index, 1, ENTRY_BYTES);
                    }
                }
            }
        }
    }

    @Test
    void scrubReportsUnreadableSegmentWithoutMappingIt() {
        files.makeUnreadable(segments(files).getFirst(), JournalFile.PAGE_BYTES);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(2);
            append(log, 1, ENTRY_BYTES);
            journal.newScrubber().step(1);
            journal.maintain();
            assertThat(log.suspectThrough()).isEqualTo(1);
        }
    }

    @Test
    void unreadableSegmentIsDeletedInsteadOfReused() {
        Path file = segments(files).getFirst();
        files.makeUnreadable(file, JournalFile.PAGE_BYTES);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            journal.group(1).beginRepair(ENTRIES);
            GroupLog log = journal.group(2);
            for (int index = 1; index <= 4 * ENTRIES; index++) {
                append(log, 1, ENTRY_BYTES);
                journal.flush();
                journal.sync();
                journal.maintain();
                assertEntry(log, index, 1, ENTRY_BYTES);
            }
        }
        assertThat(files.paths()).doesNotContain(file);
    }

    @Test
    void unreadablePageAfterLastBatchIsRejected() {
        Path last = segments(files).getLast();
        int page = CONFIG.segmentBytes() - JournalFile.PAGE_BYTES;
        files.makeUnreadable(last, page);
        assertRejected(files, last);
        assertThatThrownBy(() -> Journals.openForRepair(CONFIG, files))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("cannot be read after offset");
    }

    @Test
    void unreadableHeaderIsNotMistakenForUnfinishedFile() {
        for (Path file : segments(files)) {
            VirtualFiles corrupted = files.copy();
            for (int page = 0; page < CONFIG.segmentBytes(); page += JournalFile.PAGE_BYTES) {
                corrupted.makeUnreadable(file, page);
            }
            assertThatThrownBy(() -> Journals.openForRepair(CONFIG, corrupted))
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining(file.toString());
            assertThat(corrupted.paths()).contains(file);
        }
    }

    /** Uses real files. Accessing a mapping past the end of its file raises the same signal as an unreadable page. */
    @Test
    void missingPageThrowsInsteadOfCrashingProcess() throws IOException {
        Path path = root.resolve("short");
        Files.write(path, new byte[4 * JournalFile.PAGE_BYTES]);
        try (JournalFile file = new PlatformFiles().open(path, false)) {
            ByteBuffer mapping = file.map(false, 4 * JournalFile.PAGE_BYTES);
            file.checkReadable(0, 4 * JournalFile.PAGE_BYTES);
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.truncate(JournalFile.PAGE_BYTES);
            }
            assertThatThrownBy(() -> file.checkReadable(0, 4 * JournalFile.PAGE_BYTES))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot read bytes");
            file.checkReadable(0, JournalFile.PAGE_BYTES);
            file.unmap(mapping);
        }
    }
}
