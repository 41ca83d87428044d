package io.grape.raft.journal;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import io.grape.raft.core.HardState;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generates random histories of three groups across restarts, then corrupts each batch, alone and paired with
 * another. Opening for repair must always succeed and must preserve the state recorded in intact batches.
 */
class CorruptionScenario {
    private static final Path DIRECTORY = Path.of("virtual");
    private static final JournalConfig CONFIG =
            Journals.withLowAmplification(Journals.smallConfig(DIRECTORY, JournalBackEnd.WRITE));
    private static final int GROUPS = 3;
    private static final HardState INITIAL_STATE = new HardState(0, -1, 0);
    private static final int SEEDS = scaled(15);

    /** A group's state at the end of the history. */
    private record ExpectedState(
            HardState hardState, boolean underRepair, long repairThrough, long firstIndex, List<Long> terms) {
        static ExpectedState of(GroupLog log) {
            List<Long> terms = new ArrayList<>();
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                terms.add(log.termAt(index));
            }
            return new ExpectedState(
                    log.hardState(), log.isUnderRepair(), log.repairThrough(), log.firstIndex(), terms);
        }

        long lastIndex() {
            return firstIndex + terms.size() - 1;
        }
    }

    /** A position inside a batch, and the groups that have records in that batch. */
    private record Batch(long position, Set<Integer> groups) {}

    private final VirtualFiles files = new VirtualFiles();
    private final List<Batch> batches = new ArrayList<>();
    private final List<Batch> previouslyCorrupted = new ArrayList<>();
    private final List<ExpectedState> expectedStates = new ArrayList<>();
    /** The terms of each group's committed entries, starting at index 1. */
    private final List<List<Long>> committed = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    private void write(Random random) {
        expectedStates.clear();
        try (Journal journal = Journals.openForRepair(CONFIG, files)) {
            int count = 10 + random.nextInt(60);
            for (int i = 0; i < count; i++) {
                Set<Integer> groups = new HashSet<>();
                int idle = i / 20 % (GROUPS + 1);
                for (int groupId = 1; groupId <= GROUPS; groupId++) {
                    if (groupId != idle && random.nextInt(3) > 0 && applyRandomChange(journal.group(groupId), random)) {
                        groups.add(groupId);
                    }
                }
                journal.maintain();
                long before = journal.writtenPosition();
                if (journal.flush() > before) {
                    batches.add(new Batch(journal.writtenPosition() - 20, groups));
                }
                journal.sync();
            }
            for (int groupId = 1; groupId <= GROUPS; groupId++) {
                expectedStates.add(ExpectedState.of(journal.group(groupId)));
            }
            awaitNoSegmentBelow((journal.writtenPosition() - 1) / Journals.SEGMENT_BYTES
                    - journal.counters().get(JournalCounter.JOURNAL_BYTES) / Journals.SEGMENT_BYTES
                    + 1);
        }
    }

    /** Waits for the pool to free recycled segments in the background, so that the next open is deterministic. */
    private void awaitNoSegmentBelow(long sequence) {
        Wait.until(
                "the segments to be freed",
                () -> files.sequences().stream().allMatch(existing -> existing >= sequence));
    }

    /** Applies a random operation that a follower could perform. Committed entries never change. */
    private boolean applyRandomChange(GroupLog log, Random random) {
        List<Long> committedTerms = committed.get(log.groupId() - 1);
        HardState state = log.hardState();
        long commit = state.commitIndex();
        boolean changed = false;
        if (log.isUnderRepair() && commit >= log.repairThrough() && random.nextBoolean()) {
            log.markRepaired();
            changed = true;
        }
        for (long index = log.firstIndex(); index <= Math.min(log.lastIndex(), committedTerms.size()); index++) {
            if (log.termAt(index) != committedTerms.get((int) index - 1)) {
                log.truncateFrom(index);
                changed = true;
            }
        }
        switch (random.nextInt(6)) {
            case 0 -> log.hardState(state.term() + 1, random.nextInt(3), commit);
            case 1 -> {
                long from = Math.max(commit, Math.min(log.lastIndex(), committedTerms.size())) + 1;
                if (log.lastIndex() < from) {
                    return changed;
                }
                log.truncateFrom(from + random.nextLong(log.lastIndex() - from + 1));
            }
            case 2 -> {
                long index = log.isUnderRepair() ? committedTerms.size() : commit;
                if (index < log.firstIndex()) {
                    return changed;
                }
                log.compactTo(index, committedTerms.get((int) index - 1));
                log.hardState(Math.max(state.term(), committedTerms.get((int) index - 1)), state.votedFor(), index);
                log.appliedThrough(index);
            }
            default -> {
                if (state.term() == 0) {
                    log.hardState(1, 1, 0);
                }
                long next = log.lastIndex() + 1;
                boolean isCommitted = next <= committedTerms.size();
                if (isCommitted && log.hardState().term() < committedTerms.get((int) next - 1)) {
                    log.hardState(committedTerms.get((int) next - 1), 1, commit);
                }
                Journals.append(
                        log,
                        isCommitted
                                ? committedTerms.get((int) next - 1)
                                : log.hardState().term(),
                        20 + random.nextInt(200));
                if (random.nextBoolean()) {
                    log.hardState(log.hardState().term(), log.hardState().votedFor(), log.lastIndex());
                    log.appliedThrough(log.lastIndex());
                    while (committedTerms.size() < log.lastIndex()) {
                        committedTerms.add(log.termAt(committedTerms.size() + 1));
                    }
                }
            }
        }
        return true;
    }

    private static boolean corrupt(VirtualFiles disk, long position) {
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

    private void check(List<Batch> corruptBatches, String label) {
        VirtualFiles disk = files.copy();
        Set<Integer> affected = new HashSet<>();
        boolean anyCorrupted = false;
        for (Batch batch : corruptBatches) {
            if (corrupt(disk, batch.position())) {
                affected.addAll(batch.groups());
                anyCorrupted = true;
            }
        }
        if (!anyCorrupted) {
            return;
        }
        List<String> firstStates = new ArrayList<>();
        for (int attempt = 0; attempt < 3; attempt++) {
            try (Journal journal = Journals.openForRepair(CONFIG, disk)) {
                for (int groupId = 1; groupId <= GROUPS; groupId++) {
                    GroupLog log = journal.group(groupId);
                    String description = label + " open " + attempt + " group " + groupId;
                    check(log, expectedStates.get(groupId - 1), affected.contains(groupId), description);
                    String state = log.hardState() + " " + log.isUnderRepair() + log.repairThrough() + " "
                            + ExpectedState.of(log);
                    if (attempt == 0) {
                        firstStates.add(state);
                    } else {
                        assertThat(state).as(description).isEqualTo(firstStates.get(groupId - 1));
                    }
                }
            } catch (RuntimeException e) {
                throw new AssertionError(label + " open " + attempt, e);
            }
        }
    }

    private static void check(GroupLog log, ExpectedState expected, boolean affected, String description) {
        HardState state = log.hardState();
        assertThat(state.term()).as(description).isGreaterThanOrEqualTo(log.termAt(log.lastIndex()));
        assertThat(state.commitIndex()).as(description).isLessThanOrEqualTo(log.lastIndex());
        if (!affected) {
            assertThat(state.term())
                    .as(description)
                    .isEqualTo(expected.hardState().term());
            assertThat(state.votedFor())
                    .as(description)
                    .isEqualTo(expected.hardState().votedFor());
        }
        if (affected && state.equals(INITIAL_STATE)) {
            // Every record of this group was corrupted, which is a documented limitation of repair.
            return;
        }
        if (!log.isUnderRepair()) {
            assertThat(ExpectedState.of(log)).as(description).isEqualTo(expected);
            return;
        }
        if (!affected && log.lastIndex() < expected.lastIndex()) {
            assertThat(log.repairThrough())
                    .as(description)
                    .isGreaterThanOrEqualTo(Math.max(expected.lastIndex(), expected.repairThrough()));
        }
        for (long index = Math.max(log.firstIndex(), expected.firstIndex());
                index <= Math.min(log.lastIndex(), expected.hardState().commitIndex());
                index++) {
            assertThat(log.termAt(index))
                    .as(description + " entry " + index)
                    .isEqualTo(expected.terms().get((int) (index - expected.firstIndex())));
        }
    }

    /** Generates a history in which one batch is corrupted before each restart. */
    private static CorruptionScenario history(long seed) {
        Random random = new Random(seed);
        CorruptionScenario history = new CorruptionScenario();
        int restarts = random.nextInt(3);
        for (int restart = 0; restart < restarts; restart++) {
            history.write(random);
            Batch batch = history.batches.remove(random.nextInt(history.batches.size() - 1));
            corrupt(history.files, batch.position());
            history.previouslyCorrupted.add(batch);
        }
        history.write(random);
        return history;
    }

    @Test
    @Tag("extended")
    void corruptJournalOpensForRepairAndKeepsIntactState() {
        for (long seed = 0; seed < SEEDS; seed++) {
            CorruptionScenario history = history(seed);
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
    void toleratesCorruptionThatDisappearsAfterRestart() {
        for (long seed = 0; seed < 4 * SEEDS; seed++) {
            CorruptionScenario history = history(seed);
            for (Batch batch : history.previouslyCorrupted) {
                // Flipping the same bit again restores the original data.
                history.check(List.of(batch), "seed " + seed + " restored");
            }
        }
    }
}
