package io.grape.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Tests the journal against realistic disk failures: unpersisted pages that appear clean after a failed sync, and a
 * full disk.
 */
class JournalOnVirtualDiskTest {
    private static final JournalConfig CONFIG =
            JournalConfig.defaults(Path.of("journal"), 0, 0).withSizes(4 << 10, 2 << 10, 1 << 10);

    @Test
    void recoveryRewritesPagesLeftInCacheByFailedSync() {
        for (int seed = 0; seed < 60; seed++) {
            VirtualDisk disk = new VirtualDisk(1 << 20, new SplittableRandom(seed));
            int entryCount = 1 + seed % 12;
            try (Journal journal = open(disk, 1)) {
                for (int i = 1; i < entryCount; i++) {
                    append(journal);
                    journal.sync();
                }
                append(journal);
                disk.failNextSync();
                assertThatThrownBy(journal::sync).isInstanceOf(FaultException.class);
            }
            disk.kill();
            long recoveredIndex;
            try (Journal journal = open(disk, 2)) {
                recoveredIndex = journal.group(0).lastIndex();
                append(journal);
                journal.sync();
            }
            disk.cutPower();
            try (Journal journal = open(disk, 3)) {
                assertThat(journal.group(0).lastIndex()).as("seed %d", seed).isEqualTo(recoveredIndex + 1);
            }
        }
    }

    @Test
    void threadlessJournalRetriesFullDiskDuringMaintenance() {
        VirtualDisk disk = new VirtualDisk(1 << 20, new SplittableRandom(1));
        try (Journal journal = open(disk, 1)) {
            disk.setFull(true);
            assertThatThrownBy(() -> {
                        while (true) {
                            append(journal);
                        }
                    })
                    .isInstanceOfSatisfying(
                            FaultException.class,
                            fault -> assertThat(fault.code()).isEqualTo(ErrorCode.STORAGE_FULL));
            journal.maintain();
            assertThat(journal.checkAdmission()).isEqualTo(ErrorCode.STORAGE_FULL);
            disk.setFull(false);
            journal.maintain();
            assertThat(journal.checkAdmission()).isEqualTo(ErrorCode.OK);
            journal.flush();
            assertThat(journal.hasStaged()).isFalse();
        }
    }

    private static Journal open(VirtualDisk disk, int salt) {
        return Journal.openThreadless(CONFIG.withMinFreeAndSalt(0, salt), disk);
    }

    private static void append(Journal journal) {
        long index = journal.group(0).lastIndex() + 1;
        journal.group(0).append(index, 1, EntryType.COMMAND.value(), new UnsafeBuffer(new byte[300]), 0, 300);
        journal.flush();
    }
}
