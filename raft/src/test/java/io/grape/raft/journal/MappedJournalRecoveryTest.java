package io.grape.raft.journal;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class MappedJournalRecoveryTest extends JournalRecoveryTest {
    MappedJournalRecoveryTest() {
        backEnd = JournalBackEnd.MAPPED;
    }
}
