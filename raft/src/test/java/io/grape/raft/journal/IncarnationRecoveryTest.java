package io.grape.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.identity.IncarnationTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that incarnation records survive restarts and segment recycling. */
class IncarnationRecoveryTest {
    private static final int GROUP = 3;

    @TempDir
    private Path directory;

    private Journal open() {
        return Journal.open(JournalConfig.defaults(directory, 1, 0)
                .withSizes(64 << 10, 16 << 10, 4 << 10)
                .withMinFreeAndSalt(0, 7));
    }

    private static List<String> describeIncarnations(GroupLog log) {
        IncarnationTable incarnations = log.incarnations();
        List<String> descriptions = new ArrayList<>();
        for (int slot = 0; slot < incarnations.count(); slot++) {
            descriptions.add(incarnations.nodeId(slot) + ":" + incarnations.storageId(slot) + "/"
                    + incarnations.incarnation(slot) + "/" + incarnations.state(slot));
        }
        return descriptions;
    }

    @Test
    void recoversLatestRecordOfEachNode() {
        try (Journal journal = open()) {
            GroupLog log = journal.group(GROUP);
            log.recordIncarnation(1, 11, 101, IncarnationTable.BOOTSTRAPPED);
            log.recordIncarnation(2, 22, 201, IncarnationTable.KNOWN);
            log.recordIncarnation(3, 33, 301, IncarnationTable.KNOWN);
            journal.flush();
            log.recordIncarnation(2, 22, 202, IncarnationTable.EXCLUDED);
            log.recordIncarnation(3, 0, 0, IncarnationTable.REMOVED);
            journal.flush();
            journal.sync();
        }
        try (Journal journal = open()) {
            assertThat(describeIncarnations(journal.group(GROUP))).containsExactly("1:11/101/1", "2:22/202/2");
            assertThat(describeIncarnations(journal.group(GROUP + 1)))
                    .as("other group")
                    .isEmpty();
        }
    }

    @Test
    void incarnationIsDurableOnlyAfterSync() {
        try (Journal journal = open()) {
            GroupLog log = journal.group(GROUP);
            assertThat(log.areIncarnationsDurable()).as("no pending records").isTrue();
            log.recordIncarnation(2, 22, 201, IncarnationTable.KNOWN);
            assertThat(log.areIncarnationsDurable()).as("staged").isFalse();
            journal.flush();
            assertThat(log.areIncarnationsDurable()).as("written").isFalse();
            journal.sync();
            assertThat(log.areIncarnationsDurable()).isTrue();
            log.hardState(1, 2, 0);
            journal.flush();
            assertThat(log.areIncarnationsDurable())
                    .as("later unsynced batches do not matter")
                    .isTrue();
        }
    }

    @Test
    void incarnationsSurviveSegmentRecycling() {
        UnsafeBuffer payload = new UnsafeBuffer(new byte[4000]);
        try (Journal journal = open()) {
            GroupLog log = journal.group(GROUP);
            log.recordIncarnation(2, 22, 201, IncarnationTable.KNOWN);
            for (int i = 1; i <= 200; i++) {
                log.append(i, 1, (short) 1, payload, 0, 4000);
                log.hardState(1, -1, i);
                journal.flush();
                journal.sync();
                log.appliedThrough(i);
                log.compactTo(i, 1);
                while (journal.maintain() > 0) {
                    journal.flush();
                    journal.sync();
                }
            }
            journal.flush();
            journal.sync();
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS))
                    .as("the first segment was recycled")
                    .isPositive();
        }
        try (Journal journal = open()) {
            assertThat(describeIncarnations(journal.group(GROUP))).containsExactly("2:22/201/0");
        }
    }
}
