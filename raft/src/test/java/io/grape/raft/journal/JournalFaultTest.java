package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.common.FaultException.Severity;
import io.grape.raft.journal.segment.SegmentPool;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(JournalBackEnd.class)
class JournalFaultTest {
    @Parameter
    JournalBackEnd backEnd;

    @TempDir
    Path directory;

    private final FaultyFiles files = new FaultyFiles();

    @Test
    void failedSyncIsPermanentAndNotRetried() {
        try (Journal journal = Journal.open(Journals.smallConfig(directory, backEnd), files)) {
            GroupLog log = journal.group(1);
            append(log, 1, 10);
            journal.flush();
            files.failSync = true;
            assertFatal(journal::sync);
            files.failSync = false;
            int syncCount = files.syncCount;
            assertFatal(journal::sync);
            assertFatal(journal::flush);
            assertFatal(() -> append(log, 1, 10));
            assertFatal(() -> log.hardState(2, 2, 0));
            assertThat(files.syncCount).isEqualTo(syncCount);
            assertThat(journal.syncedPosition()).isLessThan(journal.writtenPosition());
        }
    }

    /** After a failed sync, the kernel writes those pages only if they are written again. */
    @Test
    void recoveryRewritesBatchesThatMayNotBeOnDisk() {
        long end;
        try (Journal journal = open()) {
            append(journal.group(1), 1, 10);
            end = journal.flush() % Journals.SEGMENT_BYTES;
        }
        files.lastWriteEnd = 0;
        open().close();
        assertThat(files.lastWriteEnd).isEqualTo(end);
    }

    @Test
    void failedWriteIsPermanent() {
        try (Journal journal = open()) {
            append(journal.group(1), 1, 10);
            files.failWrite = true;
            assertFatal(journal::flush);
            files.failWrite = false;
            assertFatal(journal::flush);
            assertFatal(journal::sync);
        }
    }

    private static void assertFatal(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(FaultException.class, e -> {
            assertThat(e.severity()).isEqualTo(Severity.FAIL_NODE);
            assertThat(e.code()).isEqualTo(ErrorCode.IO_FAILURE);
            assertThat(e.getMessage()).contains("injected");
        });
    }

    @Test
    @Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
    void fullDiskRejectsRollUntilSpaceIsFreed() {
        try (Journal journal = open()) {
            GroupLog log = journal.group(1);
            // The checks below rely on the spare segment, which is created in the background.
            while (journal.segmentAvailability() != SegmentPool.Availability.READY) {
                Thread.onSpinWait();
            }
            files.usableBytes = 1000;
            FaultException rejection = fillUntilRejected(journal, log);
            assertThat(rejection.severity()).isEqualTo(Severity.RETRY);
            assertThat(rejection.code()).isEqualTo(ErrorCode.STORAGE_FULL);
            assertThat(rejection)
                    .hasMessageContaining(directory.toString())
                    .hasMessageContaining("4096")
                    .hasMessageContaining("1000");
            assertThat(journal.hasStaged()).isTrue();
            long last = log.lastIndex();
            assertThatThrownBy(journal::flush).isInstanceOf(FaultException.class);
            assertEntry(log, last, 1, 400);
            files.usableBytes = Long.MAX_VALUE;
            journal.flush();
            assertEntry(log, last, 1, 400);
        }
        try (Journal journal = Journals.open(directory)) {
            assertThat(journal.group(1).lastIndex()).isGreaterThan(8);
        }
    }

    private static FaultException fillUntilRejected(Journal journal, GroupLog log) {
        for (int i = 0; i < 100; i++) {
            append(log, 1, 400);
            try {
                journal.flush();
            } catch (FaultException e) {
                return e;
            }
        }
        throw new AssertionError("flush never failed");
    }

    @Test
    @Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
    void preallocationErrorIsReportedToWriter() {
        try (Journal journal = open()) {
            files.failWithOutOfMemory = true;
            FaultException failure = fillUntilRejected(journal, journal.group(1));
            assertThat(failure.severity()).isEqualTo(Severity.FAIL_NODE);
            assertThat(failure).hasMessageContaining("OutOfMemoryError");
        }
    }

