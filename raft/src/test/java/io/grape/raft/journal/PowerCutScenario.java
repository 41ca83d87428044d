package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates power loss with batches in flight. Unsynced sectors survive at random. */
@Tag("slow")
@ParameterizedClass
@EnumSource(JournalBackEnd.class)
class PowerCutScenario {
    @Parameter
    JournalBackEnd backEnd;

    private static final Path DIRECTORY = Path.of("virtual");

    @Test
    void syncedBatchesSurviveAndTornBatchIsTruncated() {
        JournalConfig config = Journals.smallConfig(DIRECTORY, backEnd);
        for (int seed = 0; seed < 400; seed++) {
            Random random = new Random(seed);
            VirtualFiles files = new VirtualFiles();
            long synced = 0;
            long written = 0;
            for (int incarnation = 0; incarnation < 4; incarnation++) {
                try (Journal journal = Journal.open(config, files)) {
                    synced = Math.max(synced, journal.group(1).lastIndex());
                    int batches = 1 + random.nextInt(12);
                    for (int i = 0; i < batches; i++) {
                        written = appendBatch(journal, random);
                        if (i < batches - 1 || random.nextInt(3) == 0) {
                            journal.sync();
                            synced = written;
                        }
                    }
                    files = files.afterPowerCut(random);
                }
                try (Journal journal = Journal.open(config, files.copy())) {
                    assertThat(journal.group(1).lastIndex())
                            .as("seed %d, incarnation %d", seed, incarnation)
                            .isIn(synced, written);
                    assertLog(journal.group(1));
                }
            }
        }
    }

    @ParameterizedTest(name = "(many batches in flight, {0})")
    @EnumSource(SyncPolicy.class)
    void syncedEntriesSurviveAndLostEntriesNeverReappear(SyncPolicy policy) {
        for (int seed = 0; seed < 900; seed++) {
            runFourIncarnations(policy, seed);
        }
    }

    private void runFourIncarnations(SyncPolicy policy, int seed) {
        // Multi-page segments exercise the zero padding after batches.
        int segmentBytes = seed < 800 ? Journals.SEGMENT_BYTES : 4 * Journals.SEGMENT_BYTES;
        JournalConfig config = Journals.smallConfig(DIRECTORY, backEnd)
                .withSizes(segmentBytes, 2048, 512)
                .withSyncPolicy(policy, 1_000_000);
        Random random = new Random(seed);
        VirtualFiles files = new VirtualFiles();
        List<Long> terms = new ArrayList<>();
        int synced = 0;
        for (long incarnation = 1; incarnation <= 4; incarnation++) {
            // A node picks a new random salt on every start.
            JournalConfig saltedConfig = config.withMinFreeAndSalt(0, random.nextInt());
            try (Journal journal = Journal.open(saltedConfig, files)) {
                GroupLog log = journal.group(1);
                assertThat(log.lastIndex()).as("seed %d", seed).isGreaterThanOrEqualTo(synced);
                terms.subList((int) log.lastIndex(), terms.size()).clear();
                for (int index = 1; index <= terms.size(); index++) {
                    assertEntry(log, index, terms.get(index - 1), index * 37 % 500);
                }
                for (int batches = random.nextInt(25); batches > 0; batches--) {
                    append(log, incarnation, (int) ((log.lastIndex() + 1) * 37 % 500));
                    terms.add(incarnation);
                    journal.flush();
                    if (random.nextInt(4) == 0) {
                        journal.sync();
                        synced = terms.size();
                    }
                }
                files = files.afterPowerCut(random);
            }
        }
    }

    private static long appendBatch(Journal journal, Random random) {
        GroupLog log = journal.group(1);
        int entries = 1 + random.nextInt(3);
        for (int e = 0; e < entries; e++) {
            append(log, 1, (int) ((log.lastIndex() + 1) * 37 % 500));
        }
        log.hardState(1, 1, log.lastIndex());
        journal.flush();
        return log.lastIndex();
    }

    private static void assertLog(GroupLog log) {
        for (long index = 1; index <= log.lastIndex(); index++) {
            assertEntry(log, index, 1, (int) (index * 37 % 500));
        }
        assertThat(log.hardState().commitIndex()).isEqualTo(log.lastIndex());
    }
}
