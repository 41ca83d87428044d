package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.HardState;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests that a group with corrupt state can discard its log and recover both from its peers. */
class LogResetTest {
    private static final Path DIRECTORY = Path.of("virtual");
    private static final JournalConfig CONFIG = Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE);

    private final VirtualFiles files = new VirtualFiles();

    /** Writes group 1 with entries 3001 to 3030, a term and a vote, and group 2, which must remain unaffected. */
    private void write() {
        try (Journal journal = Journal.open(CONFIG, files)) {
            append(journal.group(2), 1, 50);
            journal.group(2).hardState(1, 1, 1);
            GroupLog log = journal.group(1);
            log.compactTo(3000, 4);
            for (int i = 0; i < 30; i++) {
                append(log, 4, 200);
                log.hardState(5, 2, log.lastIndex() - 1);
                journal.flush();
            }
            journal.sync();
        }
    }

    private static void assertLogReset(Journal journal, long through) {
        GroupLog log = journal.group(1);
        assertThat(log.firstIndex()).isEqualTo(1);
        assertThat(log.lastIndex()).isZero();
        assertThat(log.isUnderRepair()).isTrue();
        assertThat(log.repairThrough()).isEqualTo(through);
        assertThat(journal.group(1).hardState())
                .as("term and vote are preserved")
                .isEqualTo(new HardState(5, 2, 0));
        assertEntry(journal.group(2), 1, 1, 50);
        assertThat(journal.group(2).isUnderRepair()).isFalse();
    }

    @Test
    void resetLogKeepsTermVoteAndAcknowledgedIndexAcrossRestarts() {
        write();
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            journal.group(1).beginRepair(2990);
            assertLogReset(journal, 3030);
            journal.flush();
            journal.sync();
        }
        for (int restart = 0; restart < 3; restart++) {
            try (Journal journal = Journals.openForRepair(CONFIG, files)) {
                assertLogReset(journal, 3030 + restart);
                // A reset can be repeated, and the repair index only increases.
                journal.group(1).beginRepair(3031 + restart);
                journal.flush();
            }
        }
    }

    @Test
    void resetLogAcceptsEntriesFromIndexOne() {
        write();
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            log.beginRepair(0);
            journal.flush();
            while (log.lastIndex() < 3040) {
                append(log, 6, 20);
                log.hardState(6, 2, log.lastIndex());
                journal.flush();
                if (log.lastIndex() % 100 == 0) {
                    journal.sync();
                    log.appliedThrough(log.lastIndex());
                    journal.maintain();
                }
            }
            log.markRepaired();
            journal.flush();
            journal.sync();
        }
        try (Journal journal = Journal.open(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(log.isUnderRepair()).isFalse();
            assertThat(log.firstIndex()).isEqualTo(1);
            assertThat(log.lastIndex()).isEqualTo(3040);
            for (long index = 1; index <= 3040; index++) {
                assertEntry(log, index, 6, 20);
            }
        }
    }

    @Test
    void snapshotReplacesLostEntries() {
        write();
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            GroupLog log = journal.group(1);
            log.beginRepair(0);
            journal.flush();
            log.compactTo(3025, 4);
            log.hardState(6, 2, 3025);
            journal.flush();
            for (int i = 0; i < 10; i++) {
                append(log, 6, 200);
                journal.flush();
            }
            log.hardState(6, 2, 3032);
            log.markRepaired();
            journal.flush();
            journal.sync();
        }
        try (Journal journal = Journal.open(CONFIG, files)) {
            GroupLog log = journal.group(1);
            assertThat(log.isUnderRepair()).isFalse();
            assertThat(log.firstIndex()).isEqualTo(3026);
            assertThat(log.lastIndex()).isEqualTo(3035);
            assertThat(journal.group(1).hardState()).isEqualTo(new HardState(6, 2, 3032));
            for (long index = 3026; index <= 3035; index++) {
                assertEntry(log, index, 6, 200);
            }
        }
    }
}
