package io.grape.raft.journal;

import static io.grape.raft.journal.Journals.append;
import static io.grape.raft.journal.Journals.assertEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.raft.core.HardState;
import io.grape.raft.core.RaftLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/**
 * Checks against a model that, after any sequence of operations and process crashes, exactly the flushed state is
 * recovered.
 */
@Tag("extended")
class JournalProperty {
    private static final int GROUPS = 3;
    private static final Path DIRECTORY = Path.of("virtual");

    enum Kind {
        APPEND(12),
        TRUNCATE(2),
        HARD_STATE(4),
        COMPACT(2),
        INSTALL(1),
        FLUSH(6),
        SYNC(3),
        MAINTAIN(3),
        RESTART(1);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }
    }

    record Step(Kind kind, int group, int size) {}

    private static List<Step> randomSteps(int count, Random random) {
        List<Kind> kinds = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            kinds.addAll(Collections.nCopies(kind.weight, kind));
        }
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int size = random.nextInt(random.nextInt(4) == 0 ? 8 : 401);
            steps.add(new Step(kinds.get(random.nextInt(kinds.size())), random.nextInt(GROUPS), size));
        }
        return steps;
    }

    @SeededTest(cases = 300)
    void recoversExactlyTheFlushedState(JournalBackEnd backEnd, @Range(max = 400) int stepCount, long seed) {
        VirtualFiles files = new VirtualFiles();
        JournalConfig config = Journals.withLowAmplification(Journals.smallConfig(DIRECTORY, backEnd));
        Map<Integer, Model> staged = models();
        Map<Integer, Model> flushed = models();
        Journal journal = Journal.open(config, files);
        for (Step step : randomSteps(stepCount, new Random(seed))) {
            Model model = staged.get(step.group());
            GroupLog log = journal.group(step.group());
            switch (step.kind()) {
                case FLUSH -> {
                    journal.flush();
                    staged.forEach((group, state) -> flushed.put(group, state.copy()));
                }
                case SYNC -> journal.sync();
                case MAINTAIN -> journal.maintain();
                case RESTART -> {
                    journal.close();
                    files = files.copy();
                    journal = Journal.open(config, files);
                    flushed.forEach((group, state) -> staged.put(group, state.copy()));
                    compare(journal, staged);
                }
                default -> {
                    if (journal.remainingBatchBytes() < 600) {
                        journal.flush();
                        staged.forEach((group, state) -> flushed.put(group, state.copy()));
                    }
                    model.apply(step, log);
                }
            }
        }
        compare(journal, staged);
        journal.close();
        Journal reopened = Journal.open(config, files.copy());
        compare(reopened, flushed);
        reopened.close();
    }

    private static Map<Integer, Model> models() {
        Map<Integer, Model> models = new HashMap<>();
        for (int group = 0; group < GROUPS; group++) {
            models.put(group, new Model());
        }
        return models;
    }

    private static void compare(Journal journal, Map<Integer, Model> models) {
        models.forEach((group, model) -> model.compare(journal.group(group)));
    }

    /** A minimal reference model of a group's log. */
    private static final class Model {
        private final List<long[]> entries = new ArrayList<>();
        private long mark;
        private long markTerm;
        private long term;
        private int votedFor = -1;
        private long commit;

        private long last() {
            return mark + entries.size();
        }

        private Model copy() {
            Model copy = new Model();
            copy.entries.addAll(entries);
            copy.mark = mark;
            copy.markTerm = markTerm;
            copy.term = term;
            copy.votedFor = votedFor;
            copy.commit = commit;
            return copy;
        }

        private void apply(Step step, GroupLog log) {
            switch (step.kind()) {
                case APPEND -> {
                    append(log, term, step.size());
                    entries.add(new long[] {term, step.size()});
                }
                case TRUNCATE -> {
                    long from = Math.max(Math.max(commit, mark) + 1, last() - step.size() % 5);
                    log.truncateFrom(from);
                    while (last() >= from) {
                        entries.removeLast();
                    }
                }
                case HARD_STATE -> {
                    term += step.size() % 2;
                    votedFor = step.size() % 4 - 1;
                    commit = Math.max(commit, last() - step.size() % 7);
                    log.hardState(term, votedFor, commit);
                    log.appliedThrough(commit);
                }
                case COMPACT -> {
                    long index = Math.min(commit, last());
                    if (index > mark) {
                        long indexTerm = entries.get((int) (index - mark) - 1)[0];
                        log.compactTo(index, indexTerm);
                        entries.subList(0, (int) (index - mark)).clear();
                        mark = index;
                        markTerm = indexTerm;
                    }
                }
                case INSTALL -> {
                    long index = last() + 1 + step.size();
                    log.compactTo(index, term);
                    entries.clear();
                    mark = index;
                    markTerm = term;
                    commit = index;
                    log.hardState(term, votedFor, commit);
                }
                default -> throw new AssertionError(step);
            }
        }

        private void compare(GroupLog log) {
            assertThat(log.firstIndex()).isEqualTo(mark + 1);
            assertThat(log.lastIndex()).isEqualTo(last());
            assertThat(log.termAt(mark)).isEqualTo(markTerm);
            assertThat(log.termAt(last() + 1)).isEqualTo(RaftLog.NULL_TERM);
            assertThat(log.hardState()).isEqualTo(new HardState(term, votedFor, commit));
            for (int i = 0; i < entries.size(); i++) {
                assertEntry(log, mark + 1 + i, entries.get(i)[0], (int) entries.get(i)[1]);
            }
        }
    }
}
