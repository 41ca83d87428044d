package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.HardState;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecyclingTest {
    private static final Path DIRECTORY = Path.of("virtual");

    @TempDir
    Path directory;

    private static void write(Journal journal, GroupLog log, int entries) {
        for (int i = 0; i < entries; i++) {
            append(log, 1, 400);
            log.hardState(1, 1, log.lastIndex());
            journal.flush();
            log.appliedThrough(log.lastIndex());
        }
        journal.sync();
    }

    @ParameterizedTest(name = "({0})")
    @EnumSource(JournalBackEnd.class)
    void compactedJournalUsesBoundedNumberOfFiles(JournalBackEnd backEnd) throws Exception {
        try (Journal journal = Journal.open(Journals.smallConfig(directory, backEnd))) {
            GroupLog log = journal.group(1);
            for (int round = 0; round < 60; round++) {
                write(journal, log, 10);
                log.compactTo(log.lastIndex() - 5, 1);
                journal.flush();
                journal.sync();
                journal.maintain();
            }
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isGreaterThan(50);
            assertThat(journal.counters().get(JournalCounter.JOURNAL_BYTES))
                    .isLessThanOrEqualTo(4 * Journals.SEGMENT_BYTES);
            assertThat(journal.counters().get(JournalCounter.LIVE_BYTES)).isEqualTo(5 * 432);
            assertThat(JournalCounter.spaceAmplification(journal.counters())).isLessThan(8);
            assertThat(JournalCounter.writeAmplification(journal.counters())).isEqualTo(1);
        }
        assertThat(directory.toFile().list()).hasSizeLessThan(12);
        try (Journal journal = Journal.open(Journals.smallConfig(directory, backEnd))) {
            GroupLog log = journal.group(1);
            assertThat(log.firstIndex()).isEqualTo(596);
            for (long index = 596; index <= 600; index++) {
                assertEntry(log, index, 1, 400);
            }
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(1, 1, 600));
            assertThat(journal.counters().get(JournalCounter.LIVE_BYTES)).isEqualTo(5 * 432);
        }
    }

    @Test
    void segmentIsNotRecycledBeforeSnapshotMarkIsSynced() {
        VirtualFiles files = new VirtualFiles();
        JournalConfig config = Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE);
        try (Journal journal = Journal.open(config, files)) {
            GroupLog log = journal.group(1);
            write(journal, log, 30);
            log.compactTo(29, 1);
            assertThat(journal.maintain()).isZero();
            journal.flush();
            assertThat(journal.maintain()).isZero();
            journal.sync();
            assertThat(journal.maintain()).isPositive();
            assertThat(journal.maintain()).isZero();
        }
    }

    @Test
    void entriesOfAnIdleGroupAreCopiedForward() {
        VirtualFiles files = new VirtualFiles();
        JournalConfig config = Journals.withLowAmplification(Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE));
        try (Journal journal = Journal.open(config, files)) {
            GroupLog idle = journal.group(1);
            write(journal, idle, 6);
            GroupLog busy = journal.group(2);
            for (int round = 0; round < 60; round++) {
                write(journal, busy, 5);
                busy.compactTo(busy.lastIndex() - 1, 1);
                for (int cycle = 0; cycle < 4; cycle++) {
                    journal.maintain();
                    journal.flush();
                    journal.sync();
                }
                for (int index = 1; index <= 6; index++) {
                    assertEntry(idle, index, 1, 400);
                }
            }
            assertThat(journal.counters().get(JournalCounter.MOVED_BYTES)).isPositive();
            assertThat(JournalCounter.writeAmplification(journal.counters())).isGreaterThan(1);
            assertThat(journal.counters().get(JournalCounter.JOURNAL_BYTES)).isLessThan(8 * Journals.SEGMENT_BYTES);
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isGreaterThan(20);
        }
        try (Journal journal = Journal.open(config, files.copy())) {
            for (int index = 1; index <= 6; index++) {
                assertEntry(journal.group(1), index, 1, 400);
            }
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(1, 1, 6));
            assertThat(journal.group(2).firstIndex()).isEqualTo(300);
        }
    }

    @Test
    void sparseSegmentIsCopiedForwardBelowAmplificationLimit() {
        JournalConfig config = Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE);
        try (Journal journal = Journal.open(config, new VirtualFiles())) {
            GroupLog idle = journal.group(1);
            append(idle, 1, 8);
            GroupLog busy = journal.group(2);
            write(journal, busy, 80);
            long before = journal.counters().get(JournalCounter.JOURNAL_BYTES);

            busy.compactTo(40, 1);
            for (int cycle = 0; cycle < 4; cycle++) {
                journal.flush();
                journal.sync();
                journal.maintain();
            }

            assertThat(journal.counters().get(JournalCounter.JOURNAL_BYTES)).isLessThan(before * 2 / 3);
            assertThat(journal.counters().get(JournalCounter.MOVED_BYTES)).isEqualTo(40);
            assertEntry(idle, 1, 1, 8);
        }
    }

    @Test
    void committedButUnappliedEntriesAreNotMoved() {
        VirtualFiles files = new VirtualFiles();
        JournalConfig config = Journals.withLowAmplification(Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE));
        try (Journal journal = Journal.open(config, files)) {
            GroupLog idle = journal.group(1);
            append(idle, 1, 400);
            append(idle, 1, 400);
            idle.hardState(1, 1, 2);
            journal.flush();
            GroupLog busy = journal.group(2);
            write(journal, busy, 60);
            busy.compactTo(60, 1);
            for (int cycle = 0; cycle < 10; cycle++) {
                journal.flush();
                journal.sync();
                journal.maintain();
            }
            assertThat(journal.counters().get(JournalCounter.MOVED_BYTES)).isZero();
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isZero();
            idle.appliedThrough(2);
            for (int cycle = 0; cycle < 4; cycle++) {
                journal.maintain();
                journal.flush();
                journal.sync();
            }
            assertThat(journal.counters().get(JournalCounter.MOVED_BYTES)).isEqualTo(2 * 432);
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isPositive();
        }
    }

    @Test
    void copyOfEntryReplacedInSameBatchIsIgnored() {
        VirtualFiles files = new VirtualFiles();
        JournalConfig config = Journals.withLowAmplification(Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE));
        try (Journal journal = Journal.open(config, files)) {
            GroupLog idle = journal.group(1);
            append(idle, 1, 100);
            append(idle, 1, 100);
            append(idle, 1, 100);
            journal.flush();
            GroupLog busy = journal.group(2);
            write(journal, busy, 60);
            busy.compactTo(60, 1);
            journal.flush();
            journal.sync();
            assertThat(journal.maintain()).isPositive();
            assertThat(journal.hasStaged()).isTrue();
            idle.truncateFrom(2);
            append(idle, 2, 50);
            journal.flush();
            journal.sync();
            assertEntry(idle, 1, 1, 100);
            assertEntry(idle, 2, 2, 50);
            assertThat(idle.lastIndex()).isEqualTo(2);
            journal.maintain();
            assertThat(journal.counters().get(JournalCounter.LIVE_BYTES)).isEqualTo(136 + 88);
        }
        try (Journal journal = Journal.open(config, files.copy())) {
            assertEntry(journal.group(1), 1, 1, 100);
            assertEntry(journal.group(1), 2, 2, 50);
            assertThat(journal.group(1).lastIndex()).isEqualTo(2);
        }
    }

    @Test
    void nonePolicySyncsOncePerSegmentToAllowRecycling() {
        JournalConfig config =
                Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE).withSyncPolicy(SyncPolicy.NONE, 1);
        try (Journal journal = Journal.open(config, new VirtualFiles())) {
            JournalSyncAgent agent = new JournalSyncAgent(journal, () -> 0, _ -> {});
            GroupLog log = journal.group(1);
            for (int i = 0; i < 200; i++) {
                append(log, 1, 400);
                log.compactTo(log.lastIndex(), 1);
                journal.flush();
                agent.doWork();
                journal.maintain();
            }
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isGreaterThan(15);
        }
    }

    @Test
    void proposalsAreRejectedWhileDiskIsNearlyFull() {
        FaultyFiles files = new FaultyFiles();
        try (Journal journal = Journals.open(directory, files)) {
            GroupLog log = journal.group(1);
            append(log, 1, 400);
            journal.flush();
            files.usableBytes = 5_000;
            while (journal.checkAdmission() == ErrorCode.OK) {
                append(log, 1, 400);
                journal.flush();
                Wait.until(
                        "the segment pool",
                        () -> journal.segmentAvailability()
                                != io.grape.raft.journal.segment.SegmentPool.Availability.PREPARING);
                files.usableBytes = 1_000;
                assertThat(log.lastIndex()).isLessThan(50);
            }
            assertThat(journal.checkAdmission()).isEqualTo(ErrorCode.STORAGE_FULL);
            // In-flight records still fit.
            log.hardState(9, 2, 1);
            journal.flush();
            files.usableBytes = Long.MAX_VALUE;
            Wait.until("the segment pool", () -> journal.checkAdmission() == ErrorCode.OK);
            for (int i = 0; i < 20; i++) {
                append(log, 9, 400);
                journal.flush();
            }
        }
    }

    @Test
    void diskFailureDuringPreallocationIsFatal() {
        FaultyFiles files = new FaultyFiles();
        try (Journal journal = Journals.open(directory, files)) {
            GroupLog log = journal.group(1);
            Wait.until(
                    "the segment pool",
                    () -> journal.segmentAvailability()
                            == io.grape.raft.journal.segment.SegmentPool.Availability.READY);
            files.failSync = true;
            FaultException fault = null;
            for (int i = 0; i < 100 && fault == null; i++) {
                append(log, 1, 400);
                try {
                    journal.flush();
                } catch (FaultException e) {
                    fault = e;
                }
            }
            assertThat(fault).isNotNull();
            assertThat(fault.severity()).isEqualTo(FaultException.Severity.FAIL_NODE);
            assertThat(fault.code()).isEqualTo(ErrorCode.IO_FAILURE);
        }
    }
}