    @Test
    void fullDiskAtStartupReportsRequiredSpace() {
        files.usableBytes = 4095;
        assertThatThrownBy(() -> open())
                .isInstanceOfSatisfying(
                        FaultException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_SPACE))
                .hasMessageContaining("4096 bytes")
                .hasMessageContaining(directory.toString());
    }

    @Test
    void failureToCreateDirectoryIsIoFailure() throws Exception {
        java.nio.file.Files.writeString(directory.resolve("file"), "x");
        assertThatThrownBy(() -> Journals.open(directory.resolve("file")))
                .isInstanceOfSatisfying(
                        FaultException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.IO_FAILURE));
    }

    @Test
    void syncAgentPublishesOnlySyncedPositions() {
        try (Journal journal = open()) {
            JournalSyncAgent agent = new JournalSyncAgent(journal, () -> 0, _ -> {});
            assertThat(agent.doWork()).isZero();
            append(journal.group(1), 1, 10);
            long first = journal.flush();
            append(journal.group(1), 1, 10);
            assertThat(agent.durablePosition()).isLessThan(first);
            assertThat(agent.doWork()).isPositive();
            assertThat(agent.durablePosition()).isEqualTo(first).isEqualTo(journal.syncedPosition());
            long second = journal.flush();
            agent.doWork();
            assertThat(agent.doWork()).isZero();
            assertThat(agent.durablePosition()).isEqualTo(second);
            assertThat(agent.roleName()).isEqualTo("grape-sync-0");
        }
    }

    @Test
    void syncAgentReportsFailureWithoutAdvancingPosition() {
        try (Journal journal = open()) {
            JournalSyncAgent agent = new JournalSyncAgent(journal, () -> 0, _ -> {});
            append(journal.group(1), 1, 10);
            long position = journal.flush();
            files.failSync = true;
            assertThatThrownBy(agent::doWork).isInstanceOf(FaultException.class);
            assertThat(agent.durablePosition()).isLessThan(position);
        }
    }

    @Test
    void asyncPolicyAcknowledgesImmediatelyAndSyncsAfterInterval() {
        JournalConfig config = Journals.smallConfig(directory, backEnd).withSyncPolicy(SyncPolicy.ASYNC, 1_000_000);
        long[] nowNs = {5};
        try (Journal journal = Journal.open(config, files)) {
            JournalSyncAgent agent = new JournalSyncAgent(journal, () -> nowNs[0], _ -> {});
            agent.doWork();
            append(journal.group(1), 1, 10);
            long position = journal.flush();
            agent.doWork();
            assertThat(agent.durablePosition()).isEqualTo(position);
            assertThat(journal.syncedPosition()).isLessThan(position);
            nowNs[0] += 999_999;
            agent.doWork();
            assertThat(journal.syncedPosition()).isLessThan(position);
            nowNs[0]++;
            assertThat(agent.doWork()).isPositive();
            assertThat(journal.syncedPosition()).isEqualTo(position);
            int syncCount = files.syncCount;
            nowNs[0] += 10_000_000;
            assertThat(agent.doWork()).isZero();
            assertThat(files.syncCount).isEqualTo(syncCount);
        }
    }

    @Test
    void nonePolicyAcknowledgesWithoutSync() {
        JournalConfig config = Journals.smallConfig(directory, backEnd).withSyncPolicy(SyncPolicy.NONE, 1);
        try (Journal journal = Journal.open(config, files)) {
            JournalSyncAgent agent = new JournalSyncAgent(journal, () -> Long.MAX_VALUE, _ -> {});
            append(journal.group(1), 1, 10);
            long position = journal.flush();
            assertThat(agent.doWork()).isPositive();
            assertThat(agent.durablePosition()).isEqualTo(position);
            assertThat(journal.syncedPosition()).isLessThan(position);
        }
    }

    private Journal open() {
        return Journal.open(Journals.smallConfig(directory, backEnd), files);
    }
}
