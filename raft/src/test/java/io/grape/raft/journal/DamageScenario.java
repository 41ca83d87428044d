package io.grape.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.HardState;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Generates random histories of three groups across restarts, then corrupts each batch, alone and paired with
 * another. Opening for repair must always succeed and must preserve the state recorded in intact batches.
 */
class DamageScenario {
    private static final Path DIRECTORY = Path.of("virtual");
    private static final JournalConfig CONFIG =
            Journals.small(DIRECTORY, JournalBackEnd.WRITE).withMaxAmplification(2);
    private static final int GROUPS = 3;
    private static final HardState NOTHING_KNOWN = new HardState(0, -1, 0);
    private static final int SEEDS = Integer.getInteger("grape.corruption.seeds", 15);

    /** A group's state at the end of the history. */
    private record Truth(
            HardState hardState, boolean underRepair, long repairThrough, long firstIndex, List<Long> terms) {
        static Truth of(GroupLog log) {
            List<Long> terms = new ArrayList<>();
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                terms.add(log.termAt(index));
            }
            return new Truth(log.hardState(), log.isUnderRepair(), log.repairThrough(), log.firstIndex(), terms);
        }

        long lastIndex() {
            return firstIndex + terms.size() - 1;
        }
    }

    /** A position inside a batch, and the groups that have records in that batch. */
    private record Batch(long position, Set<Integer> groups) {}

    private final VirtualFiles files = new VirtualFiles();
    private final List<Batch> batches = new ArrayList<>();
    private final List<Batch> damagedBefore = new ArrayList<>();
    private final List<Truth> truths = new ArrayList<>();
    /** The terms of each group's committed entries, starting at index 1. */
    private final List<List<Long>> committed = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    private void write(Random random) {
        truths.clear();
        try (Journal journal = Journal.openForRepair(CONFIG, files)) {
            int count = 10 + random.nextInt(60);
            for (int i = 0; i < count; i++) {
                Set<Integer> groups = new HashSet<>();
                int idle = i / 20 % (GROUPS + 1);
                for (int groupId = 1; groupId <= GROUPS; groupId++) {
                    if (groupId != idle && random.nextInt(3) > 0 && change(journal.group(groupId), random)) {
                        groups.add(groupId);
                    }
                }
                journal.maintain();
                long before = journal.writtenPosition();
                if (journal.flush() > before) {
                    batches.add(new Batch(journal.writtenPosition() - 20, groups));
                }
                journal.force();
            }
            for (int groupId = 1; groupId <= GROUPS; groupId++) {
                truths.add(Truth.of(journal.group(groupId)));
            }
            awaitNoSegmentBelow((journal.writtenPosition() - 1) / Journals.SEGMENT_BYTES
                    - journal.counters().journalBytes() / Journals.SEGMENT_BYTES
                    + 1);
        }
    }

    /** Waits for the pool to free recycled segments in the background, so that the next open is deterministic. */
    private void awaitNoSegmentBelow(long sequence) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (files.sequences().stream().anyMatch(there -> there < sequence)) {
            assertThat(System.nanoTime()).as("segments freed in time").isLessThan(deadlineNs);
            LockSupport.parkNanos(100_000);
        }
    }

    /** Applies a random operation that a follower could perform. Committed entries never change. */
    private boolean change(GroupLog log, Random random) {
        List<Long> agreed = committed.get(log.groupId() - 1);
        HardState state = log.hardState();
        long commit = state.commitIndex();
        boolean changed = false;
        if (log.isUnderRepair() && commit >= log.repairThrough() && random.nextBoolean()) {
            log.repaired();
            changed = true;
        }
        for (long index = log.firstIndex(); index <= Math.min(log.lastIndex(), agreed.size()); index++) {
            if (log.termAt(index) != agreed.get((int) index - 1)) {
                log.truncateFrom(index);
                changed = true;
            }
        }
        switch (random.nextInt(6)) {
            case 0 -> log.hardState(state.term() + 1, random.nextInt(3), commit);
            case 1 -> {
                long from = Math.max(commit, Math.min(log.lastIndex(), agreed.size())) + 1;
                if (log.lastIndex() < from) {
                    return changed;
                }
                log.truncateFrom(from + random.nextLong(log.lastIndex() - from + 1));
            }
            case 2 -> {
                long index = log.isUnderRepair() ? agreed.size() : commit;
                if (index < log.firstIndex()) {
                    return changed;
                }
                log.compactTo(index, agreed.get((int) index - 1));
                log.hardState(Math.max(state.term(), agreed.get((int) index - 1)), state.votedFor(), index);
                log.appliedThrough(index);
            }
            default -> {
                if (state.term() == 0) {
                    log.hardState(1, 1, 0);
                }
                long next = log.lastIndex() + 1;
                boolean isAgreed = next <= agreed.size();
                if (isAgreed && log.hardState().term() < agreed.get((int) next - 1)) {
                    log.hardState(agreed.get((int) next - 1), 1, commit);
                }
                Journals.append(
                        log,
                        isAgreed ? agreed.get((int) next - 1) : log.hardState().term(),
                        20 + random.nextInt(200));
                if (random.nextBoolean()) {
                    log.hardState(log.hardState().term(), log.hardState().votedFor(), log.lastIndex());
                    log.appliedThrough(log.lastIndex());
                    while (agreed.size() < log.lastIndex()) {
                        agreed.add(log.termAt(agreed.size() + 1));
                    }
                }
            }
        }
        return true;
    }

    private static boolean damage(VirtualFiles disk, long position) {
        for (Path path : disk.paths()) {
            ByteBuffer bytes = disk.bytes(path);
            SegmentDescriptor.Header header = SegmentDescriptor.decode(bytes);
            if (header != null && header.sequence() == position / Journals.SEGMENT_BYTES) {
                int offset = (int) (position % Journals.SEGMENT_BYTES);
                bytes.put(offset, (byte) (bytes.get(offset) ^ 8));
                return true;
            }
        }
        return false;
    }

    private void check(List<Batch> damaged, String what) {
        VirtualFiles disk = files.copy();
        Set<Integer> touched = new HashSet<>();
        boolean any = false;
        for (Batch batch : damaged) {
            if (damage(disk, batch.position())) {
                touched.addAll(batch.groups());
                any = true;
            }
        }
        if (!any) {
            return;
        }
        List<String> first = new ArrayList<>();
        for (int opening = 0; opening < 3; opening++) {
            try (Journal journal = Journal.openForRepair(CONFIG, disk)) {
                for (int groupId = 1; groupId <= GROUPS; groupId++) {
                    GroupLog log = journal.group(groupId);
                    String about = what + " open " + opening + " group " + groupId;
                    check(log, truths.get(groupId - 1), touched.contains(groupId), about);
                    String state =
                            log.hardState() + " " + log.isUnderRepair() + log.repairThrough() + " " + Truth.of(log);
                    if (opening == 0) {
                        first.add(state);
                    } else {
                        assertThat(state).as(about).isEqualTo(first.get(groupId - 1));
                    }
                }
            } catch (RuntimeException e) {
                throw new AssertionError(what + " open " + opening, e);
            }
        }
    }

    private static void check(GroupLog log, Truth truth, boolean touched, String about) {
        HardState state = log.hardState();
        assertThat(state.term()).as(about).isGreaterThanOrEqualTo(log.termAt(log.lastIndex()));
        assertThat(state.commitIndex()).as(about).isLessThanOrEqualTo(log.lastIndex());
        if (!touched) {
            assertThat(state.term()).as(about).isEqualTo(truth.hardState().term());
            assertThat(state.votedFor()).as(about).isEqualTo(truth.hardState().votedFor());
        }
        if (touched && state.equals(NOTHING_KNOWN)) {
            // Every record of this group was corrupted, which is a documented limitation of repair.
            return;
        }
        if (!log.isUnderRepair()) {
            assertThat(Truth.of(log)).as(about).isEqualTo(truth);
            return;
        }
        if (!touched && log.lastIndex() < truth.lastIndex()) {
            assertThat(log.repairThrough())
                    .as(about)
                    .isGreaterThanOrEqualTo(Math.max(truth.lastIndex(), truth.repairThrough()));
        }
        for (long index = Math.max(log.firstIndex(), truth.firstIndex());
                index <= Math.min(log.lastIndex(), truth.hardState().commitIndex());
                index++) {
            assertThat(log.termAt(index))
                    .as(about + " entry " + index)
                    .isEqualTo(truth.terms().get((int) (index - truth.firstIndex())));
        }
    }

    /** Generates a history in which one batch is corrupted before each restart. */
    private static DamageScenario history(long seed) {
        Random random = new Random(seed);
        DamageScenario history = new DamageScenario();
        int lives = random.nextInt(3);
        for (int life = 0; life < lives; life++) {
            history.write(random);
            Batch batch = history.batches.remove(random.nextInt(history.batches.size() - 1));
            damage(history.files, batch.position());
            history.damagedBefore.add(batch);
        }
        history.write(random);
        return history;
    }

    @Test
    void memberOpensADamagedJournalAndForgetsNothingThatIsWhole() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DamageScenario history = history(seed);
            Random random = new Random(~seed);
            // Skip the last batch, where corruption is indistinguishable from a torn write.
            int last = history.batches.size() - 1;
            for (int i = 0; i < last; i++) {
                int other = random.nextInt(last);
                history.check(List.of(history.batches.get(i)), "seed " + seed + " batch " + i);
                history.check(
                        List.of(history.batches.get(i), history.batches.get(other)),
                        "seed " + seed + " batches " + i + " and " + other);
            }
        }
    }

    @Test
    void whatADiskDidNotGiveAtOneStartItMayGiveAtTheNext() {
        for (long seed = 0; seed < 4 * SEEDS; seed++) {
            DamageScenario history = history(seed);
            for (Batch batch : history.damagedBefore) {
                // Flipping the same bit again restores the original data.
                history.check(List.of(batch), "seed " + seed + " restored");
            }
        }
    }
}
