package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.raft.core.HardState;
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

/**
 * Simulates a process crash or power loss at every file operation of a workload that appends, rolls, compacts,
 * recycles and copies forward. Synced data must survive, and the journal must remain writable.
 */
@ParameterizedClass
@EnumSource(JournalBackEnd.class)
@Tag("extended")
class CrashPointScenario {
    @Parameter
    JournalBackEnd backEnd;

    private static final Path DIRECTORY = Path.of("virtual");

    /** A lower bound on the state that was synced before the crash. */
    private record SyncedState(long idleLast, long busyFirst, long busyLast, long busyCommit) {}

    private record Crash(String operation, SyncedState synced, VirtualFiles disk) {}

    private volatile SyncedState synced = new SyncedState(0, 0, 0, 0);

    enum Kind {
        KILLED {
            @Override
            VirtualFiles of(VirtualFiles files, Random random) {
                return files.copy();
            }
        },
        POWER_CUT {
            @Override
            VirtualFiles of(VirtualFiles files, Random random) {
                return files.afterPowerCut(random);
            }
        };

        abstract VirtualFiles of(VirtualFiles files, Random random);
    }

    @ParameterizedTest(name = "({0})")
    @EnumSource(Kind.class)
    void syncedEntriesSurviveCrashAtAnyFileOperation(Kind kind) {
        List<Crash> crashes = crashes(kind, new Random(7));
        assertThat(crashes).hasSizeGreaterThan(300);
        for (int i = 0; i < crashes.size(); i++) {
            check(i, crashes.get(i));
        }
    }

    /** Runs the workload and captures a crash image before each file operation. */
    private List<Crash> crashes(Kind kind, Random random) {
        VirtualFiles files = new VirtualFiles();
        List<Crash> crashes = new ArrayList<>();
        files.beforeOperation(operation -> crashes.add(new Crash(operation, synced, kind.of(files, random))));
        try (Journal journal = Journal.open(config(), files)) {
            run(journal);
            assertThat(journal.counters().get(JournalCounter.RECYCLED_SEGMENTS)).isGreaterThan(5);
            assertThat(journal.counters().get(JournalCounter.MOVED_BYTES)).isPositive();
        }
        files.beforeOperation(operation -> {});
        return crashes;
    }

    @ParameterizedTest(name = "({0})")
    @EnumSource(Kind.class)
    void syncedEntriesSurviveSecondCrashDuringRecovery(Kind kind) {
        Random random = new Random(8);
        List<Crash> crashes = crashes(kind, random);
        int secondCrashCount = 0;
        for (int i = 0; i < crashes.size(); i += 11) {
            Crash first = crashes.get(i);
            VirtualFiles disk = first.disk().copy();
            List<Crash> second = new ArrayList<>();
            disk.beforeOperation(operation -> second.add(new Crash(operation, first.synced(), kind.of(disk, random))));
            Journal.open(config(), disk).close();
            disk.beforeOperation(operation -> {});
            for (Crash crash : second) {
                check(i, crash);
                secondCrashCount++;
            }
        }
        assertThat(secondCrashCount).isGreaterThan(100);
    }

    @Test
    void syncedEntriesSurviveDiskFullAtAnyWrite() {
        boolean failed = true;
        int runs = 0;
        for (int writeLimit = 0; failed; writeLimit++) {
            VirtualFiles files = new VirtualFiles();
            files.limitWrites(writeLimit);
            synced = new SyncedState(0, 0, 0, 0);
            failed = false;
            try (Journal journal = Journal.open(config(), files)) {
                run(journal);
            } catch (FaultException ex) {
                failed = true;
                assertThat(ex.code()).isIn(ErrorCode.DISK_SPACE, ErrorCode.STORAGE_FULL, ErrorCode.IO_FAILURE);
                assertThat(ex).hasMessageContaining(DIRECTORY.toString());
            }
            check(writeLimit, new Crash("disk full after " + writeLimit + " writes", synced, files.copy()));
            runs++;
        }
        assertThat(runs).isGreaterThan(120);
    }

    private void run(Journal journal) {
        GroupLog idle = journal.group(1);
        GroupLog busy = journal.group(2);
        for (int i = 0; i < 3; i++) {
            append(idle, 1, 200);
        }
        idle.hardState(1, 1, 3);
        idle.appliedThrough(3);
        for (int round = 0; round < 80; round++) {
            for (int i = 0; i < 3; i++) {
                append(busy, 1, 300);
            }
            busy.hardState(1, 1, busy.lastIndex());
            if (round % 5 == 4) {
                busy.compactTo(busy.lastIndex() - 2, 1);
            }
            busy.appliedThrough(busy.lastIndex());
            journal.maintain();
            journal.flush();
            journal.sync();
            synced = new SyncedState(
                    idle.lastIndex(),
                    busy.firstIndex(),
                    busy.lastIndex(),
                    busy.hardState().commitIndex());
        }
    }

    private JournalConfig config() {
        return Journals.withLowAmplification(Journals.smallConfig(DIRECTORY, backEnd));
    }

    private void check(int number, Crash crash) {
        String name = "crash " + number + " before " + crash.operation();
        try (Journal journal = Journal.open(config(), crash.disk())) {
            GroupLog idle = journal.group(1);
            GroupLog busy = journal.group(2);
            assertThat(idle.lastIndex())
                    .as(name)
                    .isGreaterThanOrEqualTo(crash.synced().idleLast());
            assertThat(busy.lastIndex())
                    .as(name)
                    .isGreaterThanOrEqualTo(crash.synced().busyLast());
            assertThat(busy.firstIndex())
                    .as(name)
                    .isGreaterThanOrEqualTo(crash.synced().busyFirst());
            assertThat(busy.hardState().commitIndex())
                    .as(name)
                    .isGreaterThanOrEqualTo(crash.synced().busyCommit());
            for (long index = 1; index <= idle.lastIndex(); index++) {
                assertEntry(idle, index, 1, 200);
            }
            for (long index = busy.firstIndex(); index <= busy.lastIndex(); index++) {
                assertEntry(busy, index, 1, 300);
            }
            append(busy, 2, 10);
            busy.hardState(2, 2, busy.lastIndex());
            journal.flush();
        } catch (RuntimeException e) {
            throw new AssertionError(name, e);
        }
        try (Journal journal = Journal.open(config(), crash.disk())) {
            assertThat(journal.group(2).hardState())
                    .as(name)
                    .isEqualTo(new HardState(2, 2, journal.group(2).lastIndex()));
        }
    }
}
