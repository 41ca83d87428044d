package io.grape.raft.journal;

import io.grape.platform.CounterDescriptor;
import io.grape.platform.Counters;

/** The statistics of a journal since it was opened. */
@SuppressWarnings("ImmutableEnumChecker") // a label has only strings
public enum JournalCounter implements CounterDescriptor {
    BATCHES("grape_journal_batches_total", "Batches written to the journal."),
    WRITTEN_BYTES("grape_journal_written_bytes_total", "Bytes written to the journal."),
    MOVED_BYTES("grape_journal_moved_bytes_total", "Bytes of live entries relocated from old journal segments."),
    RECYCLED_SEGMENTS("grape_journal_recycled_segments_total", "Journal segments recycled."),
    SEGMENTS("grape_journal_segments", "Journal segments in use."),
    JOURNAL_BYTES("grape_journal_bytes", "Total size of the journal segments in use."),
    LIVE_BYTES("grape_journal_live_bytes", "Bytes of journal entries still needed by a Raft log.");

    private final Label label;

    JournalCounter(String name, String help) {
        label = new Label(name, help);
    }

    @Override
    public Label label() {
        return label;
    }

    /** Returns the ratio of segment bytes to live bytes. */
    public static double spaceAmplification(Counters<JournalCounter> counters) {
        return (double) counters.get(JOURNAL_BYTES) / Math.max(1, counters.get(LIVE_BYTES));
    }

    /** Returns the ratio of bytes written to bytes staged by groups. Exceeds 1 when entries are copied forward. */
    public static double writeAmplification(Counters<JournalCounter> counters) {
        long moved = counters.get(MOVED_BYTES);
        long written = counters.get(WRITTEN_BYTES);
        return written == moved ? 1 : (double) written / (written - moved);
    }
}
