package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.FaultException;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.HardState;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests corruption of synced data on a replica with peers. The journal is not truncated, and lost entries are
 * restored by Raft log matching.
 */
class RepairTest {
    private static final Path DIRECTORY = Path.of("virtual");
    private static final JournalConfig CONFIG = Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE);

    private final VirtualFiles files = new VirtualFiles();
    private final List<Long> batchEnds = new ArrayList<>();

    /** Writes one entry and a hard state of group 1 per batch. Group 2 appears only in the first batch. */
    private void write(int batches) {
        try (Journal journal = Journal.open(CONFIG, files)) {
            GroupLog log = journal.group(1);
            append(journal.group(2), 1, 50);
            journal.group(2).hardState(1, 1, 1);
            for (int i = 0; i < batches; i++) {
                append(log, 1, 200);
                log.hardState(1, 1, log.lastIndex() - 1);
                batchEnds.add(journal.flush());
                journal.sync();
            }
        }
    }

    /** Waits for the pool to free a segment in the background. Until then, recovery would still find the corruption. */
    private void awaitNoSegment(long sequence) {
        Wait.until(
                "segment " + sequence + " to be freed", () -> !files.sequences().contains(sequence));
    }

    private void corrupt(long position) {
        corrupt(files, position);
    }

    private static void corrupt(VirtualFiles disk, long position) {
        for (Path path : disk.paths()) {
            ByteBuffer bytes = disk.bytes(path);
            SegmentDescriptor.Header header = SegmentDescriptor.decode(bytes);
            if (header != null && header.sequence() == position / Journals.SEGMENT_BYTES) {
                int offset = (int) (position % Journals.SEGMENT_BYTES);
                bytes.put(offset, (byte) (bytes.get(offset) ^ 8));
            }
        }
    }

    @Test
    void corruptGroupKeepsCommittedPrefixAndAcknowledgedIndex() {
        write(9);
        corrupt(batchEnds.get(4) - 100);
        assertThatThrownBy(() -> Journal.open(CONFIG, files.copy())).isInstanceOf(FaultException.class);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(journal.corruptions()).hasSize(1);
            assertThat(log.isUnderRepair()).isTrue();
            assertThat(log.repairThrough()).isEqualTo(9);
            // Batch 4 committed entry 3 and appended entry 4, which the lost batch 5 could have replaced.
            assertThat(log.lastIndex()).isEqualTo(3);
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(1, 1, 3));
            for (int index = 1; index <= 3; index++) {
                assertEntry(log, index, 1, 200);
            }
            assertThatThrownBy(log::markRepaired).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void matchingGroupStateClearsSuspectGroup() {
        write(40);
        corrupt(batchEnds.get(1) - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            assertThat(journal.group(1).isUnderRepair()).isTrue();
            // Group 2 had no records in the corrupt batch, so its state at the start of the next segment matches.
            assertThat(journal.group(2).isUnderRepair()).isFalse();
            assertEntry(journal.group(2), 1, 1, 50);
        }
    }

    @Test
    void repairContinuesAcrossRestartsUntilEntriesAreRestored() {
        write(9);
        corrupt(batchEnds.get(4) - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            append(log, 1, 200);
            append(log, 1, 200);
            log.hardState(2, 3, 5);
            journal.flush();
        }
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(log.isUnderRepair()).isTrue();
            assertThat(log.repairThrough()).isEqualTo(9);
            assertThat(log.lastIndex()).isEqualTo(5);
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(2, 3, 5));
            while (log.lastIndex() < 11) {
                append(log, 2, 210);
                journal.flush();
            }
            log.hardState(2, 3, 9);
            log.markRepaired();
            journal.flush();
            journal.sync();
            assertThat(log.isUnderRepair()).isFalse();
        }
        for (int restart = 0; restart < 3; restart++) {
            try (Journal journal = Journals.openForRepair(CONFIG, files)) {
                GroupLog log = journal.group(1);
                assertThat(log.isUnderRepair()).isFalse();
                assertThat(journal.group(1).hardState()).isEqualTo(new HardState(2, 3, 9));
                assertThat(log.lastIndex()).isEqualTo(11 + restart);
                for (int index = 1; index <= 5; index++) {
                    assertEntry(log, index, 1, 200);
                }
                for (int index = 6; index <= 11 + restart; index++) {
                    assertEntry(log, index, 2, 210);
                }
                append(log, 2, 210);
                journal.flush();
            }
        }
    }

    @Test
    void repairStateSurvivesRecyclingOfCorruptSegment() {
        write(9);
        corrupt(batchEnds.get(4) - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            log.compactTo(3, 1);
            journal.group(2).compactTo(1, 1);
            for (int i = 0; i < 4; i++) {
                append(log, 1, 200);
                journal.flush();
                journal.sync();
                journal.maintain();
            }
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isPositive();
            awaitNoSegment(0);
        }
        try (Journal journal = Journal.open(CONFIG, files)) {
            assertThat(journal.corruptions()).isEmpty();
            assertThat(journal.group(1).isUnderRepair()).isTrue();
            assertThat(journal.group(1).repairThrough()).isEqualTo(9);
            assertThat(journal.group(1).lastIndex()).isEqualTo(7);
        }
    }

    @Test
    void corruptionOfSyncedBatchNeverYieldsWrongEntry() {
        write(25);
        long end = batchEnds.get(23);
        for (long position = SegmentDescriptor.HEADER_LENGTH; position < end; position += 13) {
            if (position % Journals.SEGMENT_BYTES < SegmentDescriptor.HEADER_LENGTH) {
                continue;
            }
            VirtualFiles corrupted = files.copy();
            corrupt(corrupted, position);
            try (Journal journal = Journals.openForRepair(CONFIG, corrupted)) {
                GroupLog log = journal.group(1);
                for (long index = 1; index <= log.lastIndex(); index++) {
                    assertEntry(log, index, 1, 200);
                }
                if (log.isUnderRepair()) {
                    assertThat(log.repairThrough()).as("position %d", position).isGreaterThanOrEqualTo(log.lastIndex());
                } else {
                    assertThat(log.lastIndex()).as("position %d", position).isEqualTo(25);
                }
            }
        }
    }

    @Test
    void voteInBatchThatEndsRepairIsPreserved() {
        write(9);
        corrupt(batchEnds.get(4) - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            while (log.lastIndex() < 9) {
                append(log, 2, 200);
                journal.flush();
            }
            log.hardState(2, 3, 9);
            log.markRepaired();
            log.hardState(3, 2, 9);
            journal.flush();
        }
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            assertThat(journal.group(1).isUnderRepair()).isFalse();
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(3, 2, 9));
        }
    }

    @Test
    void groupFirstSeenAfterCorruptionKeepsVoteAndAcknowledgedIndex() {
        write(15);
        // This batch contains all of group 2's writes; the second segment starts with its state.
        corrupt(batchEnds.get(0) - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(2);
            assertThat(log.isUnderRepair()).isTrue();
            assertThat(log.repairThrough()).isEqualTo(1);
            assertThat(journal.group(2).hardState()).isEqualTo(new HardState(1, 1, 0));
        }
    }

    @Test
    void groupUnderRepairKeepsVoteAfterFurtherCorruption() {
        write(9);
        corrupt(batchEnds.get(4) - 100);
        long voteBatchEnd;
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            append(log, 2, 200);
            log.hardState(5, 2, 3);
            voteBatchEnd = journal.flush();
            while (journal.writtenPosition() / Journals.SEGMENT_BYTES == voteBatchEnd / Journals.SEGMENT_BYTES) {
                journal.sync();
                append(journal.group(2), 1, 200);
                journal.flush();
            }
        }
        corrupt(voteBatchEnd - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(log.isUnderRepair()).isTrue();
            assertThat(log.repairThrough()).isEqualTo(9);
            assertThat(log.lastIndex()).isEqualTo(3);
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(5, 2, 3));
        }
    }

    @Test
    void termUnderRepairIsAtLeastLastEntryTerm() {
        long voteBatchEnd;
        try (Journal journal = Journal.open(CONFIG, files)) {
            GroupLog log = journal.group(1);
            append(log, 1, 200);
            journal.flush();
            journal.sync();
            log.hardState(2, 1, 1);
            journal.flush();
            journal.sync();
            log.hardState(3, 2, 1);
            voteBatchEnd = journal.flush();
            journal.sync();
            append(log, 3, 200);
            journal.flush();
            journal.sync();
        }
        corrupt(voteBatchEnd - 50);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(log.isUnderRepair()).isTrue();
            assertThat(log.termAt(log.lastIndex())).isEqualTo(3);
            assertThat(journal.group(1).hardState().term()).isEqualTo(3);
        }
    }

    @Test
    void corruptionOfCopiedEntriesPutsGroupUnderRepair() {
        JournalConfig config = Journals.withLowAmplification(CONFIG);
        long copyBatchEnd = 0;
        try (Journal journal = Journal.openThreadless(config, files)) {
            GroupLog idle = journal.group(1);
            append(idle, 1, 200);
            append(idle, 1, 200);
            idle.hardState(1, 1, 2);
            idle.appliedThrough(2);
            GroupLog busy = journal.group(2);
            // Write until the originals have been recycled, then until a new segment follows the copies.
            while (journal.counters().get(JournalCounter.RECYCLED_SEGMENTS) < 1) {
                append(busy, 1, 400);
                busy.compactTo(busy.lastIndex(), 1);
                long movedBefore = journal.counters().get(JournalCounter.MOVED_BYTES);
                journal.maintain();
                long position = journal.flush();
                copyBatchEnd =
                        journal.counters().get(JournalCounter.MOVED_BYTES) > movedBefore ? position : copyBatchEnd;
                journal.sync();
            }
            long sequence = journal.writtenPosition() / Journals.SEGMENT_BYTES;
            while (journal.writtenPosition() / Journals.SEGMENT_BYTES == sequence) {
                append(busy, 1, 400);
                busy.compactTo(busy.lastIndex(), 1);
                journal.flush();
                journal.sync();
            }
        }
        corrupt(copyBatchEnd - 100);
        try (Journal journal = Journals.openForRepair(config, files)) {
            GroupLog log = journal.group(1);
            assertThat(log.isUnderRepair()).isTrue();
            assertThat(log.repairThrough()).isEqualTo(2);
            assertThat(log.lastIndex()).isZero();
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(1, 1, 0));
        }
    }

    @Test
    void entryReplacedInCorruptBatchDoesNotReappearAfterRepair() {
        write(9);
        corrupt(batchEnds.get(4) - 100);
        long replacementBatchEnd;
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            log.hardState(3, 2, 3);
            append(log, 2, 200);
            journal.flush();
            journal.sync();
            log.truncateFrom(4);
            append(log, 3, 200);
            replacementBatchEnd = journal.flush();
            journal.sync();
            while (log.lastIndex() < 9) {
                append(log, 3, 200);
                journal.flush();
                journal.sync();
            }
            log.hardState(3, 2, 9);
            log.markRepaired();
            journal.flush();
            journal.sync();
        }
        corrupt(replacementBatchEnd - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(log.isUnderRepair()).isTrue();
            assertThat(log.lastIndex()).isEqualTo(3);
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(3, 2, 3));
        }
    }

    @Test
    void compactionDuringRepairKeepsLaterEntriesAfterRestart() {
        write(9);
        corrupt(batchEnds.get(4) - 100);
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            append(log, 1, 200);
            journal.flush();
            log.compactTo(3, 1);
            journal.group(2).compactTo(1, 1);
            for (int i = 0; i < 3; i++) {
                append(log, 1, 200);
                journal.flush();
                journal.sync();
                journal.maintain();
            }
            awaitNoSegment(0);
        }
        // The entries up to the snapshot mark have been recycled, so only the mark records that later entries are
        // retained.
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(journal.corruptions()).isEmpty();
            assertThat(log.firstIndex()).isEqualTo(4);
            assertThat(log.lastIndex()).isEqualTo(7);
            for (int index = 4; index <= 7; index++) {
                assertEntry(log, index, 1, 200);
            }
        }
    }
}
